package groups

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Limits for a Settle command.
const (
	Max           = 1024      // groups that exist at the same time
	OpenMax       = 16 << 10  // events that one group has neither settled nor set aside
	AsidesMax     = 4096      // removed by one step, and added by one step
	ReasonMax     = 1024      // bytes
	stepBytesMax  = 512 << 10 // size of the names of streams and the reasons in one step
	asideOverhead = 64

	// largerSteps multiplies AsidesMax and stepBytesMax from VersionRedelivery on, so that a redelivery
	// is one step.
	largerSteps = 12
)

// Applier applies the commands that concern groups. It belongs to the goroutine that
// applies entries.
type Applier struct {
	All List // after the last applied item

	key, value []byte // buffers that are reused
}

// CheckDefinition returns why the definition of a group is refused, or nil.
func (a *Applier) CheckDefinition(body []byte, exists bool) error {
	if _, err := beginning(body); err != nil {
		return err
	}
	if !exists && len(a.All) >= Max {
		return firn.Errorf(firn.ErrTooLarge, "the limit of %d consumer groups is reached; delete unused groups", len(a.All))
	}
	return nil
}

// Define creates the progress of a new group, and removes everything of a
// deleted one.
func (a *Applier) Define(b pebbledb.Batch, v *keys.Definition) error {
	if len(v.Body) == 0 {
		a.All = a.All.Without(v.Name)
		from := appendPrefix(nil, v.Name)
		return b.DeleteRange(from, keys.PrefixEnd(from))
	}
	if _, found := a.All.Find(v.Name); found {
		return nil
	}
	g, err := initial(v)
	if err != nil {
		return err
	}
	return a.putProgress(b, g)
}

// initial returns the progress of a group that a definition has just created.
func initial(v *keys.Definition) (*Progress, error) {
	after, err := beginning(v.Body)
	if err != nil {
		return nil, err
	}
	return &Progress{Name: v.Name, Created: v.Position, Through: min(after, v.Position)}, nil
}

// beginning returns the position after which a group begins, which is
// "after" in its definition. Apply ignores the rest of the definition.
func beginning(body []byte) (firn.Position, error) {
	var fields struct {
		After firn.Position `json:"after"`
	}
	if err := json.Unmarshal(body, &fields); err != nil {
		return 0, firn.Errorf(firn.ErrInvalid, "a group's definition must be a JSON object, and its field \"after\" must be a position")
	}
	return fields.After, nil
}

func (a *Applier) putProgress(b pebbledb.Batch, g *Progress) error {
	a.All = a.All.With(g)
	a.value = g.Append(a.value[:0])
	return b.Set(ProgressKey(g.Name), a.value)
}

// Settle judges a step of a group and writes it. It reads no keys, because the
// step contains everything that it removes.
func (a *Applier) Settle(b pebbledb.Batch, item *command.Settle, head firn.Position, micros int64, version uint64) error {
	i, found := a.All.Find(string(item.Group))
	if !found {
		return firn.Errorf(firn.ErrNotFound, "there is no group %.128q", item.Group)
	}
	before := a.All[i]
	if item.Created != before.Created || item.Step != before.Step+1 {
		return firn.Errorf(firn.ErrStale, "step %d is for the group %s created at position %d, but the current group was created at %d and is at step %d",
			item.Step, before.Name, item.Created, before.Created, before.Step)
	}
	if err := checkSettle(before, item, head, version); err != nil {
		return err
	}
	if item.Rewind {
		if err := rewind(b, before.Name, item.Through, version); err != nil {
			return err
		}
	}
	for i := range item.Removed {
		if err := a.removeAside(b, before.Name, &item.Removed[i]); err != nil {
			return err
		}
	}
	for i := range item.Added {
		if err := a.addAside(b, before.Name, &item.Added[i]); err != nil {
			return err
		}
	}
	reached, rewoundAt := before.Reached, before.RewoundAt
	if item.Rewind {
		reached = max(reached, before.Through)
	}
	if item.Rewind && item.Since > 0 && version >= command.VersionHolds {
		rewoundAt = micros
	}
	return a.putProgress(b, &Progress{
		Name: before.Name, Created: before.Created, Step: item.Step,
		Through: item.Through, Reached: reached, Open: item.Open, Counts: item.Counts, Hidden: max(before.Hidden, item.Hidden),
		Since: cmp.Or(item.Since, before.Since), RewoundAt: rewoundAt,
	})
}

