package engine

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Limits for a Settle command.
const (
	GroupsMax          = 1024      // groups that exist at the same time
	GroupOpenMax       = 16 << 10  // events that one group has neither settled nor set aside
	GroupAsidesMax     = 4096      // removed by one step, and added by one step
	GroupReasonMax     = 1024      // bytes
	groupStepBytesMax  = 512 << 10 // size of the names of streams and the reasons in one step
	groupAsideOverhead = 64
)

// defineGroup creates the progress of a new group, and removes everything of a
// deleted one.
func (a *applier) defineGroup(v *Definition) error {
	if len(v.Body) == 0 {
		a.groups = a.groups.Without(v.Name)
		from := keys.AppendGroupPrefix(nil, v.Name)
		return a.batch.DeleteRange(from, keys.PrefixEnd(from), nil)
	}
	if _, found := a.groups.Find(v.Name); found {
		return nil
	}
	after, err := groupBeginning(v.Body)
	if err != nil {
		return err
	}
	return a.putProgress(&GroupProgress{Name: v.Name, Created: v.Position, Through: min(after, v.Position)})
}

// groupBeginning returns the position after which a group begins, which is
// "after" in its definition. Apply ignores the rest of the definition.
func groupBeginning(body []byte) (firn.Position, error) {
	var fields struct {
		After firn.Position `json:"after"`
	}
	if err := json.Unmarshal(body, &fields); err != nil {
		return 0, firn.Errorf(firn.ErrInvalid, `the definition of a group must be a JSON object, "after" in it a position`)
	}
	return fields.After, nil
}

func (a *applier) putProgress(g *GroupProgress) error {
	a.groups = a.groups.With(g)
	a.value = g.Append(a.value[:0])
	return a.set(keys.GroupProgressKey(g.Name), a.value)
}

// settle judges a step of a group and writes it. It reads no keys, because the
// step contains everything that it removes.
func (a *applier) settle(item *command.Settle) (command.Result, error) {
	i, found := a.groups.Find(string(item.Group))
	if !found {
		return command.Result{}, firn.Errorf(firn.ErrNotFound, "there is no group %.128q", item.Group)
	}
	before := a.groups[i]
	if item.Created != before.Created || item.Step != before.Step+1 {
		return command.Result{}, firn.Errorf(firn.ErrStale, "a step %d of the group %s made at position %d; it was made at %d and is at step %d",
			item.Step, before.Name, item.Created, before.Created, before.Step)
	}
	if err := a.checkSettle(before, item); err != nil {
		return command.Result{}, err
	}
	if item.Rewind {
		if err := a.rewind(before.Name, item.Through); err != nil {
			return command.Result{}, err
		}
	}
	for i := range item.Removed {
		if err := a.removeAside(before.Name, &item.Removed[i]); err != nil {
			return command.Result{}, err
		}
	}
	for i := range item.Added {
		if err := a.addAside(before.Name, &item.Added[i]); err != nil {
			return command.Result{}, err
		}
	}
	reached := before.Reached
	if item.Rewind {
		reached = max(reached, before.Through)
	}
	return command.Result{}, a.putProgress(&GroupProgress{
		Name: before.Name, Created: before.Created, Step: item.Step,
		Through: item.Through, Reached: reached, Open: item.Open, Counts: item.Counts, Hidden: max(before.Hidden, item.Hidden),
	})
}

