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
	ID       string
	Role     string // voter, learner or replica
	Up       bool
	Address  string // for clients
	Peer     string // for nodes
	HTTP     string
	Applied  uint64 // Raft index
	Lag      uint64 // Raft entries that it still has to apply to reach the leader
	Version  string // of the software
	DiskFree uint64 // bytes
	Damage   string // which of its data is damaged and being repaired; "": none

	// A copy of the store is on its way to the node, which joins or was away for
	// long. All zero: there is none.
	Copied      uint64 // bytes sent so far
	CopyBytes   uint64 // size of the whole copy
	CopyGivenUp string // why it was given up; "": it was not

	MovedFrom string // the peer address that it has left; "": none, or that was dismissed

	LastScrub time.Time // when it last completed a check of all its data; zero: none is known

	HoldVersion uint64 // it keeps the cluster version from rising above this; 0: it does not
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
