package service

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/server/internal/views"
)

// lead follows the leadership of a replica, and coordinates the consumer groups while this
// node leads. It lives as long as the replica's background tasks; see [lead.tasks].
type lead struct {
	service *Service
	replica *Replica
	stopped <-chan struct{} // closed when the tasks are to end
	cancel  context.CancelFunc
	keeper  *keeper
	sweeper *sweeper
	eraser  *erasure.Eraser
	views   *views.Views // nil: they are off
	running sync.WaitGroup

	mu      sync.Mutex
	term    uint64 // of the leadership that has been taken up; 0: none
	groups  map[string]*coordinated
	changed chan struct{} // closed when term changes
}

// coordinated is a group and its coordinator.
type coordinated struct {
	*group.Coordinator
	created  firn.Position
	version  uint64   // of the definition
	types    []string // under which the events are stored
	prefixes []string
}

// takeUpPause is how long a new leader waits before it tries again to learn
// what earlier leaders have acknowledged.
const takeUpPause = 50 * time.Millisecond

// follow begins and ends the work of a leader as leadership changes.
func (l *lead) follow(ctx context.Context) {
	for ctx.Err() == nil {
		term, changed, err := l.replica.Log.Leadership()
		l.mu.Lock()
		current := l.term
		l.mu.Unlock()
		var again <-chan time.Time
		if err != nil {
			l.lay(err)
		} else if term != current {
			l.lay(firn.Errorf(firn.ErrUnavailable, "leadership has changed; try again"))
			if l.replica.Log.ReadIndex(ctx) == nil {
				l.begin(term)
			}
			again = time.After(takeUpPause) // check again: ReadIndex may have answered in another term
		}
		select {
		case <-changed:
		case <-again:
		case <-ctx.Done():
		}
	}
}

// begin begins the work of a leader for a term. Everything that earlier leaders
// have acknowledged must have been applied.
func (l *lead) begin(term uint64) {
	if now, _, err := l.replica.Log.Leadership(); err != nil || now != term {
		return
	}
	l.mu.Lock()
	l.term = term
	l.turn()
	l.mu.Unlock()
	l.coordinate()
}

// lay ends the work of a leader. Consumers get err.
func (l *lead) lay(err error) {
	l.mu.Lock()
	ended := l.groups
	if l.term > 0 {
		l.term = 0
		l.turn()
	}
	l.groups = make(map[string]*coordinated)
	l.mu.Unlock()
	for _, g := range ended {
		g.Stop(err)
	}
}

// leading returns the term in which this node leads, 0 for none, and a channel
// that is closed when that changes.
func (l *lead) leading() (term uint64, changed <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.term, l.changed
}

// turn wakes those who wait for a change of leadership. mu is held.
func (l *lead) turn() {
	close(l.changed)
	l.changed = make(chan struct{})
}

func (l *lead) followDefinitions(ctx context.Context) {
	at := firn.Position(0)
	for l.replica.Engine.WaitDefined(ctx, at) == nil {
		_, at = l.replica.Engine.Definitions(command.ClassGroup)
		l.coordinate()
	}
}

// coordinate starts, updates and ends coordinators according to the definitions
// of groups.
func (l *lead) coordinate() {
	var ended []*coordinated
	l.mu.Lock()
	if l.term > 0 {
		ended = l.coordinateAll()
	}
	l.mu.Unlock()
	for _, g := range ended {
		g.Stop(firn.Errorf(firn.ErrNotFound, "the group was deleted"))
	}
}

func (l *lead) coordinateAll() (ended []*coordinated) {
	definitions, _ := l.replica.Engine.Definitions(command.ClassGroup)
	shapes := l.service.shapes(l.replica.Engine)
	defined := make(map[string]bool)
	for i := range definitions {
		d := &definitions[i]
		progress, found := l.replica.Engine.GroupProgress(d.Name)
		settings, _, err := group.Decode(d.Name, d.Body)
		if !found || err != nil || progress.Created > d.Position {
			continue // the group has changed again and will be handled again
		}
		defined[d.Name] = true
		asked, _ := shapes.asked(firn.Query{Types: settings.Types, TypePrefixes: settings.TypePrefixes})
		settings.Types, settings.TypePrefixes = asked.Types, asked.TypePrefixes
		g := l.groups[d.Name]
		if g != nil && g.created != progress.Created {
			ended = append(ended, g)
			g = nil
		}
		if g == nil {
			g = &coordinated{created: progress.Created, Coordinator: group.Start(group.Options{
				Engine: l.replica.Engine, Log: l.replica.Log, Group: settings, Created: progress.Created, Epoch: l.term,
				Now: l.service.options.Now, Logger: l.service.options.Logger, WithDeleted: l.service.groupWithDeleted(&settings),
			})}
			l.groups[d.Name] = g
		} else if g.version != d.Version || !slices.Equal(g.types, settings.Types) || !slices.Equal(g.prefixes, settings.TypePrefixes) {
			g.Update(settings)
		}
		g.version, g.types, g.prefixes = d.Version, settings.Types, settings.TypePrefixes
	}
	for name, g := range l.groups {
		if !defined[name] {
			ended = append(ended, g)
			delete(l.groups, name)
		}
	}
	return ended
}

// coordinator returns the coordinator of a group. If another node leads, the
// error says so. If this node has just become the leader, it waits until the
// leader's work has begun.
func (l *lead) coordinator(ctx context.Context, name string) (*group.Coordinator, error) {
	for {
		l.mu.Lock()
		term, changed := l.term, l.changed
		l.mu.Unlock()
		now, turned, err := l.replica.Log.Leadership()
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
		case <-l.stopped:
			return nil, firn.Errorf(firn.ErrUnavailable, "this node is stopping; ask another node")
		}
	}
	l.coordinate() // the group may have been defined just now
	l.mu.Lock()
	defer l.mu.Unlock()
	if g := l.groups[name]; g != nil {
		return g.Coordinator, nil
	}
	return nil, noGroup(name)
}

func noGroup(name string) error {
	return firn.Errorf(firn.ErrNotFound, "there is no group %.128q; create it, or check its name and your rights on its streams", name)
}

// all returns the coordinators of all groups, while this node leads.
func (l *lead) all() []*group.Coordinator {
	l.mu.Lock()
	defer l.mu.Unlock()
	var all []*group.Coordinator
	for _, g := range l.groups {
		all = append(all, g.Coordinator)
	}
	return all
}
