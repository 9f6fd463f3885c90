package snapshots

import (
	"cmp"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Save stores a snapshot of a revision that its stream has. It replaces one with the same
// stream, version and revision, which may be damaged. Since command.VersionWholeSnapshots, a
// partial snapshot neither replaces nor evicts a whole one, which may be all that is left of some events.
// hides says that the stream is truncated or has a retention policy.
func (w *Writer) Save(stream string, item *command.Snapshot, clusterVersion uint64, hides bool) error {
	keepWhole := clusterVersion >= command.VersionWholeSnapshots
	list, err := w.listOf(stream)
	if err != nil {
		return err
	}
	fold, err := w.makeRoom(list, stream, item, keepWhole, hides)
	if err != nil {
		return err
	}
	kept := Kept{Revision: uint64(item.Revision), Bytes: uint64(len(item.State))}
	at, found := slices.BinarySearchFunc(fold.Kept, kept, byRevision)
	if found && item.Partial && keepWhole {
		if whole, _, err := w.split(stream, fold.Version, fold.Kept[at:at+1]); err != nil || whole != nil {
			return err
		}
	}
	fold.Saved = w.Progress.Head
	if found {
		fold.Kept[at] = kept
	} else {
		fold.Kept = slices.Insert(fold.Kept, at, kept)
		w.Progress.Totals.Snapshots++
	}
	if w.savedPartial == nil {
		w.savedPartial = map[snapshotID]bool{}
	}
	w.savedPartial[snapshotID{stream, item.Version, kept.Revision}] = item.Partial
	gone, err := w.thinOut(stream, fold, keepWhole)
	if err != nil {
		return err
	}
	if !slices.Contains(gone, kept) {
		key := AppendKey(nil, stream, item.Version, kept.Revision)
		if err := w.Batch.Set(key, AppendValue(nil, key, item.State, item.Marks())); err != nil {
			return err
		}
	}
	if err := w.drop(stream, item.Version, gone); err != nil {
		return err
	}
	return w.putList(stream, list)
}

// thinOut takes the snapshots that are beyond the limits off a fold's list, and returns them.
func (w *Writer) thinOut(stream string, fold *Fold, keepWhole bool) (gone []Kept, _ error) {
	if len(fold.Kept) <= keptMax && totalBytes(fold.Kept) <= keptBytesMax {
		return nil, nil
	}
	if !keepWhole {
		fold.Kept, gone = thin(fold.Kept, keptMax, keptBytesMax)
		return gone, nil
	}
	whole, partial, err := w.split(stream, fold.Version, fold.Kept)
	if err != nil {
		return nil, err
	}
	fold.Kept, gone = thinPartialFirst(whole, partial, keptMax, keptBytesMax)
	return gone, nil
}

// makeRoom returns the list's entry for a version of a fold. It keeps one of the fold's
// other versions, for a rollback and for clients that still use it.
func (w *Writer) makeRoom(list *List, stream string, item *command.Snapshot, keepWhole, hides bool) (*Fold, error) {
	mayEvictLate := keepWhole && !item.Partial // a version that earlier snapshots had to spare
	if f := list.Find(item.Version); f != nil && !mayEvictLate {
		return f, nil
	}
	others := slices.DeleteFunc(slices.Clone(list.Folds), func(f Fold) bool { return f.Name != string(item.Fold) || f.Version == item.Version })
	slices.SortStableFunc(others, func(a, b Fold) int { return cmp.Compare(a.Saved, b.Saved) })
	excess := max(0, len(others)-oldFoldVersions)
	if excess > 0 && keepWhole {
		var err error
		if others, err = w.evictable(stream, others, item, hides); err != nil {
			return nil, err
		}
	}
	for _, out := range others[:min(excess, len(others))] {
		if err := w.drop(stream, out.Version, out.Kept); err != nil {
			return nil, err
		}
		list.Folds = slices.DeleteFunc(list.Folds, func(f Fold) bool { return f.Version == out.Version })
	}
	if f := list.Find(item.Version); f != nil {
		return f, nil
	}
	if len(list.Folds) >= firn.StreamFoldsMax {
		return nil, firn.Errorf(firn.ErrTooLarge, "stream %.64q has snapshots of %d folds, which is the limit; delete unused folds", stream, len(list.Folds))
	}
	list.Folds = append(list.Folds, Fold{Name: string(item.Fold), Version: item.Version})
	return &list.Folds[len(list.Folds)-1], nil
}

// evictable returns the versions that may make room for a snapshot, starting with those that have
// only partial ones. If events may be hidden, a whole snapshot yields only to one that covers as many.
func (w *Writer) evictable(stream string, versions []Fold, item *command.Snapshot, hides bool) ([]Fold, error) {
	var onlyPartial, withWhole []Fold
	for _, f := range versions {
		whole, _, err := w.split(stream, f.Version, f.Kept)
		switch {
		case err != nil:
			return nil, err
		case whole == nil:
			onlyPartial = append(onlyPartial, f)
		case hides && whole[len(whole)-1].Revision > uint64(item.Revision):
		case !item.Partial:
			withWhole = append(withWhole, f)
		}
	}
	return append(onlyPartial, withWhole...), nil
}
