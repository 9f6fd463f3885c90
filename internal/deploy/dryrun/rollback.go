package dryrun

import (
	"context"
	"fmt"
	"maps"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/upcaster"
)

// RollbackCheck looks for the events that a rollback leaves in a newer shape, and tries on them the
// steps that roll forward instead.
type RollbackCheck struct {
	*upcaster.Rollback

	options       Options
	before, after *upcaster.Registry
	forward       *upcaster.RollForward
	noForward     error // why forward is nil or must not be offered

	finding             Finding // Total and Changed count the stored events, and those in a newer shape
	hasOld, leavesEmpty bool
	schedules           uint64 // those with a newer shape
	unknown             error  // why the search is incomplete
}

// RollbackChecks returns one for each rollback in a change.
func RollbackChecks(change *Change, o Options) (checks []*RollbackCheck, _ error) {
	var registries [2]*upcaster.Registry
	for i, definitions := range [][]firn.Definition{change.InForce, change.After()} {
		o.Definitions = ByClass(definitions)
		upcasters, err := o.readUpcasters()
		if err != nil {
			return nil, err
		}
		if registries[i], err = upcaster.NewRegistry(upcasters...); err != nil {
			return nil, err
		}
	}
	for _, b := range registries[0].Rollbacks(registries[1]) {
		c := &RollbackCheck{Rollback: b, options: o, before: registries[0], after: registries[1]}
		c.finding = Finding{Kind: Rollback, Subject: eventsOf(b.Category())}
		c.forward, c.noForward = b.Forward()
		checks = append(checks, c)
	}
	return checks, nil
}

// Read visits the stored events, the newest first. A sample could miss the only one in the new shape,
// so it stops early only once it has seen both shapes. It reads beyond the plan's head, where the events
// of schedules that have just fired are.
func (c *RollbackCheck) Read(ctx context.Context, store Events, all bool) error {
	if prefix := prefixOf(c.Category()); !c.options.mayRead(prefix) {
		return firn.Errorf(firn.ErrForbidden, "this user may not read %s", streamsWith(prefix))
	}
	f := &c.finding
	for e, err := range store.Read(ctx, c.query()) {
		if err != nil {
			return err
		}
		if hasBoth := c.hasOld && f.Changed > 0; hasBoth && !all && f.Total >= prefixEventsMax {
			f.Sampled = true
			break
		}
		f.Total++
		if c.IsNew(e.Stream, e.Type, e.Schema) {
			f.Changed++
			c.example(nameOf(&e) + ": " + clip(string(e.Data)))
		}
		c.Visit(ctx, &e)
	}
	return ctx.Err()
}

func (c *RollbackCheck) query() firn.Query {
	q := prefixQuery(prefixOf(c.Category()))
	q.Types, q.Backwards, q.Consistency.Local = c.Types(), true, c.options.OneNode
	return q
}

// FindMerge looks for events that had a type before a step, defined at a position, gave it to others.
// A step that renames the type back would rename these too.
func (c *RollbackCheck) FindMerge(ctx context.Context, store Events, typ string, defined firn.Position) error {
	q := c.query()
	q.Types, q.Bound = []string{typ}, firn.PositionPoint(defined)
	for e, err := range store.Read(ctx, q) {
		if err != nil {
			return err
		}
		if c.IsNew(e.Stream, e.Type, e.Schema) {
			c.noForward = fmt.Errorf("%s already had the type %s before a step renamed other events to it", placeOf(&e), typ)
			break
		}
	}
	return nil
}

func (c *RollbackCheck) example(text string) {
	if len(c.finding.Examples) < c.options.Samples {
		c.finding.Examples = append(c.finding.Examples, text)
	}
}

// Visit tries the steps that roll forward on a stored or scheduled event.
func (c *RollbackCheck) Visit(ctx context.Context, e *firn.Event) {
	isOld := c.IsOld(e.Stream, e.Type, e.Schema)
	c.hasOld = c.hasOld || isOld
	if c.noForward != nil || !c.Covers(e.Stream) {
		return
	}
	upcast := func(r *upcaster.Registry) (firn.Event, bool) {
		read := *e
		_, err := r.Upcast(ctx, &read)
		return read, err == nil
	}
	got, ok := upcast(c.forward.Registry)
	switch {
	case !ok:
		if _, worked := upcast(c.before); worked {
			c.noForward = fmt.Errorf("the inverse fails for %s", placeOf(e))
		}
	case isOld:
		if want, _ := upcast(c.after); !sameData(want.Data, got.Data) {
			c.leavesEmpty = true
			if !sameButForEmptyObjects(want.Data, got.Data) {
				c.noForward = fmt.Errorf("the inverse does not restore %s", placeOf(e))
			}
		}
	case got.Type == c.Type && got.Schema == c.forward.Version && !c.IsNew(e.Stream, e.Type, e.Schema):
		c.noForward = fmt.Errorf("%s already has version %d", placeOf(e), e.Schema)
	}
}

// placeOf names an event without any of its values.
func placeOf(e *firn.Event) string {
	if e.Position == 0 {
		return "a scheduled event"
	}
	return fmt.Sprintf("the event at position %d", e.Position)
}

// sameButForEmptyObjects ignores the parents that a move has created.
func sameButForEmptyObjects(a, b []byte) bool {
	x, errX := jsonvalue.Decode(a)
	y, errY := jsonvalue.Decode(b)
	pruneEmptyObjects(x)
	pruneEmptyObjects(y)
	return errX == nil && errY == nil && jsonvalue.Equal(x, y)
}

func pruneEmptyObjects(value any) (isEmpty bool) {
	object, isObject := value.(map[string]any)
	maps.DeleteFunc(object, func(_ string, field any) bool { return pruneEmptyObjects(field) })
	return isObject && len(object) == 0
}

// Fail records why the search is incomplete.
func (c *RollbackCheck) Fail(why error) { c.unknown = why }

// AddSchedules records those that have a newer shape.
func (c *RollbackCheck) AddSchedules(count uint64, keys []string) {
	c.schedules = count
	for _, key := range keys {
		c.example("schedule " + key)
	}
}

// HasNew reports whether a stored event or a schedule was found in a newer shape.
func (c *RollbackCheck) HasNew() bool { return c.finding.Changed+c.schedules > 0 }

// IsOnlyScheduled reports whether the old shape is in schedules but in no stored event, on which folds
// and views could be tried.
func (c *RollbackCheck) IsOnlyScheduled() bool { return c.hasOld && c.finding.Total == 0 }
