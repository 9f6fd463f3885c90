package replication

import (
	"context"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Two nodes conflict if they have committed different entries at one index. Each may have the only
// copy of acknowledged events, so neither gives way: they exchange no entries or votes (trust.go).
// A node stops, with its data as it is, if the cluster continues with the other entries.

// keepDirectory is the advice for a node that stops with data that the others may lack.
const keepDirectory = `Keep this data directory: it may hold the only copy of acknowledged events. See "A node conflicts with its cluster" in the troubleshooting guide`

// stopForConflict stops this node, and returns why.
func (n *Node) stopForConflict(what string, args ...any) error {
	err := firn.Errorf(firn.ErrDamaged, "node %s has committed entries that its cluster lacks: "+what+
		". Some node ran on an older or copied disk. "+keepDirectory, append([]any{n.o.ID}, args...)...)
	n.fatal(err)
	return err
}

// checkRemoval is called before entries are removed from the log. A snapshot covers those that are
// trimmed. All others make way for a leader's.
func (n *Node) checkRemoval(first, last uint64) error {
	snapshot, _ := n.o.Log.Snapshot()
	committed := n.noteCommitted()
	if last <= snapshot.Index || first > committed || planted.Is(planted.CommittedDropped) {
		return nil
	}
	return n.stopForConflict("the leader told it to drop the entries %d to %d", first, committed)
}

// checkImage is called before an image is received, which replaces all data.
func (n *Node) checkImage(request *raft.InstallSnapshotRequest) error {
	if !n.conflicts(tip{entryID: entryID{request.LastLogIndex, request.LastLogTerm}}, termStart{}) {
		return nil
	}
	return n.stopForConflict("the leader %s sent a copy of the store at index %d, term %d", request.ID, request.LastLogIndex, request.LastLogTerm)
}

func (n *Node) conflicts(theirs tip, start termStart) bool {
	n.noteCommitted()
	conflicts := n.committed.conflicts(theirs) || slices.ContainsFunc(*n.committed.terms.Load(), start.differs)
	return conflicts && !planted.Is(planted.CommittedDropped)
}

// tellConflict repeats a question if its answer shows a conflict that only this node can see. This
// node may stop in a moment. The member would then not warn, and if the question has made it
// outdated, it would wait for this node forever.
func (n *Node) tellConflict(ctx context.Context, m member, q question, a *answerReport) {
	if a.Conflicts || !n.showsCluster(&a.Report) || !n.conflicts(a.Report.Tip, a.Report.TermStart) {
		return
	}
	q.Report.Conflicts = true
	_, _ = n.askMember(ctx, m.ID, callStatus, encode(q)) // if it is lost, the next exchange or start repeats it
}

// noteCommitted returns the highest index that this node has ever known to be committed.
func (n *Node) noteCommitted() uint64 {
	if r := n.transport.raft.Load(); r != nil {
		n.committed.note(n.o.Log.LimitToSynced(r.CommitIndex()))
	}
	return n.committed.index.Load()
}

// judgeConflicts stops this node if it conflicts with a majority, or with the only leader that it
// could follow.
func (n *Node) judgeConflicts() {
	voters := n.voters()
	isAlone := slices.Equal(voters, []string{n.o.ID}) // it has elected itself, perhaps from a disk that predates the others
	var against []string
	for _, id := range n.trust.conflicting(n.twinPeriod()) {
		s := n.trust.get(id)
		isVoter, name := slices.Contains(voters, id) && n.isKnownAt(id, s.address), id+" at "+s.address
		if s.leads && (isAlone || isVoter && !n.knowsLeader()) {
			_ = n.stopForConflict("the log of the leader %s has different entries", name)
		}
		if isVoter {
			against = append(against, name)
		}
	}
	if len(against) > len(voters)/2 {
		_ = n.stopForConflict("the logs of %s have different entries", strings.Join(against, " and "))
	}
}

// isKnownAt reports whether a member has an address, or had it before it seemed to move. A node that
// conflicts at any other address is a copy, whose word must not stop this node.
func (n *Node) isKnownAt(id, address string) bool {
	m, _ := n.member(id)
	return address == string(m.Address) || address == n.incidents.get(incident{Kind: incidentMove, Node: id}.key()).From
}

// voters returns the ids of the members that have a vote.
func (n *Node) voters() (ids []string) {
	for _, m := range n.memberList() {
		if m.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
