package service

import (
	"context"

	"github.com/firndb/firn/engine/command"
)

// A node serves data only at command.VersionMin or above, so the service never asks for a version up to
// that. Below it, [Service.current] has no replica, and the leader's tasks and the views wait. The status
// and backups need no version.

// checkVersion returns an error if the replica must not serve.
func (r *Replica) checkVersion() error {
	if r.Engine.ClusterVersion() >= command.VersionMin {
		return nil
	}
	return r.Log.CheckVersion()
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
