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

	Partial, Whole bool // see [firn.Snapshot]; neither if it is corrupt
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
		infos, err := describe(db, stream, &f)
		if err != nil {
			return nil, err
		}
		for i := range countNeeded(infos, &st) {
			infos[i].Needed = true
		}
		found = append(found, infos...)
	}
	return found, nil
}

// describe returns the snapshots of one version of a fold, without Needed.
func describe(db pebbledb.Reader, stream string, f *Fold) ([]Info, error) {
	infos := make([]Info, len(f.Kept))
	for i, k := range f.Kept {
		key := AppendKey(nil, stream, f.Version, k.Revision)
		value, err := pebbledb.Get(db, key)
		if err != nil {
			return nil, err
		}
		infos[i] = Info{Stream: stream, Fold: f.Name, Version: f.Version, Revision: firn.Revision(k.Revision), Bytes: k.Bytes}
		if _, marks, err := ParseValue(key, value); err == nil {
			infos[i].Partial, infos[i].Whole = marks.Has(command.MarkPartial), !marks.Has(command.MarkPartial)
		}
	}
	return infos, nil
}

// countNeeded returns how many of a fold's oldest snapshots stand for hidden events:
// those up to the first whole one that covers all of them.
func countNeeded(infos []Info, st *lookup.Status) int {
	if st.First <= st.Begun() {
		return 0
	}
	needed := len(infos)
	for i, info := range infos {
		if uint64(info.Revision)+1 < st.First {
			continue
		}
		if info.Whole {
			return i + 1
		}
		needed = min(needed, i+1) // in case all are partial
	}
	return needed
}
