package wire

import "time"

// ClusterStatus answers Status with the members of the cluster and the state of
// each, as the answering node sees them.
type ClusterStatus struct {
	Leader  string // id of the leader; "": there is none
	Term    uint64
	Cluster [16]byte
	History [16]byte
	Version uint64       // the cluster version, which decides which commands can be used
	Nodes   []NodeStatus `wire:"max=1024"`
	Access  string       // who may do what: open, certificates or users; docs/reference/permissions.md

	// Warnings say what is wrong with the node that answers, and with its store.
	Warnings []string `wire:"optional,max=1024"`

	Bucket     *BucketStatus `wire:"optional"` // nil: the node has no continuous backup
	LastBackup time.Time     // when a member last sent a single backup; zero: none is known

	// Tasks has all background tasks of the node that answers, and then the failing ones of the
	// other members that are up.
	Tasks []TaskStatus `wire:"optional,max=32768"`

	CopiedAt time.Time `wire:"since=2"` // when the node that answers first started on a copied data directory; zero: never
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
	Damage   string `wire:"optional"` // which of its data is damaged and being repaired; "": none

	// A copy of the store is on its way to the node, which joins or was away for
	// long. All zero: there is none.
	Copied      uint64 `wire:"optional"` // bytes sent so far
	CopyBytes   uint64 // size of the whole copy
	CopyGivenUp string // why it was given up; "": it was not

	MovedFrom string `wire:"optional"` // the peer address that it has left; "": none, or that was dismissed

	LastScrub time.Time `wire:"optional"` // when it last completed a check of all its data; zero: none is known

	HoldVersion uint64 `wire:"since=2"` // it keeps the cluster version from rising above this; 0: it does not
}

func (*ClusterStatus) Kind() Kind { return KindStatusIs }
