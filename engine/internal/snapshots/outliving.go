package snapshots

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Outliving is the snapshots of a stream that cover events which a scavenge has made gone. Each
// was computed from the one before, so that holds for all of them or for none.
type Outliving struct {
	Stream string
	Gone   firn.Revision // the events before it are gone
	States [][]byte
}

// listsAtOnce is the number of streams that one call of NextOutliving looks at.
const listsAtOnce = 1024

// NextOutliving returns the first such snapshots of a wanted stream whose list is at or after a
// key. It may find none before it returns. next is where to continue, or nil at the end.
func NextOutliving(l *lookup.Reader, from []byte, wanted func(stream string) bool) (found *Outliving, next []byte, err error) {
	it, err := pebbledb.PrefixIter(l.DB, keys.PrefixSnapshots)
	if err != nil {
		return nil, nil, err
	}
	defer it.Close()
	for ok, seen := it.SeekGE(from), 0; ok; ok, seen = it.Next(), seen+1 {
		stream := string(it.Key()[1 : len(it.Key())-1])
		if found != nil || seen == listsAtOnce {
			return found, AppendListKey(nil, stream), nil
		}
		if !wanted(stream) {
			continue
		}
		if found, err = outliving(l, it, stream); err != nil {
			return nil, nil, err
		}
	}
	return found, nil, it.Error()
}

// outliving returns nil unless the list at the iterator is of such snapshots.
func outliving(l *lookup.Reader, it pebbledb.Iterator, stream string) (*Outliving, error) {
	_, life, err := l.Life(stream, l.State.Progress.Head)
	if err != nil {
		return nil, err
	}
	gone, err := l.Gone(stream, life)
	if err != nil || gone == 0 || life != nil && gone <= life.Deleted { // a delete removes the earlier snapshots
		return nil, err
	}
	value, err := it.ValueAndErr()
	if err != nil {
		return nil, err
	}
	list, err := ParseList(it.Key(), value)
	if err != nil {
		return nil, err
	}
	found := &Outliving{Stream: stream, Gone: firn.Revision(gone)}
	for _, f := range list.Folds {
		for _, k := range f.Kept {
			key := AppendKey(nil, stream, f.Version, k.Revision)
			value, err := pebbledb.Get(l.DB, key)
			if err != nil {
				return nil, err
			}
			if state, _, err := ParseValue(key, value); err == nil { // like readers, it skips one that is damaged or just removed
				found.States = append(found.States, state)
			}
		}
	}
	return found, nil
}
