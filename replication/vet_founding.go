package replication

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/internal/trust"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/raftlog"
)

var nameShown = []byte("FirnShownClusters")

var errNoFounding = firn.Errorf(firn.ErrUnavailable, "this node is new, and a listed member may have a cluster already; see firn status")

// noteShown records for a new node what a listed member has answered, or why it has not.
func (v *vetter) noteShown(m member, a *answerReport, err error) {
	shown := trust.Shown{Cluster: a.Report.ClusterID, Address: a.Report.Peer, RecordsDisk: a.Knows, RefusesDisk: a.Refused != ""}
	if refused, ok := errors.AsType[*peer.RefusedError](err); ok && !refused.Identity.Cluster.IsZero() {
		shown = trust.Shown{Cluster: refused.Identity.Cluster, Address: refused.Address}
	} else if err != nil {
		return
	}
	if v.identity.isKnown() || !v.view().IsNew() {
		return
	}
	v.shown.update(func(all map[string]trust.Shown) {
		if all[m.ID] = shown; shown.Cluster.IsZero() {
			delete(all, m.ID)
		}
	})
}

// checkElection returns an error if a new node must not ask for a vote, or give its own.
func (v *vetter) checkElection(request any, isOwn bool) error {
	switch request.(type) {
	case *raft.RequestPreVoteRequest, *raft.RequestVoteRequest:
	default:
		return nil
	}
	switch {
	case v.identity.isKnown() || v.n.o.rules.anyPeer:
		return nil
	case isOwn && !v.view().MayStand():
		return errNoFounding
	}
	return v.view().CheckVote()
}

// watchFounding follows each round of questions while this node has no cluster.
func (v *vetter) watchFounding() {
	view, refusal := v.view(), ""
	if err := view.MustNotFound(); err != nil {
		v.n.fatal(err)
		return
	}
	if view.FoundsWithoutSome() {
		time.AfterFunc(v.n.o.Timing.Heartbeat/3, v.n.exchange.now)
	}
	if err := view.CheckVote(); err != nil {
		refusal = err.Error()
	}
	if refusal != v.foundingLogged && refusal != "" {
		v.n.log.Error(refusal)
	}
	v.foundingLogged = refusal
}

// ForgetFirstMembers makes the log of a stopped node empty again, if it has only a list of first
// members and has never been in an election. The node can then join a cluster.
func ForgetFirstMembers(log *raftlog.Log) (wasUnused bool, _ error) {
	last, err := lastEntry(log)
	if err != nil || last.Index != 1 {
		return false, err
	}
	if term, err := log.GetUint64(nameTerm); err != nil || term > 1 {
		return false, err
	}
	log.SetLater(nameShown, encode(map[string]trust.Shown{}))
	if err := log.WriteLater(); err != nil {
		return false, err
	}
	if err := log.SetUint64(nameAdmitted, 0); err != nil {
		return false, err
	}
	return true, log.DeleteRange(1, 1)
}
