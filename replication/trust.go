package replication

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/peer"
)

// Raft believes whoever has a member's id. But a node with that id may be of another cluster, or run
// on an empty, older or copied disk. So two nodes exchange Raft's requests only after they have
// exchanged their reports, in either direction, since they were started. See [Node.meet].

// trust has what the last report of each node has shown.
type trust struct {
	mu   sync.RWMutex
	byID map[string]standing
}

type standing struct {
	level   trustLevel
	address string  // its own peer address; "" for the first release
	process firn.ID // see report
	disk    firn.ID
	start   start
	term    termStart
	heard   time.Time
	arrived time.Time // when it was first heard at address, after another one

	conflicts bool // see conflict.go
	leads     bool
}

type trustLevel uint8

const (
	trustNone     trustLevel = iota
	trustFollower            // it has no cluster yet, or was removed: it may get entries and give its vote
	trustFull                // it may also ask for votes and lead
)

func (t *trust) get(id string) standing {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.byID[id]
}

func (t *trust) set(id string, s standing) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if before := t.byID[id]; before.address == s.address {
		s.arrived = before.arrived
	} else if before.address != "" {
		s.arrived = s.heard
	}
	t.byID[id] = s
}

// expire forgets the nodes that are no members and have been silent for a time.
func (t *trust) expire(age time.Duration, isGone func(id string) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.byID, func(id string, s standing) bool {
		return time.Since(s.heard) > age && isGone(id)
	})
}

// conflicting returns the nodes that were lately found to conflict with this one.
func (t *trust) conflicting(within time.Duration) (ids []string) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	for _, id := range slices.Sorted(maps.Keys(t.byID)) {
		if s := t.byID[id]; s.conflicts && time.Since(s.heard) < within {
			ids = append(ids, id)
		}
	}
	return ids
}

// errConflict is wrapped by the errors of [Node.meet] for a conflict.
var errConflict = firn.Errorf(firn.ErrForbidden, "their committed entries differ")

// meet acts on another node's report, from a question or an answer. It returns why that node takes
// no part. answer is nil for a question.
func (n *Node) meet(r *report, seen sightings, answer *answerReport) error {
	s := standing{address: r.Peer, process: r.Process, disk: r.Disk, start: r.Start, term: r.TermStart, heard: time.Now(), leads: r.Leads}
	level, err := n.trustLevel(r)
	isTold := r.Conflicts || answer != nil && answer.Conflicts
	if err == nil && (isTold || n.conflicts(r.Tip, r.TermStart)) {
		s.conflicts, err = true, fmt.Errorf("node %s conflicts with node %s: %w", r.ID, n.o.ID, errConflict)
	}
	if err != nil {
		known := n.exchange.peer(r.ID)
		if isStray := answer == nil && known.up && known.report.Peer != r.Peer; isStray {
			return err // it must not cost the real member its standing
		}
		n.trust.set(r.ID, s)
		if s.conflicts {
			n.noteConflict(r)
			n.judgeConflicts()
		}
		return err
	}
	n.mustKnow(r)
	n.checkOwnAge(r, seen)
	if answer != nil && answer.Knows { // for a question, answerStatus judges the disk
		n.recordFirstDisk(r)
	}
	n.noteSighting(r)
	n.noteReturn(r)
	if _, leader := n.raft.LeaderWithID(); r.Leads && string(leader) == r.ID {
		n.committed.adoptTerm(r.TermStart, false)
	}
	if level == trustFull {
		n.mergeIncidents(r.Incidents)
		n.noteLeader(r)
	}
	// A new cluster's leader tells this node the identity, and an earlier report may arrive later.
	if before := n.trust.get(r.ID); !n.showsCluster(r) && before.level == trustFull && before.process == r.Process {
		level = trustFull
	}
	s.level = level
	n.trust.set(r.ID, s)
	return nil
}

