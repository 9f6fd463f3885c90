package service

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// coordinators has a coordinator for each consumer group while this node leads.
type coordinators struct {
	service  *Service
	replica  *Replica
	counting chan struct{} // see [group.Options]
	sampling chan struct{}

	mu       sync.Mutex
	term     uint64        // 0: this node does not lead, or has not begun to
	termHead firn.Position // the head when the term began
	groups   map[string]*coordinated
	changed  chan struct{} // closed when term changes
	modelAt  firn.Position // of the definitions that groups follows; 0: none
}

// coordinated is a group and its coordinator.
type coordinated struct {
	*group.Coordinator
	created   firn.Position
	version   uint64   // of the definition
	types     []string // under which the events are stored
	prefixes  []string
	bypassing []string
	stopped   error // see [group.Stopped]
}

func (g *coordinated) hasTypesOf(settings *firn.Group) bool {
	return slices.Equal(g.types, settings.Types) && slices.Equal(g.prefixes, settings.TypePrefixes) && slices.Equal(g.bypassing, settings.BypassTypes)
}

func newCoordinators(s *Service, r *Replica) *coordinators {
	return &coordinators{service: s, replica: r, counting: make(chan struct{}, 1), sampling: make(chan struct{}, 1), changed: make(chan struct{})}
}

// beginTerm admits consumers, and returns the task that follows the definitions of groups.
// When the task ends, consumers are told why leading has ended.
func (c *coordinators) beginTerm(leading context.Context, term uint64) task.Task {
	c.setTerm(term)
	// Term task: Starts and updates [consumer groups](../reference/groups.md).
	return task.Task{Name: "groups", Step: c.step, Close: func() { c.endTerm(context.Cause(leading)) }}
}

func (c *coordinators) step(context.Context) (task.Next, error) {
	_, defined := c.replica.Engine.Definitions(command.ClassGroup)
	c.coordinate()
	return task.When(func(ctx context.Context) error { return c.replica.Engine.WaitModel(ctx, defined) }), nil
}

// readsTask reports a group that cannot read its events. Coordinators are no tasks themselves:
// there may be thousands, and every user sees the names of tasks.
func (c *coordinators) readsTask() task.Task {
	// Term task: Checks that all consumer groups can read their events.
	// If it fails: The group named in the error is stalled, and others may be too. For example, it may be waiting for the
	// [archive](../guides/archive.md).
	return task.Task{Name: "group-reads", Step: task.Every(time.Second, c.anyFailure), Warning: "a consumer group cannot read its events"}
}

func (c *coordinators) anyFailure(context.Context) error {
	for _, g := range c.all() {
		if err := g.Failure(); err != nil {
			return err
		}
	}
	return nil
}

// buffersOutlasted is twice the time for which clients start a buffered delivery without asking
// whether it is still due.
const buffersOutlasted = 50 * time.Millisecond

// outlastBuffers waits until no worker starts an event from its buffer that was erased before the call.
func (c *coordinators) outlastBuffers(ctx context.Context) {
	for _, g := range c.all() {
		if g.HasBuffered() {
			_ = sleep.For(ctx, buffersOutlasted) // the erasure stands, even if its caller has gone
			return
		}
	}
}

func (c *coordinators) endTerm(cause error) {
	if errors.Is(cause, context.Canceled) {
		cause = firn.Errorf(firn.ErrUnavailable, "this node is stopping or installing a full copy of the store; try another node")
	}
	for _, g := range c.setTerm(0) {
		g.Stop(cause)
	}
}

// setTerm returns the groups of the previous term.
func (c *coordinators) setTerm(term uint64) map[string]*coordinated {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous := c.groups
	close(c.changed)
	c.modelAt = 0
	c.termHead, _ = c.replica.Engine.Head()
	c.term, c.groups, c.changed = term, make(map[string]*coordinated), make(chan struct{})
	return previous
}

func (c *coordinators) currentTerm() (term uint64, changed <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.term, c.changed
}

// coordinate starts, updates and ends coordinators according to the definitions
// of groups.
func (c *coordinators) coordinate() {
	var ended []*coordinated
	c.mu.Lock()
	if at := c.replica.Engine.ModelAt(); c.term > 0 && at != c.modelAt {
		ended, c.modelAt = c.coordinateAll(), at
	}
	c.mu.Unlock()
	for _, g := range ended {
		g.Stop(cmp.Or(g.stopped, error(firn.Errorf(firn.ErrNotFound, "the group was deleted"))))
	}
}

