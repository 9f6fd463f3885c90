package groups

import (
	"bytes"
	"errors"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Eraser removes the reasons that consumers gave for failures with events that are gone or erased,
// because a reason often quotes the event. Each node does so by itself: Applier never
// reads a reason.
type Eraser struct {
	DB          pebbledb.DB
	Lost        func(*command.Aside) (bool, error) // whether its event is gone or erased
	Exclusively func(func() error) error           // runs a function while no batch is committed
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
	it, err := e.DB.NewIter(&pebbledb.IterOptions{LowerBound: from, UpperBound: keys.PrefixEnd(prefix)})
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
		if lost, err := e.Lost(&a); err != nil {
			return nil, err
		} else if !lost {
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
		return e.DB.Set(key, AppendAside(nil, &a))
	})
}
