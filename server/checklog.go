package server

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
)

// checkLog reads a replica's Raft log at the given pace, and returns damage as an
// [firn.ErrDamaged]. What happens then depends on who has the entries:
//
//   - With other voters, the log ends, and the node gets a new one; see renew.go.
//   - The only voter has all entries in its store, but could not start again. So the
//     log continues in new files, and the old ones are removed.
func (n *Node) checkLog(r *replica, pace func(bytes int) error) error {
	if !isOnlyVoter(r.raft.Status().Nodes, n.config.ID) {
		err := r.log.Scrub(pace)
		if errors.Is(err, firn.ErrDamaged) {
			n.logDamaged(r, err)
		}
		return err
	}
	damage, err := r.log.Check(pace)
	if damage == "" {
		return err
	}
	if err := n.replaceLogFiles(r, pace); err != nil {
		err = firn.Errorf(firn.ErrDamaged, "the Raft log is corrupt: %s; its files could not be replaced: %v. This node will not start again: take a backup while it runs, and restore that", damage, err)
		n.logDamaged(r, err)
		return err
	}
	err = firn.Errorf(firn.ErrDamaged, "the Raft log was corrupt: %s; the store has all of its entries, and the log's files were replaced", damage)
	n.log.Error("corruption found and repaired", "repair", "raft-log", "error", err)
	return err
}

func isOnlyVoter(nodes []replication.NodeStatus, id string) bool {
	return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(m replication.NodeStatus) bool {
		return (m.Role == replication.RoleVoter) != (m.ID == id)
	})
}

// logDamaged records damage to a replica's Raft log. It is forgotten with the
// replica, or when everything was found intact.
func (n *Node) logDamaged(r *replica, err error) {
	n.log.Error("corruption found", "repair", "raft-log", "error", err)
	r.raft.Damaged(err)
	n.metrics.Damaged(true)
	n.mu.Lock()
	defer n.mu.Unlock()
	r.damage = cmp.Or(r.damage, err)
}

// replaceLogMax is how long the log's old files may take to be removed.
const replaceLogMax = 30 * time.Second

// replaceLogFiles returns once all files that the Raft log has now are removed. It
// calls pace to show that the work continues.
func (n *Node) replaceLogFiles(r *replica, pace func(bytes int) error) error {
	ctx, cancel := context.WithTimeout(n.ctx, replaceLogMax)
	defer cancel()
	purged := make(chan error, 1)
	go func() { purged <- r.raft.PurgeLog(ctx) }()
	for {
		if err := errors.Join(r.raft.Advance(ctx), pace(0)); err != nil {
			return err
		}
		select {
		case err := <-purged:
			return err
		case <-time.After(purgePause):
		}
	}
}
