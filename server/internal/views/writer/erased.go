package writer

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/definition"
)

// Until a build reaches the record of an erasure, it may fold either form of the erased events.
// So it resets their rows after it has folded all that precedes the record.

// resetErased has the rows folded again that erasures among the entries have changed. The build's
// position must not be before the entries.
func (b *build) resetErased(ctx context.Context, s engine.Sight, entries []definition.Entry) error {
	for i := range entries {
		e := &entries[i]
		if !e.Change || e.Position <= b.Began { // then the build has read only replacements
			continue
		}
		stream, erased, ok := firn.ErasedOf(&e.Event)
		if !ok || erased.Subject == "" || !b.FollowsStream(stream) { // a whole stream goes with its tombstone
			continue
		}
		c, err := b.cutOf(stream)
		switch {
		case err != nil || erased.Last < c.first:
		case !b.HasKey():
			err = b.reset(stream, int64(c.first))
		case b.DependsOnEarlier():
			err = b.rerouteStream(ctx, s, stream, c.first, c.first)
		default:
			err = b.eachKept(ctx, s, stream, max(erased.First, c.first), erased.Last+1, func(e *definition.Entry) error { return b.rekeyErased(ctx, s, e, c.first) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// rekeyErased revises the rows that an erased event went into, and those that it goes into. first is
// its stream's cut.
func (b *build) rekeyErased(ctx context.Context, s engine.Sight, e *definition.Entry, first firn.Revision) error {
	if !e.Erased {
		return nil
	}
	if err := b.reviseRowsOf(s, e.Stream, e.Revision, e.Revision+1, e.Revision+1); err != nil {
		return err
	}
	if err := b.dropRoutes(e.Stream, e.Revision, e.Revision+1); err != nil {
		return err
	}
	if err := b.restoreSource(ctx, e); err != nil {
		return err
	}
	return b.reviseRowsOf(s, e.Stream, e.Revision, e.Revision+1, first)
}
