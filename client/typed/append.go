package typed

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
)

// Append is like store.Append, but also recognises a retry whose first attempt wrote earlier
// schema versions, if the upcasters turn those events into exactly these drafts. To find that out,
// it reads them. Scheduled events must be the same in both attempts.
func Append(ctx context.Context, store firn.Store, writes ...firn.Write) (firn.Appended, error) {
	done, refusal := store.Append(ctx, writes...)
	if !errors.Is(refusal, firn.ErrIDReused) {
		return done, refusal
	}
	earlier, differs := slices.Clone(writes), false
	for i := range earlier {
		w := &earlier[i]
		w.Drafts = slices.Clone(w.Drafts)
		for j := range w.Drafts {
			changed, err := undoUpcast(ctx, store, w.Stream, &w.Drafts[j])
			if err != nil {
				return done, err
			}
			differs = differs || changed
		}
	}
	if !differs {
		return done, refusal
	}
	repeated, err := store.Append(ctx, earlier...)
	if errors.Is(err, firn.ErrInvalid) { // a schema may refuse the earlier version by now
		return done, refusal
	}
	return repeated, err
}

// undoUpcast gives a draft the stored form of the event with its id, if that reads as the draft.
func undoUpcast(ctx context.Context, store firn.Store, stream string, d *firn.Draft) (bool, error) {
	if d.Schema < 2 || d.ID.IsZero() {
		return false, nil
	}
	read, err := findEvent(ctx, store, stream, firn.Query{ID: d.ID})
	if err != nil {
		return false, err
	}
	// Upcasting changes the order of fields and the notation of numbers.
	if read.Type != d.Type || read.Schema != d.Schema || !jsonvalue.EqualTexts(read.Data, d.Data) {
		return false, nil
	}
	stored, err := findEvent(ctx, store, stream, firn.Query{ID: d.ID, Raw: true})
	if err != nil || stored.Position != read.Position || stored.Schema == d.Schema {
		return false, err
	}
	d.Type, d.Schema, d.Data = stored.Type, stored.Schema, stored.Data
	return true, nil
}

// findEvent returns the zero event if the caller can read no match in the stream.
func findEvent(ctx context.Context, store firn.Store, stream string, q firn.Query) (firn.Event, error) {
	for e, err := range store.Read(ctx, q) {
		if errors.Is(err, firn.ErrForbidden) {
			break
		}
		if err != nil || e.Stream == stream {
			return e, err
		}
	}
	return firn.Event{}, nil
}
