package service

import (
	"context"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/wire"
)

// Status returns the cluster's status, as this node sees it.
func (g Guard) Status(ctx context.Context) (wire.ClusterStatus, error) {
	if err := g.Authenticate(ctx); err != nil {
		return wire.ClusterStatus{}, err
	}
	status, err := g.s.options.Node.Status()
	who, unknown := g.resolve(ctx)
	if b := status.Bucket; b != nil && (unknown != nil || !who.seesBucket()) {
		b.URL, b.Endpoint = "", ""
		texts := []*string{&b.Trouble, &b.Advice, &b.Loss}
		if b.Archive != nil {
			texts = append(texts, &b.Archive.Trouble)
		}
		for _, text := range texts {
			if *text != "" {
				*text = "the details need the backup or operate permission"
			}
		}
	}
	// Errors of tasks can name any stream, file or bucket, like the faults that Verify reports, and
	// warnings about issuers name users and customers.
	who, refusal := g.resolve(ctx)
	operates := refusal == nil && who.CoversSome(firn.RightOperate, "")
	status.Warnings = append(status.Warnings, g.s.options.Node.AccessWarnings(operates)...)
	status.Warnings = append(status.Warnings, g.s.failingUniqueWarnings(operates)...)
	status.Warnings = append(status.Warnings, g.s.lenientWarnings(operates || refusal == nil && who.CoversSome(firn.RightDefine, ""))...)
	if refusal == nil && countsSchedules(who) {
		status.Warnings = append(status.Warnings, g.s.failedSchedulesWarnings()...)
	}
	if r, err := g.s.current(); err == nil {
		status.Warnings = append(status.Warnings, stoppedWarnings(r.Engine, operates)...)
	}
	if operates {
		status.Holds = g.s.Holds(ctx)
		status.Warnings = append(status.Warnings, who.table.IssuersWarnings()...)
	} else {
		for i := range status.Tasks {
			if t := &status.Tasks[i]; t.LastError != "" {
				t.LastError = "the details need the operate permission"
			}
		}
	}
	return status, err
}

// seesBucket reports whether the caller may know where the backups are.
func (who principal) seesBucket() bool {
	return who.CoversSome(firn.RightBackup, "") || who.CoversSome(firn.RightOperate, "")
}

// LeaderAddress returns the address of one of the leader's doors. It returns "" if
// this node leads, or if the address is unknown. It needs no caller.
func (g Guard) LeaderAddress(door string) string {
	r, err := g.s.options.Node.Raft()
	if err != nil {
		return ""
	}
	return r.LeaderAddress(door)
}

// PromoteNode gives a member a vote. With force it does so even if that costs the quorum.
func (g Guard) PromoteNode(ctx context.Context, id string, force bool) error {
	return g.changeMembers(ctx, forced("promote", force), id, func(r *replication.Node) error {
		return r.Promote(ctx, id, replication.VoterChange{Force: force})
	})
}

// Transfer hands leadership to a member; with "", to one that the leader chooses.
func (g Guard) Transfer(ctx context.Context, id string) error {
	return g.changeMembers(ctx, "transfer leadership to", id, func(r *replication.Node) error { return r.Transfer(ctx, id) })
}

// Dismiss clears what the status shows about a node, or overrules a recovery.
func (g Guard) Dismiss(ctx context.Context, m *wire.Dismiss) error {
	if !m.Recovery {
		return g.changeMembers(ctx, "dismiss the warnings about", m.Node, func(r *replication.Node) error { return r.Dismiss(ctx, m.Node) })
	}
	return g.changeMembers(ctx, "dismiss the recovery of", "", func(r *replication.Node) error { return r.DismissRecovery(ctx) })
}

func (g Guard) changeMembers(ctx context.Context, what, id string, change func(*replication.Node) error) error {
	who, err := g.require(ctx, firn.RightOperate, what+" a node", "")
	if err != nil {
		return err
	}
	return g.applyToMembers(who, what, id, change)
}

// applyToMembers makes a change, and logs and audits who asked for it.
func (g Guard) applyToMembers(who principal, what, id string, change func(*replication.Node) error) error {
	r, err := g.s.options.Node.Raft()
	if err != nil {
		return err
	}
	err = change(r)
	g.s.options.Logger.Info("cluster: "+what, "member", id, "actor", who.Name, "error", err)
	return g.auditAction(who, strings.TrimSpace(fmt.Sprintf("%s node %.128s", what, id)), err)
}
