package wire

import (
	"time"

	"github.com/firndb/firn"
)

// ClusterStatus answers Status with the members of the cluster and the state of
// each, as the answering node sees them.
//
//	[leader str, term uint, cluster id, history id, cluster version uint, nodes array of node, access str,
//	 warnings array of str, bucket, last backup time, tasks array of task, copied at time]
//	node = [id str, role str, up bool, address str, peer str, http str, applied uint, lag uint, version str,
//	        disk free uint, damage str, copied uint, copy bytes uint, copy given up str, moved from str,
//	        last scrub time, hold version uint]
type ClusterStatus struct {
	Leader  string // id of the leader; "": there is none
	Term    uint64
	Cluster [16]byte
	History [16]byte
	Version uint64 // the cluster version, which decides which commands can be used
	Nodes   []NodeStatus
	Access  string // who may do what: open, certificates or users; docs/reference/permissions.md

	// Warnings say what is wrong with the node that answers, and with its store.
	Warnings []string

	Bucket     *BucketStatus // nil: the node has no continuous backup
	LastBackup time.Time     // when a member last sent a single backup; zero: none is known

	// Tasks has all background tasks of the node that answers, and then the failing ones of the
	// other members that are up.
	Tasks []TaskStatus

	CopiedAt time.Time // when the node that answers first started on a copied data directory; zero: never
}

// NodeStatus describes one node.
type NodeStatus struct {
	ID       string `json:"id"`
	Role     string `json:"role"` // `voter`, `learner` or `replica`
	Up       bool   `json:"up"`
	Address  string `json:"address"` // For clients
	Peer     string `json:"peer"`    // For nodes
	HTTP     string `json:"http"`
	Applied  uint64 `json:"applied"`         // Index in the Raft log
	Lag      uint64 `json:"lag"`             // The lag in Raft log entries
	Version  string `json:"version"`         // The software version
	DiskFree uint64 `json:"disk_free"`       // In bytes
	Damage   string `json:"damage,omitzero"` // Which of its data is corrupt and being repaired

	// A copy of the store is on its way to the node, which joins or was away for
	// long. All zero: there is none.
	Copied      uint64 `json:"-"` // bytes sent so far
	CopyBytes   uint64 `json:"-"` // size of the whole copy
	CopyGivenUp string `json:"-"` // why it was given up; "": it was not

	MovedFrom string `json:"moved_from,omitzero"` // The peer address that the node has left, until an operator dismisses the move

	LastScrub time.Time `json:"last_scrub,omitzero"` // When the node last completed a scrub

	HoldVersion uint64 `json:"hold_version,omitzero"` // The node keeps the cluster version from rising above this
}

func (*ClusterStatus) Kind() Kind { return KindStatusIs }

func (m *ClusterStatus) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ClusterStatus) fields(c *codec) {
	later := c.beginWith(7, m.optional())
	c.string(&m.Leader)
	c.uint(&m.Term)
	c.id((*firn.ID)(&m.Cluster))
	c.id((*firn.ID)(&m.History))
	c.uint(&m.Version)
	list(c, &m.Nodes, 1024, c.nodeStatus)
	c.string(&m.Access)
	if later > 0 {
		c.strings(&m.Warnings, 1024)
		later--
	}
	if later >= 2 {
		orNil(c, &m.Bucket, c.bucketStatus)
		c.time(&m.LastBackup)
		later -= 2
		if later > 0 {
			list(c, &m.Tasks, 1<<15, c.taskStatus)
			later--
		}
		if later > 0 {
			c.time(&m.CopiedAt)
			later--
		}
	}
	c.end(later)
}

// optional returns how many of the optional fields are written.
func (m *ClusterStatus) optional() int {
	if !m.CopiedAt.IsZero() {
		return 5
	}
	if len(m.Tasks) > 0 {
		return 4
	}
	if m.Bucket != nil || !m.LastBackup.IsZero() {
		return 3
	}
	return oneIf(len(m.Warnings) > 0)
}

func (c *codec) nodeStatus(n *NodeStatus) {
	later := c.beginWith(10, n.optional())
	c.string(&n.ID)
	c.string(&n.Role)
	c.bool(&n.Up)
	c.string(&n.Address)
	c.string(&n.Peer)
	c.string(&n.HTTP)
	c.uint(&n.Applied)
	c.uint(&n.Lag)
	c.string(&n.Version)
	c.uint(&n.DiskFree)
	if later > 0 {
		c.string(&n.Damage)
		later--
	}
	if later >= 3 {
		c.uint(&n.Copied)
		c.uint(&n.CopyBytes)
		c.string(&n.CopyGivenUp)
		later -= 3
		if later > 0 {
			c.string(&n.MovedFrom)
			later--
		}
		if later > 0 {
			c.time(&n.LastScrub)
			later--
		}
		if later > 0 {
			c.uint(&n.HoldVersion)
			later--
		}
	}
	c.end(later)
}

// optional returns how many of the optional fields are written.
func (n *NodeStatus) optional() int {
	switch {
	case n.HoldVersion > 0:
		return 7
	case !n.LastScrub.IsZero():
		return 6
	case n.MovedFrom != "":
		return 5
	case n.CopyBytes > 0 || n.CopyGivenUp != "":
		return 4
	case n.Damage != "":
		return 1
	}
	return 0
}
