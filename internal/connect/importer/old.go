package importer

import (
	"bytes"
	"context"
	"errors"

	"github.com/firndb/firn"
)

// largeStore is the size from which the import itself looks for events that are stored already.
// A store recognises an id only among its last 4 Mi events, and it grows during the import.
const largeStore firn.Position = 1 << 20

// oldEvents finds events that a large store had before this run.
type oldEvents struct {
	possible bool // the store is large, and the user may read it
	found    bool // one of them in the input
}

// markOld marks the entries that are stored already. That takes a read for each, so it looks
// only at samples until it has found one.
func (im *importer) markOld(entries []entry) error {
	if !im.old.possible {
		return nil
	}
	const samples = 4
	stride := max(1, len(entries)/samples)
	if !im.old.found {
		if err := im.lookUp(entries, stride); err != nil || !im.old.found {
			return err
		}
	}
	return im.lookUp(entries, 1)
}

func (im *importer) lookUp(entries []entry, stride int) error {
	for i := 0; i < len(entries); i += stride {
		e := &entries[i]
		if e.old {
			continue
		}
		err := im.retry(func(ctx context.Context) error {
			for stored, err := range im.db.Read(ctx, firn.Query{ID: e.draft.ID, Raw: true}) {
				if err != nil {
					return err
				}
				e.old = e.old || stored.Stream == e.stream && stored.Type == e.draft.Type && bytes.Equal(stored.Data, e.draft.Data)
			}
			return nil
		})
		if errors.Is(err, firn.ErrForbidden) {
			im.old = oldEvents{}
			return nil
		}
		if err != nil && !errors.Is(err, firn.ErrNotFound) {
			return err
		}
		im.old.found = im.old.found || e.old
	}
	return nil
}

// markRedelivery marks an entry as stored if the store has refused it only because it is a second
// delivery of a message, which has another offset.
func (im *importer) markRedelivery(e *entry, refusal error) bool {
	if !e.redelivered || !errors.Is(refusal, firn.ErrIDReused) {
		return false
	}
	one, found := []entry{*e}, im.old.found
	err := im.lookUp(one, 1) // if it fails, the refusal stands
	e.old, im.old.found = err == nil && one[0].old, found
	return e.old
}
