package snapshots

import (
	"sort"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/testing/planted"
)

// Newest returns the newest usable snapshot, or nil. A usable one is not after
// the read's bound, covers all hidden events, and was made of the stream as it
// began again after the last delete.
func Newest(l *lookup.Reader, q *firn.LoadQuery, st *lookup.Status, aliases []firn.FoldVersion) (*firn.Snapshot, error) {
	if l.State.Progress.Totals.Snapshots == 0 {
		return nil, nil
	}
	key := AppendListKey(nil, q.Stream)
	value, err := pebbledb.Get(l.DB, key)
	if err != nil || value == nil {
		return nil, err
	}
	list, err := ParseList(key, value)
	if err != nil {
		return nil, err
	}
	newest, err := newestIn(l.DB, list, *q, st)
	for _, alias := range aliases {
		other, err := newestIn(l.DB, list, firn.LoadQuery{Stream: q.Stream, Version: alias}, st)
		if err != nil {
			return nil, err
		}
		if other != nil && (newest == nil || other.Revision >= newest.Revision) {
			newest, other.Version = other, q.Version
		}
	}
	return newest, err
}

func newestIn(db pebbledb.Reader, list *List, q firn.LoadQuery, st *lookup.Status) (*firn.Snapshot, error) {
	fold := list.Find(q.Version)
	if planted.Is(planted.FoldHashForgotten) && len(list.Folds) > 0 { // the version that made a snapshot is not checked
		fold, q.Version = &list.Folds[0], list.Folds[0].Version
	}
	if fold == nil {
		return nil, nil
	}
	kept := fold.Kept[:sort.Search(len(fold.Kept), func(i int) bool { return fold.Kept[i].Revision >= st.Next })]
	for i := len(kept) - 1; i >= 0 && kept[i].Revision+1 >= max(st.First, 1) && kept[i].Revision >= st.Begun(); i-- {
		key := AppendKey(nil, q.Stream, q.Version, kept[i].Revision)
		value, err := pebbledb.Get(db, key)
		if err != nil {
			return nil, err
		}
		state, partial, err := ParseValue(key, value)
		if err != nil {
			continue // damaged, or removed just now
		}
		if partial && st.First == st.Begun() {
			continue // the limit that hid the first events was lifted
		}
		return &firn.Snapshot{
			Stream: q.Stream, Fold: fold.Name, Version: q.Version,
			Revision: firn.Revision(kept[i].Revision), State: state, Partial: partial,
		}, nil
	}
	return nil, nil
}