// trustLevel judges a node's cluster and disk. The handshake has compared the ids that both nodes
// know, but an unknown id proves nothing.
func (n *Node) trustLevel(r *report) (trustLevel, error) {
	if planted.Is(planted.IdentityForgotten) {
		return trustFull, nil
	}
	if m, ok := n.member(r.ID); ok {
		if why := n.admission.refuses(r.ID, r.Disk, n.isAdmitted(r), m.Suffrage == voter); why != "" {
			return trustNone, firn.Errorf(firn.ErrForbidden, "node %s is refused: %s", r.ID, why)
		}
	}
	_, isMember := n.member(r.ID)
	switch version := n.identity.known.Load().Version; {
	case !isMember && n.admission.isRetired(r.ID, r.Disk) && r.Tip.Index <= n.noteCommitted():
		return trustFollower, nil // it was removed, and may not know
	case !n.identity.isKnown() || n.showsCluster(r):
		return trustFull, nil
	case r.keepsIdentity():
		return trustFollower, nil
	case r.Admitted && r.Term > 1 && n.admission.disks.get(r.ID) != r.Disk:
		return trustNone, firn.Errorf(firn.ErrForbidden, "node %s shows no cluster id, and has followed a leader on a disk that this cluster has never seen. "+
			"Keep its directory, which may have another cluster's events; upgrade it to see which", r.ID)
	case version < command.VersionKnownIdentity: // after a crash, an older release needs a leader to learn its id again
		return trustFull, nil
	default:
		return trustNone, firn.Errorf(firn.ErrForbidden, "node %s runs a release from before cluster version %d, and shows no cluster id", r.ID, version)
	}
}

// keepsIdentity reports whether a node's release shows its cluster's id after a crash too.
func (r *report) keepsIdentity() bool {
	return r.Knows >= command.VersionKnownIdentity && r.Last != nil
}

// showsCluster reports whether a node is of this node's cluster and history. An older release shows
// its ids only in the handshake, and only once it has applied them.
func (n *Node) showsCluster(r *report) bool {
	if r.Last == nil {
		return r.Applied > 0
	}
	return peer.Identity{Cluster: r.ClusterID, History: r.History} == n.identity.get()
}

// isAdmitted reports whether a majority of this cluster has recorded a node's disk.
func (n *Node) isAdmitted(r *report) bool {
	return r.Admitted && (!n.identity.isKnown() || n.showsCluster(r) || planted.Is(planted.IdentityForgotten))
}

var errNotMet = firn.Errorf(firn.ErrUnavailable, "the two nodes have not exchanged their status yet, or refuse each other; see firn status")

// maySend returns an error if a request of Raft must not go to a member.
func (n *Node) maySend(to raft.ServerID, request any) error {
	if n.trust.get(string(to)).level == trustNone && !n.o.rules.anyPeer {
		return errNotMet
	}
	return n.outdated.check(request)
}

// mayReceive returns an error if another node's request must not reach Raft.
func (n *Node) mayReceive(request any) error {
	header := request.(raft.WithRPCHeader).GetRPCHeader()
	s := n.trust.get(string(header.ID))
	isTwin := s.address != "" && s.address != string(header.Addr)
	if isMet := s.level == trustFull && !isTwin; !isMet && !n.o.rules.anyPeer {
		return errNotMet
	}
	if err := n.outdated.check(request); err != nil {
		return err
	}
	image, isImage := request.(*raft.InstallSnapshotRequest)
	if !isImage {
		return nil
	}
	// Only the others can tell a conflict in entries that they have trimmed, and not each of them: the
	// sender may have started from an image itself.
	conflicting := n.trust.conflicting(n.twinPeriod())
	hasAskedAll := n.hasAskedEverywhere() && time.Since(s.heard) <= n.twinPeriod()
	if !hasAskedAll || len(conflicting) > 0 {
		return errNotMet
	}
	if err := n.checkImage(image); err != nil {
		return err
	}
	n.committed.adoptTerm(s.term, true)
	return nil
}
