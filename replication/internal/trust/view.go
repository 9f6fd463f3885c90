package trust

import "time"

// View is what one node knows at one moment. Its methods are the decisions, and do not change it.
type View struct {
	ID, Address string
	Identity    Identity
	HasCluster  bool // its log names a cluster, even if that is not committed
	Term        uint64

	Members   []Member // as its log names them
	Listed    []Member // Members, or if there are none, those that other nodes have named
	Leader    string   // "": it knows none
	LastIndex uint64   // of its log
	Committed uint64   // the highest index that it has ever known to be committed

	Disks     Disks
	Incidents Incidents
	Shown     map[string]Shown

	NoFounding error // evidence of an earlier cluster that is not from a member; nil: there is none

	Peers  map[string]Peer     // the answers of the last round of questions
	Met    map[string]Standing // what the last report of each node has shown, in either direction
	Rounds uint64              // of questions that have ended since the start

	Now          time.Time
	AnswerWithin time.Duration // how long a question waits for its answer
	Recent       time.Duration // for how long a report counts as current
}

func (v *View) member(id string) (Member, bool) {
	for _, m := range v.Members {
		if m.ID == id {
			return m, true
		}
	}
	return Member{}, false
}

// IsMember reports whether this node's log names a node.
func (v *View) IsMember(id string) bool {
	_, ok := v.member(id)
	return ok
}

func (v *View) others() (all []Member) {
	for _, m := range v.Listed {
		if m.ID != v.ID {
			all = append(all, m)
		}
	}
	return all
}

// Voters returns the ids of the members that have a vote.
func Voters(members []Member) (ids []string) {
	for _, m := range members {
		if m.Voter {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
