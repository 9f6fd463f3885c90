package snapshots

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Writer changes snapshots in one batch, and sees its own changes.
type Writer struct {
	DB       pebbledb.Reader // the store before the batch
	Batch    pebbledb.Batch
	Progress *keys.Progress // Writer reads the head, and keeps the total of snapshots

	lists        map[string]*List    // by stream
	savedPartial map[snapshotID]bool // for each snapshot that the batch has saved
	key, value   []byte              // buffers that are reused
}

// listOf returns the list of a stream's snapshots as the current batch has
// changed it. w.lists holds such lists until the batch is committed.
func (w *Writer) listOf(stream string) (*List, error) {
	if list, ok := w.lists[stream]; ok {
		return list, nil
	}
	list := new(List)
	key := AppendListKey(nil, stream)
	value, err := pebbledb.Get(w.DB, key)
	if err != nil {
		return nil, err
	}
	if value != nil {
		if list, err = ParseList(key, value); err != nil {
			return nil, err
		}
	}
	if w.lists == nil {
		w.lists = map[string]*List{}
	}
	w.lists[stream] = list
	return list, nil
}

func (w *Writer) putList(stream string, list *List) error {
	w.key = AppendListKey(w.key[:0], stream)
	if len(list.Folds) == 0 {
		return w.Batch.Delete(w.key)
	}
	w.value = list.Append(w.value[:0])
	return w.Batch.Set(w.key, w.value)
}

// drop removes snapshots.
func (w *Writer) drop(stream string, version firn.FoldVersion, gone []Kept) error {
	for _, k := range gone {
		w.key = AppendKey(w.key[:0], stream, version, k.Revision)
		if err := w.Batch.Delete(w.key); err != nil {
			return err
		}
	}
	w.Progress.Totals.Snapshots -= uint64(len(gone))
	return nil
}

// DropStale removes the snapshots that a change of a stream's life makes useless.
// A delete or tombstone removes all. A truncation removes those after which
// truncated events are missing. A snapshot that covers all truncated events
// stays.
func (w *Writer) DropStale(stream string, life firn.Life) error {
	before := uint64(0)
	switch l := life.(type) {
	case firn.Delete, firn.Tombstone:
		before = keys.MaxRevision
	case firn.Truncate:
		before = uint64(l.Before)
	}
	if before == 0 || w.Progress.Totals.Snapshots == 0 {
		return nil
	}
	list, err := w.listOf(stream)
	if err != nil || len(list.Folds) == 0 {
		return err
	}
	folds := list.Folds[:0]
	for _, f := range list.Folds {
		n := 0
		for n < len(f.Kept) && (before == keys.MaxRevision || f.Kept[n].Revision+1 < before) {
			n++
		}
		if err := w.drop(stream, f.Version, f.Kept[:n]); err != nil {
			return err
		}
		if f.Kept = f.Kept[n:]; len(f.Kept) > 0 {
			folds = append(folds, f)
		}
	}
	clear(list.Folds[len(folds):])
	list.Folds = folds
	return w.putList(stream, list)
}

// Remove removes the snapshots of a version of a fold from a revision on, if there are any.
func (w *Writer) Remove(item *command.RemoveSnapshots) error {
	stream := string(item.Stream)
	if err := firn.CheckStreamName(stream); err != nil {
		return err
	}
	list, err := w.listOf(stream)
	if err != nil {
		return err
	}
	fold := list.Find(item.Version)
	if fold == nil {
		return nil
	}
	first := slices.IndexFunc(fold.Kept, func(k Kept) bool { return k.Revision >= uint64(item.From) })
	if first < 0 {
		return nil
	}
	if err := w.drop(stream, fold.Version, fold.Kept[first:]); err != nil {
		return err
	}
	fold.Kept = fold.Kept[:first]
	list.Folds = slices.DeleteFunc(list.Folds, func(f Fold) bool { return len(f.Kept) == 0 })
	return w.putList(stream, list)
}

// DropFrom removes a stream's snapshots of all folds from a revision on.
func (w *Writer) DropFrom(stream string, from firn.Revision) error {
	if w.Progress.Totals.Snapshots == 0 {
		return nil
	}
	list, err := w.listOf(stream)
	if err != nil {
		return err
	}
	for _, f := range slices.Clone(list.Folds) {
		if err := w.Remove(&command.RemoveSnapshots{Stream: []byte(stream), Version: f.Version, From: from}); err != nil {
			return err
		}
	}
	return nil
}
