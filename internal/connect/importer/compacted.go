package importer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// revisionKeeper is a store that can begin a stream at any revision.
type revisionKeeper interface {
	Copy(ctx context.Context, parts ...wire.CopyPart) (firn.Position, error)
}

// appendAhead is like append for an entry whose revision is beyond the end of its stream, and the
// progress. The stream is truncated before the entry, as it is in the source.
func (im *importer) appendAhead(e *entry, times []time.Time, writes []firn.Write) (done firn.Appended, err error) {
	if err := im.clock.check(times, im.Now()); err != nil { // a copy would move the time in silence
		return done, err
	}
	parts := make([]wire.CopyPart, len(writes))
	for i, w := range writes {
		parts[i] = wire.CopyPart{Stream: w.Stream, Record: record.AppendDraft(nil, &w.Drafts[0])}
		if len(times) > 0 {
			parts[i].Time = times[i]
		}
	}
	parts[0].Revision = firn.Revision(e.revision)
	if last, exists := im.expect.Exact(); exists {
		parts[1].Revision = last + 1
	}
	err = firn.Errorf(firn.ErrUnsupported, "this store does not support copying events with their revisions")
	if db, ok := im.db.(revisionKeeper); ok {
		err = im.retry(func(ctx context.Context) (err error) {
			done.Position, err = db.Copy(ctx, parts...)
			return err
		})
	}
	switch cannot := errors.Is(err, firn.ErrForbidden) || errors.Is(err, firn.ErrUnsupported); {
	case cannot && im.AllowGaps:
		im.advise(&Event{Place: e.place, Note: "compacted streams do not keep their revisions: " + err.Error()})
		return im.append(times, writes)
	case cannot:
		return done, fmt.Errorf("%s: the compacted stream %q cannot keep its revisions: %w; with --allow-gaps it begins at revision 0", e.place, e.stream, err)
	}
	done.Writes = []firn.Written{{Stream: e.stream, FirstPosition: done.Position - 1}, {LastRevision: parts[1].Revision}}
	return done, err
}
