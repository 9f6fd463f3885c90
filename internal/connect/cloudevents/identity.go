package cloudevents

import (
	"context"
	"iter"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/reused"
)

// Separate changes the drafts of an append that was refused with err because their
// streams hold other CloudEvents with the same ids, see [Distinguish]. It reports
// whether it changed any, so that the append may succeed now. read reads the store.
func Separate(ctx context.Context, read func(context.Context, firn.Query) iter.Seq2[firn.Event, error], writes []firn.Write, err error) (changed bool) {
	reused.Each(ctx, read, writes, err, func(write, draft int, stored *firn.Event) {
		changed = Distinguish(&writes[write].Drafts[draft], stored) || changed
	})
	return changed
}

// Distinguish changes a draft that was refused because stored has the same id but
// other content, and reports whether it did.
//
// Source and id together name a CloudEvent. So where the two have other sources,
// or ids that are no UUID of the same spelling, they are different events, and the
// draft gets an id of its own. Where an older version of Firn has stored the same
// event without the capitals of its id, the draft loses them too.
func Distinguish(d *firn.Draft, stored *firn.Event) bool {
	mine, theirs := take(&firn.Event{ID: d.ID, Metadata: d.Metadata}), take(stored)
	switch {
	case mine.source == sourceDefault:
		return false
	case mine.source != theirs.source, theirs.id != "" && theirs.id != mine.id:
		if mine.id == "" {
			mine.id = d.ID.String()
		}
		d.ID = DeriveID(mine.source, mine.id)
	case theirs.id == "" && strings.EqualFold(mine.id, stored.ID.String()):
		mine.id = ""
	default:
		return false
	}
	d.Metadata = mine.metadata()
	return true
}

// metadata is the inverse of take, for an event with a source.
func (a *attributes) metadata() []byte {
	kept := []jsonline.Member{{Name: "source", Value: jsonline.AppendString(nil, a.source)}}
	if a.id != "" {
		kept = append(kept, jsonline.Member{Name: "id", Value: jsonline.AppendString(nil, a.id)})
	}
	for _, place := range []jsonline.Member{{Name: "firnrevision", Value: a.revision}, {Name: "firnposition", Value: a.position}} {
		if place.Value != nil {
			kept = append(kept, place)
		}
	}
	return keep(a.rest, nil, append(append(kept, a.kept...), a.odd...))
}
