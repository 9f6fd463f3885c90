package groups

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Verifier is the check of the whole store. An error from any method ends the check.
type Verifier interface {
	// Each visits the keys of a range.
	Each(lower, upper []byte, visit func(key, value []byte) error) error

	// Fault reports a violation. stream and p are zero where they do not apply.
	Fault(key []byte, stream string, p firn.Position, text string, args ...any) error

	// Unreadable reports an error of Pebble.
	Unreadable(key []byte, err error) error
}

type checker struct {
	Verifier
	db   pebbledb.Reader
	head firn.Position
}

// Verify checks the keys of the defined groups, which must be sorted by name, and that no
// other group has keys.
func Verify(report Verifier, db pebbledb.Reader, head firn.Position, defined []keys.Definition) error {
	v := &checker{report, db, head}
	lower := []byte{keys.PrefixGroup}
	for i := range defined {
		from := appendPrefix(nil, defined[i].Name)
		if err := v.noGroup(lower, from); err != nil {
			return err
		}
		if err := v.group(&defined[i]); err != nil {
			return err
		}
		lower = keys.PrefixEnd(from)
	}
	return v.noGroup(lower, []byte{keys.PrefixGroup + 1})
}

func (v *checker) noGroup(lower, upper []byte) error {
	return v.Each(lower, upper, func(key, _ []byte) error {
		return v.Fault(key, "", 0, "a key of a group that is not defined")
	})
}

// group checks one group.
func (v *checker) group(d *keys.Definition) error {
	var progress *Progress
	var counted command.Counts
	from := appendPrefix(nil, d.Name)
	err := v.Each(from, keys.PrefixEnd(from), func(key, value []byte) error {
		_, rest, _ := parseKey(key)
		err := keys.DamagedValue(key, value)
		if len(rest) > 0 {
			switch rest[0] {
			case kindProgress:
				progress, err = ParseProgress(key, value)
			case kindAside:
				return v.aside(d.Name, key, value, &counted)
			case kindHolder:
				if len(rest) > 1 {
					_, _, err = ParseHolder(key, value)
				}
			case kindDue:
				var a command.Aside
				if parseDueKey(rest, &a) && bytes.Equal(value, []byte{keys.ValueVersion}) {
					err = nil
				}
			}
		}
		if err != nil {
			return v.Fault(key, "", 0, "%v", err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	key := ProgressKey(d.Name)
	switch {
	case progress == nil:
		return v.Fault(key, "", 0, "the progress record of the group %s is missing", d.Name)
	case progress.Created > d.Position || progress.Through > v.head:
		return v.Fault(key, "", progress.Through, "the group %s of position %d is said to be made at %d, and to have looked at %d; the head is %d",
			d.Name, d.Position, progress.Created, progress.Through, v.head)
	case progress.Counts != counted:
		return v.Fault(key, "", 0, "the group %s counts its parked or retrying events as %+v, but has %+v", d.Name, progress.Counts, counted)
	}
	open := progress.Open
	if len(open) > 0 && (open[0] == 0 || open[len(open)-1] > progress.Through || !slices.IsSortedFunc(open, firstBefore)) {
		return v.Fault(key, "", open[0], "the group %s has %d positions open, from %d to %d, not in order up to %d", d.Name, len(open), open[0], open[len(open)-1], progress.Through)
	}
	return nil
}

// firstBefore orders positions. It treats two equal ones as out of order.
func firstBefore(a, b firn.Position) int {
	if a > b {
		return 1
	}
	return -1
}

// aside checks one aside and the keys that refer to it.
func (v *checker) aside(group string, key, value []byte, counted *command.Counts) error {
	a, err := ParseAside(key, value)
	if err != nil {
		return v.Fault(key, "", 0, "%v", err)
	}
	counted.Add(&a)
	if a.State == command.AsideQueued {
		return v.queued(group, key, &a)
	}
	if a.State == command.AsideDue {
		due, err := pebbledb.Get(v.db, appendDueKeyOf(nil, group, &a))
		if err != nil {
			return v.Unreadable(key, err)
		}
		if due == nil {
			return v.Fault(key, string(a.Stream), a.Position, "the parked or retrying event is missing from the time index")
		}
	}
	if !a.Holds {
		return nil
	}
	holderKey := AppendHolderKey(nil, group, a.Stream)
	stored, err := pebbledb.Get(v.db, holderKey)
	if err != nil {
		return v.Unreadable(holderKey, err)
	}
	text := "nothing"
	if stored != nil {
		state, p, err := ParseHolder(holderKey, stored)
		if err == nil && state == a.State && p == a.Position {
			return nil
		}
		text = fmt.Sprintf("a parked or retrying event in state %d at %d (%v)", state, p, err)
	}
	return v.Fault(key, string(a.Stream), a.Position, "the parked or retrying event blocks its stream, but the recorded blocker is %s", text)
}

// queued checks that the first aside of a stream's queue is due. Nothing else would deliver it.
func (v *checker) queued(group string, key []byte, a *command.Aside) error {
	first, err := Queue(v.db, group, string(a.Stream), 0, 1)
	if err != nil {
		return v.Unreadable(key, err)
	}
	if len(first.Asides) == 0 || first.Asides[0].Position != a.Position {
		return nil
	}
	_, found, err := Find(v.db, group, &command.Aside{State: command.AsideDue, Position: a.Position, Stream: a.Stream, Queued: true})
	switch {
	case err != nil:
		return v.Unreadable(key, err)
	case !found:
		return v.Fault(key, string(a.Stream), a.Position, "the event is the first of its stream's queue, but it is not due")
	}
	return nil
}
