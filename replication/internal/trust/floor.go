package trust

import (
	"fmt"
	"slices"
	"strings"
)

// Floor limits an outdated node, which runs on an older copy of its directory (lineage.go). It may
// have voted in terms, and acknowledged entries, that it does not remember. It recovers in three steps:
//
//  1. Its floor is not known, and it takes no part in Raft.
//  2. It learns a floor: a term and an end of the log that are at least those that it has forgotten.
//     A confirmed leader has them, and so have all other voters together. Then it takes entries, but
//     votes only in later terms, and for logs that reach the floor.
//  3. Once its own log reaches the floor, it is an ordinary member.
//
// docs/internals/decisions/replication-known-disks.md explains why that is safe.
type Floor struct {
	IsKnown bool
	Term    uint64
	Last    EntryID
}

// AllowsLeader reports whether a leader's entries or image may pass.
func (f Floor) AllowsLeader(term uint64) bool { return f.IsKnown && term >= f.Term }

// AllowsPreVote reports whether a candidate may ask if it would get the vote. Its term does not
// matter, because the answer tells it a later one.
func (f Floor) AllowsPreVote(last EntryID) bool { return f.IsKnown && !last.isBefore(f.Last) }

// AllowsVote reports whether a candidate may ask for the vote.
func (f Floor) AllowsVote(term uint64, last EntryID) bool {
	return term > f.Term && f.AllowsPreVote(last)
}

// IsReachedBy reports whether a log with this end has forgotten nothing that matters.
func (f Floor) IsReachedBy(last EntryID) bool {
	return f.IsKnown && last.Term >= f.Term && !last.isBefore(f.Last)
}

// Replaces reports whether to use this floor instead of another. Each floor is safe. A lower one
// helps if the node that had the higher one is lost.
func (f Floor) Replaces(old Floor) bool {
	return f.IsKnown && (!old.IsKnown || f.Last.isBefore(old.Last) || f.Term < old.Term)
}

// LeadersFloor returns the floor from a leader that a majority has confirmed at an index.
func LeadersFloor(r *Report, confirmed uint64) Floor {
	return Floor{IsKnown: true, Term: r.Term, Last: EntryID{max(confirmed, r.Last.Index), r.Term}}
}

// MayLead returns the members that can be asked to prove that they lead.
func (v *View) MayLead() (members []Member) {
	return slices.DeleteFunc(v.others(), func(m Member) bool {
		p := v.Peers[m.ID]
		return !p.Up || !p.Leads
	})
}

// VotersFloor returns the floor from all other voters. It is not known while one is unheard.
func (v *View) VotersFloor() Floor {
	if len(v.unheardVoters()) > 0 {
		return Floor{}
	}
	f := Floor{IsKnown: true}
	for _, m := range v.others() {
		if p := v.Peers[m.ID]; p.Up && slices.Contains(p.Voters, m.ID) {
			f.Term = max(f.Term, p.Term)
			if f.Last.isBefore(p.Last) {
				f.Last = p.Last
			}
		}
	}
	return f
}

// unheardVoters returns the other voters that do not answer. They include those
// that were added after this directory was copied, but not those that were removed. A voter that
// conflicts keeps its entries to itself, so there is nothing to wait for.
func (v *View) unheardVoters() (ids []string) {
	var heard []Peer
	var settled uint64 // lists from before this index are superseded
	for _, m := range v.others() {
		if p := v.Peers[m.ID]; p.Up {
			heard = append(heard, p)
			if p.Settled {
				settled = max(settled, p.Tip.Index)
			}
		}
	}
	var voters []string
	if v.LastIndex >= settled {
		voters = Voters(v.Listed)
	}
	for _, p := range heard {
		if p.Last.Index >= settled {
			voters = append(voters, p.Voters...)
		}
	}
	slices.Sort(voters)
	for _, id := range slices.Compact(voters) {
		if id != v.ID && !v.Peers[id].Up && !v.Met[id].Conflicts {
			ids = append(ids, id)
		}
	}
	return ids
}

// DescribeOutdated adds to the reason why a node is outdated what it waits for.
func (v *View) DescribeOutdated(why string, f Floor) string {
	if unheard := v.unheardVoters(); !f.IsKnown && len(unheard) > 0 {
		return fmt.Sprintf("%s. It does not vote, because it may have forgotten events that only %s has. Start that node; if it is lost for good and there is no leader, see firn cluster recover",
			why, strings.Join(unheard, " or "))
	}
	return why + ". It does not vote until it has caught up"
}
