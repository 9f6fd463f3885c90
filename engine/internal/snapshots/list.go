package snapshots

import (
	"bytes"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Info describes a stored snapshot.
type Info struct {
	Stream   string
	Fold     string
	Version  firn.FoldVersion
	Revision firn.Revision
	Bytes    uint64
	Needed   bool // it stands for hidden events, so it cannot be computed again
}

// Next returns the snapshots of the first stream whose list is at or after a key.
// published returns the state that readers see; it is called after the list is read.
func Next(db pebbledb.Reader, published func() *lookup.State, from []byte, now time.Time) (found []Info, err error) {
	it, err := pebbledb.PrefixIter(db, keys.PrefixSnapshots)
	if err != nil {
		return nil, err
	}
	defer it.Close()
	if !it.SeekGE(from) {
		return nil, it.Error()
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return nil, err
	}
	list, err := ParseList(it.Key(), value)
	if err != nil {
		return nil, err
	}
	stream := string(it.Key()[1 : len(it.Key())-1])
	l := lookup.Reader{DB: db, State: published()}
	defer l.Close()
	b, err := l.Bound(firn.Point{}, stream, now)
	if err != nil {
		return nil, err
	}
	st, err := l.Status(stream, b)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(list.Folds, func(a, b Fold) int { return bytes.Compare(a.Version[:], b.Version[:]) })
	for _, f := range list.Folds {
		needed, err := countNeeded(db, stream, &f, &st)
		if err != nil {
			return nil, err
		}
		for i, k := range f.Kept {
			found = append(found, Info{stream, f.Name, f.Version, firn.Revision(k.Revision), k.Bytes, i < needed})
		}
	}
	return found, nil
}

// countNeeded returns how many of a fold's oldest snapshots stand for hidden events:
// those up to the first one that covers all of them, and was not made without some.
func countNeeded(db pebbledb.Reader, stream string, f *Fold, st *lookup.Status) (int, error) {
	if st.First <= st.Begun() {
		return 0, nil
	}
	needed := len(f.Kept)
	for i, k := range f.Kept {
		if k.Revision+1 < st.First {
			continue
		}
		needed = min(needed, i+1) // in case all are partial
		key := AppendKey(nil, stream, f.Version, k.Revision)
		value, err := pebbledb.Get(db, key)
		if err != nil {
			return 0, err
		}
		if _, marks, err := ParseValue(key, value); err == nil && !marks.Has(command.MarkPartial) {
			return i + 1, nil
		}
	}
	return needed, nil
}
