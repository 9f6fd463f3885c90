package groups

import (
	"bytes"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Eraser removes the reasons that consumers gave for failures with events that are gone or erased,
// because a reason often quotes the event. Each node does so by itself: nothing that
// apply writes depends on a stored reason.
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

// RemoveReasons applies the removals of an erasure's step. The batch must have begun with the step's entry, so
// that all nodes read the same asides in db. If that entry has changed one of them, the step is a conflict.
func RemoveReasons(db pebbledb.Reader, b pebbledb.Batch, removals []command.ReasonRemoval) error {
	if len(removals) == 0 {
		return nil
	}
	var all []string
	for _, r := range removals {
		all = append(all, string(AppendKeyOf(nil, r.Group, &command.Aside{State: r.State, Queued: r.Queued, Position: r.Position, Stream: r.Stream})))
	}
	changed := false
	err := b.Each(func(op pebbledb.Op, key []byte) {
		changed = changed || key[0] == keys.PrefixGroup && (op == pebbledb.OpDeleteRange || slices.Contains(all, string(key)))
	})
	if err != nil {
		return err
	}
	if changed {
		return firn.Errorf(firn.ErrConflict, "a consumer group has changed since the step of the erasure was computed")
	}
	for _, key := range all {
		a, found, err := aside(db, []byte(key))
		if found { // whether or not this node has removed the reason by itself
			a.Reason = nil
			err = b.Set([]byte(key), AppendAside(nil, &a))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
