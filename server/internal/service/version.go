package service

import (
	"context"

	"github.com/firndb/firn/engine/command"
)

// A node serves only at command.VersionMin or above, so the service never asks for a version up to
// that, except in this file. Below it, [Service.current] has no replica, a [Guard] refuses its callers,
// and the leader's tasks and the views wait.

// checkVersion returns an error if the replica must not serve.
func (r *Replica) checkVersion() error {
	if r.Engine.ClusterVersion() >= command.VersionMin {
		return nil
	}
	return r.Log.CheckVersion()
}

// atAnyVersion returns a guard that does not refuse its callers below command.VersionMin. It is for
// what an operator needs there: the status, backups, and the removal of a member.
func (g Guard) atAnyVersion() Guard { return Guard{s: g.s, anyVersion: true} }

// checkVersion gives a node that only lags a moment to catch up.
func (g Guard) checkVersion(ctx context.Context) error {
	r := g.s.replica.Load()
	if g.anyVersion || r == nil || r.checkVersion() == nil {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, joiningWait)
	defer cancel()
	_ = r.Log.ReadIndex(limited) // if it fails, the check says why
	return r.checkVersion()
}

// awaitVersion returns once the replica may serve.
func (r *Replica) awaitVersion(ctx context.Context) error {
	for {
		applied, _ := r.Engine.Applied()
		if r.Engine.ClusterVersion() >= command.VersionMin {
			r.beginServing()
			return nil
		}
		if err := r.Engine.WaitApplied(ctx, applied+1); err != nil {
			return err
		}
	}
}

// beginServing records firstHead, the first time. The replica must have command.VersionMin.
func (r *Replica) beginServing() {
	r.begun.Do(func() { r.firstHead, _ = r.Engine.Head() })
}

// hasRemovals reports whether the log can record that a node was removed.
func (r *Replica) hasRemovals() bool { return r.Engine.ClusterVersion() >= command.Version3 }