func (c *coordinators) coordinateAll() (ended []*coordinated) {
	definitions, _ := c.replica.Engine.Definitions(command.ClassGroup)
	shapes := c.service.shapes.of(c.replica.Engine)
	defined := make(map[string]bool)
	for i := range definitions {
		d := &definitions[i]
		progress, found := c.replica.Engine.GroupProgress(d.Name)
		settings, err := shapes.storedSelection(d)
		if !found || err != nil || progress.Created > d.Position {
			continue // the group has changed again and will be handled again
		}
		defined[d.Name] = true
		g := c.groups[d.Name]
		stopped := group.Stopped(&settings)
		if stopsNow := stopped != nil && g != nil && g.stopped == nil; stopsNow || g != nil && g.created != progress.Created {
			g.stopped = stopped // so its consumers and waits end
			ended, g = append(ended, g), nil
		}
		if g == nil {
			g = &coordinated{created: progress.Created, Coordinator: group.Start(group.Options{
				Engine: c.replica.Engine, Log: c.replica.Log, Group: settings, Created: progress.Created, Epoch: c.term,
				Now: c.service.options.Now, Logger: c.service.options.Logger, WithDeleted: c.service.groupWithDeleted(&settings),
				IsCurrent: c.watchSelection(), Bypasses: c.service.bypassCheck(c.replica.Engine, d.Name), Counting: c.counting, Sampling: c.sampling,
				TestClock: c.service.options.TestClock, Inherited: progress.Created <= c.termHead,
			})}
			c.groups[d.Name] = g
		} else if g.version != d.Version || !g.hasTypesOf(&settings) {
			g.Update(settings)
		}
		g.stopped = stopped
		g.version, g.types, g.prefixes, g.bypassing = d.Version, settings.Types, settings.TypePrefixes, settings.BypassTypes
	}
	for name, g := range c.groups {
		if !defined[name] {
			ended = append(ended, g)
			delete(c.groups, name)
		}
	}
	return ended
}

// storedSelection returns a group with the types under which its events are stored.
func (sh *shapes) storedSelection(d *engine.Definition) (firn.Group, error) {
	g, _, err := group.Decode(d.Name, d.Body)
	asked, _ := sh.asked(firn.Query{Types: g.Types, TypePrefixes: g.TypePrefixes})
	g.Types, g.TypePrefixes = asked.Types, asked.TypePrefixes
	if len(g.BypassTypes) > 0 {
		g.BypassTypes = append(g.BypassTypes, sh.upcasters.StoredTypes(g.BypassTypes, nil)...)
	}
	return g, err
}

// watchSelection returns [group.Options.IsCurrent] for one coordinator.
func (c *coordinators) watchSelection() func(*firn.Group) bool {
	var current firn.Group
	var readAt firn.Position
	return func(followed *firn.Group) bool {
		e := c.replica.Engine
		if e.ModelAt() > readAt {
			sh := c.service.shapes.of(e)
			d, _ := e.Definition(command.ClassGroup, followed.Name)
			selection, err := sh.storedSelection(&d)
			if err != nil {
				return true // the group was deleted, and its coordinator is about to end
			}
			current, readAt = selection, sh.at
		}
		return group.SameSelection(&current, followed)
	}
}

// coordinator returns the coordinator of a group. If another node leads, the
// error says so. If this node has just become the leader, it waits until the
// leader's work has begun, or stopped is closed.
func (c *coordinators) coordinator(ctx context.Context, name string, stopped <-chan struct{}) (*group.Coordinator, error) {
	for {
		term, changed := c.currentTerm()
		now, turned, err := c.replica.Log.Leadership()
		if err != nil {
			return nil, err
		}
		if term == now {
			break
		}
		select {
		case <-changed:
		case <-turned:
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-stopped:
			return nil, firn.Errorf(firn.ErrUnavailable, "this node is stopping; try another node")
		}
	}
	c.coordinate() // the group may have been defined just now
	c.mu.Lock()
	defer c.mu.Unlock()
	if g := c.groups[name]; g != nil {
		return g.Coordinator, nil
	}
	return nil, noGroup(name)
}

func noGroup(name string) error {
	return firn.Errorf(firn.ErrNotFound, "there is no group %.128q; create it, or check its name and your permissions on its streams", name)
}

// named returns the coordinators of those groups that have one.
func (c *coordinators) named(names []string) (found []*group.Coordinator) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, name := range names {
		if g := c.groups[name]; g != nil {
			found = append(found, g.Coordinator)
		}
	}
	return found
}

// all returns the coordinators of all groups, while this node leads.
func (c *coordinators) all() []*group.Coordinator {
	c.mu.Lock()
	defer c.mu.Unlock()
	var all []*group.Coordinator
	for _, g := range c.groups {
		all = append(all, g.Coordinator)
	}
	return all
}
