package service

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/security"
)

// Joining is the state of a replica whose store may be at any point of the cluster's past: before
// the first user, or before a token was withdrawn. Callers are refused until it has caught up once.
type Joining struct {
	Founder bool         // the node was started as one of a cluster's first
	Finish  func() error // records that the next start need not wait

	caughtUp atomic.Bool
	finished bool // Finish has succeeded; only the task uses it
}

const (
	joiningWait  = 250 * time.Millisecond // of a call, for a replica that has nearly caught up
	joiningPause = 50 * time.Millisecond  // between two attempts to reach the leader
)

// IsJoining reports whether the node does not know yet who may call.
func (c *Callers) IsJoining() bool {
	j := c.joining.Load()
	return j != nil && !j.caughtUp.Load()
}

// AwaitFirstUser makes calls wait for the leader for as long as this node knows no user, because one may be
// created at any moment. record makes the next start wait too.
func (c *Callers) AwaitFirstUser(record func() error) error {
	c.recording.Lock()
	defer c.recording.Unlock()
	if c.awaitsUser.Load() {
		return nil
	}
	if err := record(); err != nil {
		return err
	}
	c.awaitsUser.Store(true)
	return nil
}

// AwaitsFirstUser reports whether the cluster may have a user, though this node knows none.
func (c *Callers) AwaitsFirstUser() bool {
	t := c.latest.Load()
	return c.awaitsUser.Load() && (t == nil || t.Access != security.Users)
}

// isFounding reports whether this node waits for the first election of its cluster, as far as it
// can tell. It has nothing of a cluster to give away.
func (s *Service) isFounding() bool {
	r := s.replica.Load()
	if r == nil || r.Joining == nil || !r.Joining.Founder {
		return false
	}
	applied, _ := r.Engine.Applied()
	return applied == 0
}

// noteCaughtUp is called when a replica may answer a linearizable read.
func (c *Callers) noteCaughtUp(r *Replica) {
	if r.Joining != nil && !r.Joining.caughtUp.Load() {
		c.table(r.Engine) // the cached one answers while there is no replica
		r.Joining.caughtUp.Store(true)
	}
}

// checkJoined returns an error if this node cannot tell yet what a caller may do.
func (s *Service) checkJoined(ctx context.Context, caller security.Caller) error {
	knowsUsers := !s.Callers.IsJoining() && !s.Callers.AwaitsFirstUser()
	if knowsUsers || s.options.Access.Decide(caller) {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, joiningWait)
	defer cancel()
	_, err := s.caughtUp(limited, firn.Consistency{})
	if err == nil {
		return nil
	}
	reason := ""
	if limited.Err() == nil {
		reason = " (" + err.Error() + ")"
	}
	return firn.Errorf(firn.ErrUnavailable, "this node has not caught up with its cluster yet%s, so it cannot authenticate callers; try again, or use another node", reason)
}

// catchUpTask waits until a joining replica has caught up, and records that for the next start.
func (b *background) catchUpTask() task.Task {
	const warning = "could not record that this node has caught up; after a restart it must catch up again before it serves requests"
	// Replica task: Records that a new node has caught up. If it fails: The node must catch up again after a restart.
	return task.Task{
		Name: "catch-up", Step: b.catchUp, Retry: sleep.Constant(time.Minute), Warning: warning,
		Close: func() { // a call may have caught up since the last step
			if err := b.finishJoining(); err != nil {
				b.service.options.Logger.Warn(warning, "error", err)
			}
		},
	}
}

func (b *background) catchUp(ctx context.Context) (task.Next, error) {
	r := b.replica
	if !r.Joining.caughtUp.Load() {
		if err := r.Log.ReadIndex(ctx); err != nil { // expected until a leader has reached this node
			return task.Skip(joiningPause), nil
		}
		b.service.Callers.noteCaughtUp(r)
	}
	return task.Done(), b.finishJoining()
}

// finishJoining records that the replica has caught up, if it has.
func (b *background) finishJoining() error {
	r := b.replica
	if r.Joining.finished || !r.Joining.caughtUp.Load() {
		return nil
	}
	b.service.options.Logger.Info("access: " + b.service.Callers.table(r.Engine).Access.Words())
	if users, _ := r.Engine.Definitions(command.ClassUser); len(users) > 0 {
		if _, _, err := r.Engine.Flush(); err != nil {
			return err
		}
	}
	callers := b.service.Callers
	callers.recording.Lock()
	defer callers.recording.Unlock()
	var err error
	if !callers.AwaitsFirstUser() { // otherwise the record is needed again
		err = r.Joining.Finish()
	}
	r.Joining.finished = err == nil
	return err
}
