package server

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/wire"
)

func (n *Node) bucketSettingsWarnings(r *replica) []string {
	return continuous.SettingsWarnings(r.engine, n.flaggedBucket().settings(), r.backedUp().Members())
}

// bucketSettingsTask also logs each new warning about flags for the bucket.
func (n *Node) bucketSettingsTask() task.Task {
	const every = time.Second
	var logged []string
	// Node task: Saves the node's bucket flags, and logs when they differ from the cluster's settings.
	// If it fails: The node does not continue the backup if it is started without them.
	return task.Task{Name: "bucket-settings", Warning: "the flags for the bucket could not be saved", Step: func(context.Context) (task.Next, error) {
		r, err := n.current()
		if err != nil {
			return task.Skip(every), nil
		}
		warnings := n.bucketSettingsWarnings(r)
		for _, w := range warnings {
			if !slices.Contains(logged, w) {
				n.log.Warn("the flags for the bucket differ from the cluster's settings", "reason", w)
			}
		}
		logged = warnings
		return task.After(every), n.followBucketSettings(r)
	}}
}

// DecideBucket calls progress each second, so that the caller keeps waiting; see [service.Node].
func (h host) DecideBucket(ctx context.Context, m *wire.BucketDecision, progress func(done, total uint64)) (wire.BucketEffects, error) {
	var answer wire.BucketEffects
	done := make(chan error, 1)
	go func() {
		var err error
		answer.Effects, err = h.decideBucket(ctx, m)
		done <- err
	}()
	for {
		select {
		case err := <-done:
			return answer, err
		case <-time.After(time.Second):
			progress(0, 1)
		}
	}
}

func (n *Node) decideBucket(ctx context.Context, m *wire.BucketDecision) ([]string, error) {
	r, err := n.current()
	if err != nil {
		return nil, err
	}
	if _, _, err := r.raft.Leadership(); err != nil {
		return nil, err
	}
	if m.Is == wire.KindConfirmBucket && r.backer != nil {
		return r.backer.Confirm(ctx, m.DryRun)
	}
	if m.Is == wire.KindConfirmBucket {
		return continuous.Confirm(ctx, r.engine, r.backedUp(), n.flaggedBucket().settings(), n.env.Now(), m.DryRun)
	}
	if r.backer == nil {
		return nil, firn.Errorf(firn.ErrInvalid, "there is nothing to claim, because the leader %s has no --bucket; restart it with one", n.config.ID)
	}
	return r.backer.Claim(ctx, m.DryRun)
}