// checkSettle returns what is wrong with a step, or nil. Even a faulty
// coordinator can neither open a settled event again, except by a rewind, nor
// settle events that do not exist yet.
func checkSettle(before *Progress, item *command.Settle, head firn.Position, version uint64) error {
	bad := func(text string, args ...any) error {
		return firn.Errorf(firn.ErrInvalid, "step %d of the group %s: %s", item.Step, before.Name, fmt.Sprintf(text, args...))
	}
	asidesMax, bytesMax := AsidesMax, 2*stepBytesMax
	if version >= command.VersionRedelivery {
		asidesMax, bytesMax = largerSteps*asidesMax, largerSteps*bytesMax
	}
	switch {
	case item.Through > head:
		return bad("it has looked at position %d; the head is %d", item.Through, head)
	case item.Rewind && len(item.Open)+len(item.Removed)+len(item.Added) > 0:
		return bad("it rewinds the group and does something else, too")
	case !item.Rewind && item.Through < before.Through:
		return bad("it has looked at position %d, the step before it at %d", item.Through, before.Through)
	case item.Hidden > 0 && version < command.VersionHiddenCount:
		return bad("it counts hidden events, which needs cluster version %d", command.VersionHiddenCount)
	case len(item.Open) > OpenMax:
		return bad("%d events are open; the limit is %d", len(item.Open), OpenMax)
	case len(item.Removed) > asidesMax || len(item.Added) > asidesMax:
		return bad("it removes %d parked or retrying events and adds %d; the limit is %d each", len(item.Removed), len(item.Added), asidesMax)
	}
	last, wasOpen := firn.Position(0), before.Open
	for _, p := range item.Open {
		if p <= last || p > item.Through {
			return bad("position %d is open, after %d, and it has looked at %d", p, last, item.Through)
		}
		last = p
		if p > before.Through {
			continue
		}
		for len(wasOpen) > 0 && wasOpen[0] < p {
			wasOpen = wasOpen[1:]
		}
		if len(wasOpen) == 0 || wasOpen[0] != p {
			return bad("position %d is open again", p)
		}
	}
	size := 0
	for _, asides := range [][]command.Aside{item.Removed, item.Added} {
		for i := range asides {
			s := &asides[i]
			size += len(s.Stream) + len(s.Reason) + asideOverhead
			if !s.State.Known(version) || s.Position == 0 || s.Position > head+1 || len(s.Reason) > ReasonMax {
				return bad("invalid parked or retrying event: state %d, position %d, reason of %d bytes", s.State, s.Position, len(s.Reason))
			}
			if err := firn.CheckStreamName(string(s.Stream)); err != nil {
				return err
			}
		}
	}
	if size > bytesMax {
		return bad("its parked or retrying events take %d bytes; the limit is %d", size, bytesMax)
	}
	return nil
}

// rewind removes the asides that are due or queued, and the others after a position. Their h
// and t keys remain, see keys.go.
func rewind(b pebbledb.Batch, group string, to firn.Position, version uint64) error {
	for state := command.AsideDue; state.Known(version); state++ {
		from := appendAsidePrefix(nil, group, state)
		end := keys.PrefixEnd(from)
		if state != command.AsideDue && state != command.AsideQueued {
			from = AppendAsideKey(nil, group, state, to+1, "")
		}
		if err := b.DeleteRange(from, end); err != nil {
			return err
		}
	}
	return nil
}

func (a *Applier) removeAside(b pebbledb.Batch, group string, s *command.Aside) error {
	a.key = AppendKeyOf(a.key[:0], group, s)
	err := b.Delete(a.key)
	if err == nil && s.State == command.AsideDue {
		a.key = appendDueKeyOf(a.key[:0], group, s)
		err = b.Delete(a.key)
	}
	if err == nil && s.Holds {
		a.key = AppendHolderKey(a.key[:0], group, s.Stream)
		err = b.Delete(a.key)
	}
	return err
}

func (a *Applier) addAside(b pebbledb.Batch, group string, s *command.Aside) error {
	a.key = AppendKeyOf(a.key[:0], group, s)
	a.value = AppendAside(a.value[:0], s)
	err := b.Set(a.key, a.value)
	if err == nil && s.State == command.AsideDue {
		a.key = appendDueKeyOf(a.key[:0], group, s)
		err = b.Set(a.key, []byte{keys.ValueVersion})
	}
	if err == nil && s.Holds {
		a.key = AppendHolderKey(a.key[:0], group, s.Stream)
		a.value = AppendHolder(a.value[:0], s)
		err = b.Set(a.key, a.value)
	}
	return err
}