// checkSettle returns what is wrong with a step, or nil. Even a faulty
// coordinator can neither open a settled event again, except by a rewind, nor
// settle events that do not exist yet.
func (a *applier) checkSettle(before *GroupProgress, item *command.Settle) error {
	bad := func(text string, args ...any) error {
		return firn.Errorf(firn.ErrInvalid, "step %d of the group %s: %s", item.Step, before.Name, fmt.Sprintf(text, args...))
	}
	switch {
	case item.Through > a.progress.Head:
		return bad("it has looked at position %d; the head is %d", item.Through, a.progress.Head)
	case item.Rewind && len(item.Open)+len(item.Removed)+len(item.Added) > 0:
		return bad("it rewinds the group and does something else, too")
	case !item.Rewind && item.Through < before.Through:
		return bad("it has looked at position %d, the step before it at %d", item.Through, before.Through)
	case item.Hidden > 0 && a.version < command.VersionHiddenCount:
		return bad("it counts hidden events, which needs cluster version %d", command.VersionHiddenCount)
	case len(item.Open) > GroupOpenMax:
		return bad("%d events are open; at most %d are allowed", len(item.Open), GroupOpenMax)
	case len(item.Removed) > GroupAsidesMax || len(item.Added) > GroupAsidesMax:
		return bad("%d asides removed and %d added; at most %d each are allowed", len(item.Removed), len(item.Added), GroupAsidesMax)
	}
	last := firn.Position(0)
	for _, p := range item.Open {
		if p <= last || p > item.Through {
			return bad("position %d is open, after %d, and it has looked at %d", p, last, item.Through)
		}
		last = p
		if p > before.Through {
			continue
		}
		if _, open := slices.BinarySearch(before.Open, p); !open {
			return bad("position %d is open again", p)
		}
	}
	size := 0
	for _, asides := range [][]command.Aside{item.Removed, item.Added} {
		for i := range asides {
			s := &asides[i]
			size += len(s.Stream) + len(s.Reason) + groupAsideOverhead
			if s.State != command.AsideDue && s.State != command.AsideParked || s.Position == 0 || s.Position > a.progress.Head+1 || len(s.Reason) > GroupReasonMax {
				return bad("an aside of state %d at position %d with a reason of %d bytes", s.State, s.Position, len(s.Reason))
			}
			if err := firn.CheckStreamName(string(s.Stream)); err != nil {
				return err
			}
		}
	}
	if size > 2*groupStepBytesMax {
		return bad("%d bytes of asides; at most %d are allowed", size, 2*groupStepBytesMax)
	}
	return nil
}

// rewind removes all asides except those parked at or below a position. Their h
// and t keys remain, see internal/keys/groupkeys.go.
func (a *applier) rewind(group string, to firn.Position) error {
	due := keys.AppendAsidePrefix(nil, group, command.AsideDue)
	if err := a.batch.DeleteRange(due, keys.PrefixEnd(due), nil); err != nil {
		return err
	}
	after := keys.AppendAsideKey(nil, group, command.AsideParked, to+1, "")
	return a.batch.DeleteRange(after, keys.PrefixEnd(keys.AppendAsidePrefix(nil, group, command.AsideParked)), nil)
}

func (a *applier) removeAside(group string, s *command.Aside) error {
	a.key = keys.AppendAsideKey(a.key[:0], group, s.State, s.Position, s.Stream)
	err := a.batch.Delete(a.key, nil)
	if err == nil && s.State == command.AsideDue {
		a.key = keys.AppendDueKey(a.key[:0], group, s.Due, s.Position, s.Stream)
		err = a.batch.Delete(a.key, nil)
	}
	if err == nil && s.Holds {
		a.key = keys.AppendHolderKey(a.key[:0], group, s.Stream)
		err = a.batch.Delete(a.key, nil)
	}
	return err
}

func (a *applier) addAside(group string, s *command.Aside) error {
	a.key = keys.AppendAsideKey(a.key[:0], group, s.State, s.Position, s.Stream)
	a.value = keys.AppendAside(a.value[:0], s)
	err := a.set(a.key, a.value)
	if err == nil && s.State == command.AsideDue {
		a.key = keys.AppendDueKey(a.key[:0], group, s.Due, s.Position, s.Stream)
		err = a.set(a.key, []byte{keys.ValueVersion})
	}
	if err == nil && s.Holds {
		a.key = keys.AppendHolderKey(a.key[:0], group, s.Stream)
		a.value = keys.AppendHolder(a.value[:0], s)
		err = a.set(a.key, a.value)
	}
	return err
}

// loadGroups reads the progress of all groups.
func (a *applier) loadGroups() error {
	for _, d := range a.definitions.Of(command.ClassGroup) {
		key := keys.GroupProgressKey(d.Name)
		value, err := pebbledb.Get(a.db, key)
		if err == nil && value == nil {
			err = firn.Errorf(firn.ErrDamaged, "nothing says where the group %s stands; restore this node from another replica or a backup", d.Name)
		}
		if err != nil {
			return err
		}
		g, err := keys.ParseGroupProgress(key, value)
		if err != nil {
			return err
		}
		a.groups = append(a.groups, g)
	}
	return nil
}
