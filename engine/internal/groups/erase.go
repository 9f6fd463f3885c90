package groups

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Eraser removes the reasons that consumers gave for failures with events that are gone,
// because a reason often quotes the event. Each node does so by itself: Applier never
// reads a reason.
type Eraser struct {
	DB          *pebble.DB
	Gone        func(stream string) (uint64, error) // the revision below which a stream's events are gone
	Exclusively func(func() error) error            // runs a function while no batch is committed
}

// reasonsAtOnce is the number of keys that Step looks at, since an
// iterator keeps old tables.
const reasonsAtOnce = 256

// Step handles some keys of a group, at first from nil. It returns where to continue, nil
// at the end.
func (e *Eraser) Step(group string, from []byte) (next []byte, err error) {
	prefix := appendPrefix(nil, group)
	if from == nil {
		from = prefix
	}
	it, err := e.DB.NewIter(&pebble.IterOptions{LowerBound: from, UpperBound: keys.PrefixEnd(prefix)})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	left := reasonsAtOnce
	for ok := it.First(); ok; ok = it.Next() {
		if left--; left < 0 {
			return bytes.Clone(it.Key()), nil
		}
		if _, rest, ok := parseKey(it.Key()); !ok || len(rest) == 0 || rest[0] != kindAside {
			continue
		}
		value, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		a, err := ParseAside(it.Key(), value)
		if err != nil {
			return nil, err
		}
		if len(a.Reason) == 0 {
			continue
		}
		if end, err := e.Gone(string(a.Stream)); err != nil {
			return nil, err
		} else if a.Revision >= end {
			continue
		}
		if err := e.forgetReason(it.Key()); err != nil {
			return nil, err
		}
	}
	return nil, it.Error()
}

// forgetReason removes the reason of an aside, unless Apply has just removed the
// aside.
func (e *Eraser) forgetReason(key []byte) error {
	return e.Exclusively(func() error {
		value, err := pebbledb.Get(e.DB, key)
		if err != nil || value == nil {
			return err
		}
		a, err := ParseAside(key, value)
		if err != nil {
			return err
		}
		a.Reason = nil
		return e.DB.Set(key, AppendAside(nil, &a), pebble.NoSync)
	})
}
