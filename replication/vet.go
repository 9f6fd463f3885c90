package replication

import (
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/internal/trust"
	"github.com/firndb/firn/replication/peer"
)

// vetter decides nothing itself. It keeps the records about this directory and the other members'
// disks, shows them to package trust, and acts on its decisions. That package has the invariants.
//
// Each report from another node, in a question or an answer, passes [vetter.meet]. Each request of
// Raft passes [vetter.maySend] or [vetter.mayReceive]. [vetter.afterRound] follows each round of questions.
type vetter struct {
	// Set by Open, then only read.
	n       *Node
	process firn.ID // tells this node from its twin

	// Stored in the Raft log. Each is safe for concurrent use.
	identity  identity
	committed committed
	admission admission
	lineage   lineage
	sightings memberFacts[trust.Sightings]
	incidents memberFacts[trust.Incident]
	shown     memberFacts[trust.Shown]

	outdated   outdated
	imageTerms atomic.Pointer[imageTerms] // the last that a leader has sent

	foundingLogged string // used only by afterRound

	mu           sync.RWMutex
	met          map[string]trust.Standing
	twinRefusals trust.TwinRefusals
}

// view returns what this node knows now. It is too slow for each entry.
func (v *vetter) view() *trust.View {
	n := v.n
	_, leader := n.raft.LeaderWithID()
	view := &trust.View{
		ID: n.o.ID, Address: n.o.Port.Addr(), Identity: *v.identity.known.Load(),
		HasCluster: !v.identity.claimed().Cluster.IsZero(), Term: n.raft.CurrentTerm(),
		Members: membersOf(n.members()), Listed: n.memberList(), Leader: string(leader),
		LastIndex: n.raft.LastIndex(), Committed: v.noteCommitted(),
		Disks: v.admission.records(), Incidents: v.incidents.all(), Shown: v.shown.all(), NoFounding: n.o.NoFounding,
		Rounds: n.exchange.rounds.Load(), Peers: n.exchange.answers(),
		Now: time.Now(), AnswerWithin: n.exchangeTimeout(), Recent: v.recent(),
	}
	v.mu.RLock()
	defer v.mu.RUnlock()
	view.Met = maps.Clone(v.met)
	return view
}

func (v *vetter) recent() time.Duration { return movedRounds * v.n.exchangeTimeout() }

func (v *vetter) standing(id string) trust.Standing {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.met[id]
}

func (v *vetter) setStanding(id string, s trust.Standing) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.met[id] = s.After(v.met[id])
}

// expire forgets the nodes that are no members and have been silent for a time.
func (v *vetter) expire(isGone func(id string) bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	maps.DeleteFunc(v.met, func(id string, s trust.Standing) bool {
		return time.Since(s.Heard) > v.recent() && isGone(id)
	})
}

// stopFor stops this node if a decision says so, and returns that error.
func (v *vetter) stopFor(err error) error {
	if err != nil {
		v.n.fatal(err)
	}
	return err
}

// errConflict is wrapped by the errors of [vetter.meet] for a conflict.
var errConflict = firn.Errorf(firn.ErrForbidden, "their committed entries differ")

// meet acts on another node's report, from a question or an answer. It returns why that node takes
// no part. answer is nil for a question.
func (v *vetter) meet(whole *report, seen trust.Sightings, answer *answerReport) error {
	r, view := &whole.Report, v.view()
	s := trust.StandingOf(r, view.Now)
	level, err := trust.None, checkRelease(whole, &v.n.o)
	if err == nil {
		level, err = view.Level(r)
	}
	isTold := r.Conflicts || answer != nil && answer.Conflicts
	if err == nil && (isTold || v.conflicts(r)) {
		s.Conflicts, err = true, fmt.Errorf("node %s conflicts with node %s: %w", r.ID, view.ID, errConflict)
	}
	if err != nil {
		if answer == nil && view.IsStray(r) {
			return err
		}
		v.setStanding(r.ID, s)
		if s.Conflicts {
			v.noteConflict(r)
		}
		return err
	}
	v.n.mustKnow(whole)
	v.checkOwnAge(r, seen)
	if view.IsMember(r.ID) && r.Checked {
		v.noteSighting(r)
	}
	if twin, found := view.Returned(r); found {
		v.raise(twin)
	}
	if r.Leads && view.Leader == r.ID {
		v.committed.adoptTerm(r.TermStart)
	}
	if level == trust.Full {
		v.mergeIncidents(r.Incidents)
		if r.Leads && !view.IsMember(r.ID) && v.outdated.is() {
			v.outdated.newLeader.Store(r)
		}
	}
	if s.Level = level; v.view().IsLate(r) { // the steps above may have waited for the disk
		s.Level = trust.Full
	}
	v.setStanding(r.ID, s)
	return nil
}

// isDisowned reports whether an error of a question says that this node was removed.
func (v *vetter) isDisowned(err error) bool {
	if refused, ok := errors.AsType[*peer.RefusedError](err); ok && v.view().IsStranger(refused.Identity.Cluster, refused.Identity.History) {
		return false
	}
	return peer.IsNotMember(err)
}

// afterRound acts on the answers of all members.
func (v *vetter) afterRound() {
	v.recordRecoveries()
	_ = v.stopFor(v.view().CheckConflicts())
	v.catchUpOutdated()
	v.seekAdmission()
	if !v.identity.isKnown() {
		v.watchFounding()
	}
}

var errNotMet = firn.Errorf(firn.ErrUnavailable, "the two nodes have not exchanged their status yet, or refuse each other; see firn status")

// maySend returns an error if a request of Raft must not go to a member.
func (v *vetter) maySend(to raft.ServerID, request any) error {
	if v.standing(string(to)).Level == trust.None && !v.n.o.rules.anyPeer {
		return errNotMet
	}
	if err := v.checkElection(request, true); err != nil {
		return err
	}
	return v.outdated.check(request)
}

// mayReceive returns an error if another node's request must not reach Raft.
func (v *vetter) mayReceive(request any) error {
	header := request.(raft.WithRPCHeader).GetRPCHeader()
	if !v.standing(string(header.ID)).MayRequest(string(header.Addr)) && !v.n.o.rules.anyPeer {
		return errNotMet
	}
	if err := v.outdated.check(request); err != nil {
		return err
	}
	if err := v.checkElection(request, false); err != nil {
		return err
	}
	if image, ok := request.(*raft.InstallSnapshotRequest); ok {
		return v.checkImage(image)
	}
	return nil
}
