package snapshots

import (
	"slices"
	"sort"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/testing/planted"
)

// Wanted says which snapshots a load accepts, beside those of its query's version.
type Wanted struct {
	Aliases []firn.FoldVersion // their snapshots count as well

	// Marks say in which ways the fold or its upcasters compute differently since some cluster version. A
	// snapshot that lacks one is used only if it covers hidden events.
	//
	// Both kinds have one version. A second version would push the snapshots of an earlier definition
	// out of the list, and a rollback may need those.
	Marks command.SnapshotMarks
}

// Found is a snapshot that a load can start from.
type Found struct {
	*firn.Snapshot      // nil: there is none
	Outdated       bool // see [Wanted.Marks]
}

func (f Found) supersedes(other Found) bool {
	switch {
	case f.Snapshot == nil || other.Snapshot == nil:
		return f.Snapshot != nil
	case f.Partial != other.Partial:
		return other.Partial
	}
	return f.Revision >= other.Revision
}

// Newest returns the newest usable snapshot. A usable one is not after
// the read's bound, covers all hidden events, and was made of the stream as it
// began again after the last delete. A whole one is preferred to any partial one.
func Newest(l *lookup.Reader, q *firn.LoadQuery, st *lookup.Status, wanted Wanted) (newest Found, _ error) {
	if l.State.Progress.Totals.Snapshots == 0 {
		return newest, nil
	}
	key := AppendListKey(nil, q.Stream)
	value, err := pebbledb.Get(l.DB, key)
	if err != nil || value == nil {
		return newest, err
	}
	list, err := ParseList(key, value)
	if err != nil {
		return newest, err
	}
	s := search{db: l.DB, stream: q.Stream, status: st, marks: wanted.Marks}
	newest, err = s.newestIn(list, q.Version)
	for _, alias := range wanted.Aliases {
		other, err := s.newestIn(list, alias)
		if err != nil {
			return Found{}, err
		}
		if other.supersedes(newest) {
			newest, other.Version = other, q.Version
		}
	}
	return newest, err
}

// search looks at the snapshots of one stream.
type search struct {
	db     pebbledb.Reader
	stream string
	status *lookup.Status
	marks  command.SnapshotMarks
}

func (s *search) newestIn(list *List, version firn.FoldVersion) (Found, error) {
	fold := list.Find(version)
	if planted.Is(planted.FoldHashForgotten) && len(list.Folds) > 0 { // the version that made a snapshot is not checked
		fold = &list.Folds[0]
	}
	if fold == nil {
		return Found{}, nil
	}
	usable := s.usable(fold.Kept)
	newest, err := s.newestOf(fold, usable)
	if err != nil || newest.Snapshot == nil || !newest.Partial {
		return newest, err
	}
	partial, err := readPartial(s.db, s.stream, fold.Version, usable)
	if err != nil {
		return Found{}, err
	}
	whole, err := s.newestOf(fold, slices.DeleteFunc(slices.Clone(usable), func(k Kept) bool { return partial[k.Revision] }))
	if err != nil || whole.Snapshot != nil {
		return whole, err
	}
	return newest, nil
}

// usable returns the snapshots whose revisions fit the read.
func (s *search) usable(kept []Kept) []Kept {
	st := s.status
	kept = kept[:sort.Search(len(kept), func(i int) bool { return kept[i].Revision >= st.Next })]
	return kept[sort.Search(len(kept), func(i int) bool { return kept[i].Revision+1 >= st.First && kept[i].Revision >= st.Begun() }):]
}

func (s *search) newestOf(fold *Fold, kept []Kept) (needed Found, _ error) {
	st := s.status
	for _, k := range slices.Backward(kept) {
		found, err := s.read(fold, k.Revision)
		switch {
		case err != nil:
			return Found{}, err
		case found.Snapshot == nil:
		case !found.Outdated:
			return found, nil
		case st.First > st.Begun(): // the earliest leaves the most to be computed again
			needed = found
		}
	}
	return needed, nil
}

// read returns no snapshot if the one at a revision cannot be used.
func (s *search) read(fold *Fold, revision uint64) (Found, error) {
	key := AppendKey(nil, s.stream, fold.Version, revision)
	value, err := pebbledb.Get(s.db, key)
	if err != nil {
		return Found{}, err
	}
	state, marks, damage := ParseValue(key, value) // also if it was removed just now
	limitLifted := marks.Has(command.MarkPartial) && s.status.First == s.status.Begun()
	if damage != nil || limitLifted {
		return Found{}, nil
	}
	return Found{
		Snapshot: &firn.Snapshot{
			Stream: s.stream, Fold: fold.Name, Version: fold.Version, Revision: firn.Revision(revision), State: state,
			Partial: marks.Has(command.MarkPartial), LostDigits: marks.Has(command.MarkRounded),
		},
		Outdated: s.marks&^marks != 0,
	}, nil
}
