package trust

import (
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Disks are the records that prevent a member from returning with an empty disk. Such a member has
// forgotten its votes, so it could vote twice in a term. It has also lost entries that it
// acknowledged, and a majority may rely on them.
//
// Every directory gets an id when it is first used. Each member permanently records the first id
// that it gets from another. A new directory takes no part in Raft until enough voters have recorded
// its id, and no member refuses it because it has recorded another. When a member is removed, its
// record is deleted, so that its name can join again. Its old disk is then refused in the place of
// the new one, although it was admitted once.
type Disks struct {
	Own      firn.ID
	Recorded map[string]firn.ID
	Retired  map[string]Retired
}

// Retired are the earlier disks of one name, the newest first.
type Retired [4]firn.ID

// With returns the list after another disk was retired.
func (r Retired) With(disk firn.ID) Retired {
	if !disk.IsZero() && r[0] != disk {
		copy(r[1:], r[:])
		r[0] = disk
	}
	return r
}

// Refusal says why a member's disk must not be recorded, or returns "". It may be if there is no
// record yet, if the member has no vote and so can do no harm, or if a majority has admitted it.
func (d Disks) Refusal(id string, disk firn.ID, admitted, votes bool) string {
	known := d.Recorded[id]
	isAnother := known != disk && !known.IsZero()
	if !isAnother || !votes || planted.Is(planted.EmptyDiskVotes) { // it returns without its data
		return ""
	}
	if d.isRetired(id, disk) {
		return "its disk " + disk.String() + " was replaced by " + known.String()
	}
	if admitted {
		return ""
	}
	return "it is a member whose disk has changed (was " + known.String() + ", now " + disk.String() + ")"
}

func (d Disks) isRetired(id string, disk firn.ID) bool {
	retired := d.Retired[id]
	return !disk.IsZero() && slices.Contains(retired[:], disk)
}

// HasWitnesses reports whether a majority of the voters has recorded this disk, and none refuses it.
//
// Two majorities may have only this node in common, and it does not remember an earlier disk. So
// once there has been an election, the other witnesses must be half of the voters or more. Then one
// of them has also recorded the earlier disk.
func (v *View) HasWitnesses() bool {
	voters, self, others, voted := Voters(v.Listed), 0, 0, false
	for _, id := range voters {
		p := v.Peers[id]
		voted = voted || p.Term > 1
		switch {
		case id == v.ID:
			self = 1
		case p.Up && p.RefusesDisk:
			return false
		case p.Up && p.RecordsDisk:
			others++
		}
	}
	if voted && 2*others < len(voters) && !planted.Is(planted.EmptyDiskVotes) {
		return false
	}
	return self+others > len(voters)/2
}

// Refusal is a member's answer that it has recorded another disk for this node.
type Refusal struct {
	By, Why string    // Why is "" if the member does not refuse
	Since   time.Time // zero: its previous answer was no refusal that counts
	Excused bool      // this node is admitted, or the leader says that it has no vote
}

// Heed returns since when a refusal counts, or zero, and an error if this node must stop. A lagging
// member also refuses a node that was removed and has joined again under the same name. So a
// refusal stops a node only if it is not excused, and continues for longer than patience.
func Heed(self string, r Refusal, now time.Time, patience time.Duration) (time.Time, error) {
	switch {
	case r.Why == "" || r.Excused:
		return time.Time{}, nil
	case r.Since.IsZero():
		return now, nil
	case now.Sub(r.Since) <= patience:
		return r.Since, nil
	}
	return r.Since, firn.Errorf(firn.ErrInvalid, "node %s refuses node %s: %s; a member that comes back without its data could vote twice. "+
		"If its directory still exists, start it with that. Otherwise remove %s from the cluster (firn cluster remove %s), then start it with --join and a new directory. "+
		"If a majority has lost its data, keep the others' directories, and see firn cluster recover", r.By, self, r.Why, self, self)
}
