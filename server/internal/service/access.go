package service

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/tasks"
)

// access has the users, and the long-running calls that must end when the
// rights of their callers change.
type access struct {
	table    atomic.Pointer[security.Table] // for the latest definitions
	joining  atomic.Pointer[Joining]        // of the latest replica
	rechecks atomic.Uint64                  // grows when definitions change, and when a user or token expires

	source tableSource

	mu      sync.Mutex
	watches map[*watch]struct{}
}

// Asked returns how callers are authenticated, as far as this node knows.
func (s *Service) Asked() (security.Access, error) {
	t, err := s.currentTable()
	if err != nil {
		return "", err
	}
	return t.Access, nil
}

// currentTable returns the users as this node knows them. While it has no
// replica, these are the last known ones.
func (s *Service) currentTable() (*security.Table, error) {
	r, err := s.current()
	if err == nil {
		return s.table(r.Engine), nil
	}
	if cached := s.access.table.Load(); cached != nil {
		return cached, nil
	}
	return nil, err
}

// usersTask ends long-running calls when a change of definitions or an
// end date takes away their callers' rights. It also makes the engine flush changed
// users: a node that starts with a revocation only in its log refuses callers until it has
// caught up; see [Joining].
func (b *background) usersTask() task.Task {
	f := &usersFollower{service: b.service, engine: b.replica.Engine, flushed: newestUser(b.replica.Engine)}
	return task.Task{Name: "users", Step: f.step, Warning: "changed users were not flushed"}
}

type usersFollower struct {
	service  *Service
	engine   *engine.Engine
	previous *security.Table
	flushed  usersAt
	flushAt  time.Time // not before
}

// usersFlushPause lets a series of changes share a flush, which writes megabytes while appends arrive.
const usersFlushPause = time.Second

func (f *usersFollower) step(context.Context) (task.Next, error) {
	t, now := f.service.table(f.engine), f.service.options.Now()
	f.service.recheck(t, now)
	wait, err := f.flush()
	if f.previous != nil && f.previous.Access != t.Access {
		f.service.options.Logger.Info("access: "+t.Access.Words(), "position", t.At)
	}
	f.previous = t
	if end := t.NextEnd(now); !end.IsZero() {
		wait = min(cmp.Or(wait, end.Sub(now)), end.Sub(now))
	}
	next := tasks.OnDefinition(f.engine, t.At)
	if wait > 0 {
		next = next.OrAfter(wait)
	}
	return next, err
}

// flush returns how long changed users have to wait for their flush, or 0.
func (f *usersFollower) flush() (wait time.Duration, _ error) {
	if wait := time.Until(f.flushAt); wait > 0 {
		return wait, nil
	}
	newest := newestUser(f.engine)
	if newest == f.flushed {
		return 0, nil
	}
	if _, _, err := f.engine.Flush(); err != nil {
		return 0, err
	}
	f.flushed, f.flushAt = newest, time.Now().Add(usersFlushPause)
	return 0, nil
}

// usersAt identifies a state of the users and roles: their number, and the latest change
// in force.
type usersAt struct {
	count  int
	newest firn.Position
}

func newestUser(e *engine.Engine) (at usersAt) {
	for _, class := range []command.Class{command.ClassUser, command.ClassRole} {
		all, _ := e.Definitions(class)
		at.count += len(all)
		for i := range all {
			at.newest = max(at.newest, all[i].Position)
		}
	}
	return at
}
