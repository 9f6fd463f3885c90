package service

import (
	"context"
	"sync"
	"sync/atomic"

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

	users parseCache[*security.User]
	roles parseCache[firn.Rules]

	mu      sync.Mutex
	watches map[*watch]struct{}
}

// table returns the users that the engine's definitions define.
func (s *Service) table(e *engine.Engine) *security.Table {
	cached := s.access.table.Load()
	found, at := e.Definitions(command.ClassUser)
	if cached != nil && cached.At == at {
		return cached
	}
	defined, rolesAt := e.Definitions(command.ClassRole)
	if rolesAt != at { // users and roles must be of the same position
		return s.table(e)
	}
	roles := s.access.roles.parse(defined, func(d *engine.Definition) (firn.Rules, bool) {
		rules, err := firn.ParseRules(d.Body)
		if err != nil {
			s.options.Logger.Error("the users of a role may do nothing on this node", "role", d.Name, "error", err)
		}
		return rules, err == nil
	})
	users := s.access.users.parse(found, func(d *engine.Definition) (*security.User, bool) {
		u, err := security.ParseUser(d.Name, d.Body)
		if err != nil {
			s.options.Logger.Error("a user may do nothing on this node", "user", d.Name, "error", err)
		}
		return u, true
	})
	made := security.NewTable(at, users, roles, s.options.Access)
	if !s.access.table.CompareAndSwap(cached, made) { // by a table that may be newer
		return s.table(e)
	}
	return made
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
// end date takes away their callers' rights. It also makes the engine
// flush changed users, so that a restarted node does not use older ones until
// it has caught up with the log.
func (b *background) usersTask() task.Task {
	f := &usersFollower{service: b.service, engine: b.replica.Engine, flushed: newestUser(b.replica.Engine)}
	return task.Task{Name: "users", Step: f.step, Warning: "changed users were not flushed"}
}

type usersFollower struct {
	service  *Service
	engine   *engine.Engine
	previous *security.Table
	flushed  usersAt
}

func (f *usersFollower) step(context.Context) (task.Next, error) {
	t, now := f.service.table(f.engine), f.service.options.Now()
	f.service.recheck(t, now)
	err := f.flush()
	if f.previous != nil && f.previous.Access != t.Access {
		f.service.options.Logger.Info("access: "+t.Access.Words(), "position", t.At)
	}
	f.previous = t
	next := tasks.OnDefinition(f.engine, t.At)
	if end := t.NextEnd(now); !end.IsZero() {
		next = next.OrAfter(end.Sub(now))
	}
	return next, err
}

func (f *usersFollower) flush() error {
	newest := newestUser(f.engine)
	if newest == f.flushed {
		return nil
	}
	if _, _, err := f.engine.Flush(); err != nil {
		return err
	}
	f.flushed = newest
	return nil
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
