package trust

import (
	"cmp"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// A majority of empty nodes could found a cluster beside a listed member that has the data of an
// older one. So a new node does not stand for election while a listed member shows a cluster. It
// records what it was shown, or a restart of that member would be enough. The record ends when
// the member answers without a cluster.

// Shown is the cluster that a listed member has shown to a new node.
type Shown struct {
	Cluster     firn.ID `json:"cluster"`
	Address     string  `json:"address"`
	RecordsDisk bool    `json:"records_disk,omitempty"` // so this node is a member there, which starts late
	RefusesDisk bool    `json:"refuses_disk,omitempty"`
}

// IsNew reports whether this node has only its list of first members: it has never been in an
// election, and has no cluster.
func (v *View) IsNew() bool { return !v.HasCluster && v.Term <= 1 && len(v.Members) > 1 }

// MayStand reports whether this node may ask for votes.
func (v *View) MayStand() bool {
	if !v.IsNew() || planted.Is(planted.FoundsBesideData) {
		return true
	}
	for _, m := range v.others() {
		if !v.Shown[m.ID].Cluster.IsZero() || v.Peers[m.ID].IsStarting {
			return false
		}
	}
	return v.Rounds > 0 && v.NoFounding == nil
}

// CheckVote returns an error if this node must not give its vote, because the candidate would
// found a cluster beside one that this node is no member of.
func (v *View) CheckVote() error {
	if !v.IsNew() || planted.Is(planted.FoundsBesideData) {
		return nil
	}
	var refusal error
	for _, m := range v.others() {
		switch shown := v.Shown[m.ID]; {
		case shown.Cluster.IsZero():
		case shown.RecordsDisk:
			return nil
		case refusal == nil:
			refusal = firn.Errorf(firn.ErrUnavailable, "node %s starts no new cluster, because %s at %s, which its --bootstrap list names, belongs to cluster %s. %s",
				v.ID, m.ID, shown.Address, shown.Cluster, shown.advice(m.ID))
		}
	}
	return cmp.Or(refusal, v.NoFounding)
}

// MustNotFound returns an error if a majority is new, and must not found a cluster. Waiting for the
// other members cannot help then.
func (v *View) MustNotFound() error {
	if !v.IsNew() {
		return nil
	}
	empty := 1
	for _, m := range v.others() {
		if !v.Shown[m.ID].Cluster.IsZero() {
			return nil // CheckVote has the advice for that
		}
		if p := v.Peers[m.ID]; p.Up && p.Term <= 1 {
			empty++
		}
	}
	if empty <= len(v.Members)/2 {
		return nil
	}
	return v.NoFounding
}

func (s Shown) advice(member string) string {
	if s.RefusesDisk {
		return "That cluster knows this node with another disk. Start it with that directory, or replace it; if a majority has lost its data, see firn cluster recover"
	}
	return fmt.Sprintf("To add this node to it, start it with --join and the client address of %s, instead of --bootstrap. "+
		"For a new cluster, start %s with an empty directory, or empty this node's directory and correct the list", member, member)
}

// DescribeFounding says why a new node has no leader, or returns "".
func (v *View) DescribeFounding() string {
	if err := v.CheckVote(); err != nil {
		return err.Error()
	}
	for _, m := range v.others() {
		if v.IsNew() && v.Peers[m.ID].IsStarting {
			return fmt.Sprintf("node %s waits for %s, which is still starting, and may have the data of an existing cluster", v.ID, m.ID)
		}
	}
	return ""
}

// FoundsWithoutSome reports whether this node is about to found a cluster while a listed member is
// down. That one may be starting at the same moment, so it is worth asking again soon.
func (v *View) FoundsWithoutSome() bool {
	if !v.IsNew() || !v.MayStand() || !v.HasWitnesses() {
		return false
	}
	for _, m := range v.others() {
		if !v.Peers[m.ID].Up {
			return true
		}
	}
	return false
}
