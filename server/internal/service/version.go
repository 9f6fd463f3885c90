package service

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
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

// upgradeWait is how long a call waits for a cluster version that the leader is about to propose.
const upgradeWait = 3 * time.Second

// requireVersion returns an error unless the cluster has a version, or reaches it soon.
// feature names what needs it.
func (s *Service) requireVersion(ctx context.Context, version uint64, feature string) error {
	if s.hasVersion(version) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, upgradeWait)
	defer cancel()
	// The refusal is final, so it must not come from a node that only lags.
	if _, _, err := s.Head(ctx, firn.Consistency{}); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "this node has not caught up, and cannot tell whether the cluster supports %s: %v", feature, err)
	}
	for !s.hasVersion(version) {
		if sleep.For(ctx, upgradeWait/100) != nil {
			return firn.Errorf(firn.ErrUnsupported, "%s needs cluster version %d; upgrade and start every node first (firn status)", feature, version)
		}
	}
	return nil
}

func (s *Service) hasVersion(version uint64) bool {
	r, err := s.current()
	return err == nil && r.Engine.ClusterVersion() >= version
}

// hasRemovals reports whether the log can record that a node was removed.
func (r *Replica) hasRemovals() bool { return r.Engine.ClusterVersion() >= command.Version3 }
