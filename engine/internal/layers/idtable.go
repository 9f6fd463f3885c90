package layers

import (
	"iter"

	"github.com/firndb/firn/engine/internal/keys"
)

// Appends wait while a layer is sealed. Most of that time would go into sorting its ids,
// so those that a nearly full layer has are sorted in the background. The table is the same
// whether or when that happens.

// sortingIDs is a sort of the first entries of a tail's IDs.
type sortingIDs struct {
	count  int
	done   chan struct{}
	sorted []keys.IDEntry // set before done is closed
}

// sortedAheadMin is the number of entries for which a goroutine is worthwhile.
const sortedAheadMin = 4096

// SortAhead starts to sort the ids that the layer has so far. Only the first call does so.
func (t *Tail) SortAhead() {
	if t.sorting != nil || len(t.IDs) < sortedAheadMin {
		return
	}
	s, entries := &sortingIDs{count: len(t.IDs), done: make(chan struct{})}, t.IDs
	t.sorting = s
	go func() {
		defer close(s.done)
		s.sorted = keys.SortIDs(entries)
	}()
}

// IDTable returns the parts of the layer's table of ids, as [keys.PartitionIDs] does. Each
// is valid until the next step.
func (t *Tail) IDTable(parts uint16) iter.Seq2[uint16, []keys.IDEntry] {
	s := t.sorting
	if s == nil {
		return keys.MergeIDs(nil, keys.SortIDs(t.IDs), parts)
	}
	t.sorting = nil
	rest := keys.SortIDs(t.IDs[s.count:])
	<-s.done
	return keys.MergeIDs(s.sorted, rest, parts)
}
