package service

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/security"
)

// Callers has the users, and the long-running calls that must end when the rights of their callers change.
type Callers struct {
	rules security.Rules
	log   *slog.Logger
	now   func() time.Time // the clock of tokens

	replica  atomic.Pointer[Replica]        // nil: there is none
	joining  atomic.Pointer[Joining]        // of the latest replica
	latest   atomic.Pointer[security.Table] // for the latest definitions
	rechecks atomic.Uint64                  // grows when definitions change, and when a user or token expires
	source   tableSource

	recording  sync.Mutex  // held while the record of whether the next start must wait changes
	awaitsUser atomic.Bool // see AwaitFirstUser

	mu      sync.Mutex
	running map[*watch]struct{}
}

// Asked returns how callers are authenticated, as far as this node knows.
func (c *Callers) Asked() (security.Access, error) {
	t, err := c.currentTable()
	if err != nil {
		return "", err
	}
	return t.Access, nil
}

// currentTable returns the users as this node knows them. While it has no
// replica, these are the last known ones.
func (c *Callers) currentTable() (*security.Table, error) {
	if r := c.replica.Load(); r != nil {
		return c.table(r.Engine), nil
	}
	if cached := c.latest.Load(); cached != nil {
		return cached, nil
	}
	return nil, errNoReplica()
}

// usersTask ends long-running calls when a change of definitions or an
// end date takes away their callers' rights. It also makes the engine flush changed
// users: a node that starts with a revocation only in its log refuses callers until it has
// caught up; see [Joining].
func (b *background) usersTask() task.Task {
	f := &usersFollower{callers: b.service.Callers, engine: b.replica.Engine}
	// Replica task: Terminates requests that have lost their permissions, and flushes user changes to the store, at most
	// once a second.
	// If it fails: After a crash, the node may refuse callers until it has caught up.
	return task.Task{Name: "users", Step: f.step, Warning: "user changes were not flushed to disk"}
}

type usersFollower struct {
	callers  *Callers
	engine   *engine.Engine
	previous *security.Table
	flushed  uint64    // index of an entry
	flushAt  time.Time // not before
}

// usersFlushPause lets a series of changes share a flush, which writes megabytes while appends arrive.
const usersFlushPause = time.Second

func (f *usersFollower) step(context.Context) (task.Next, error) {
	t, now := f.callers.table(f.engine), f.callers.now()
	f.callers.recheck(t, now)
	index := f.engine.AccessIndex()
	wait, err := f.flush(index)
	if f.previous != nil && f.previous.Access != t.Access {
		f.callers.log.Info("access: "+t.Access.Words(), "position", t.At)
	}
	f.previous = t
	if end := t.NextEnd(now); !end.IsZero() {
		wait = min(cmp.Or(wait, end.Sub(now)), end.Sub(now))
	}
	next := task.When(func(ctx context.Context) error { return f.engine.WaitAccess(ctx, t.At, index) })
	if wait > 0 {
		next = next.OrAfter(wait)
	}
	return next, err
}

// flush makes the entries up to an index durable, or returns when to try again. A refused change needs
// that too: a starting node cannot tell it from a revocation.
func (f *usersFollower) flush(index uint64) (wait time.Duration, _ error) {
	if index <= f.flushed {
		return 0, nil
	}
	if wait := time.Until(f.flushAt); wait > 0 {
		return wait, nil
	}
	flushed, _, err := f.engine.Flush()
	if err != nil {
		return 0, err
	}
	f.flushed, f.flushAt = flushed, time.Now().Add(usersFlushPause)
	if flushed < index { // it was still being applied
		return usersFlushPause, nil
	}
	return 0, nil
}
