package wire

import (
	"time"

	"github.com/firndb/firn"
)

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

	Holds []firn.Hold `wire:"since=2,max=32768"` // as the node that answers has last counted them
}

// NodeStatus describes one node.
type NodeStatus struct {
	ID       string `json:"id"`
	Role     string `json:"role"` // `voter`, `learner` or `replica`
	Up       bool   `json:"up"`
	Address  string `json:"address"` // For clients
	Peer     string `json:"peer"`    // For nodes
	HTTP     string `json:"http"`
	Applied  uint64 `json:"applied"`                         // Index in the Raft log
	Lag      uint64 `json:"lag"`                             // The lag in Raft log entries
	Version  string `json:"version"`                         // The software version
	DiskFree uint64 `json:"disk_free"`                       // In bytes
	Damage   string `json:"damage,omitzero" wire:"optional"` // Which of its data is corrupt and being repaired

	// A copy of the store is on its way to the node, which joins or was away for
	// long. All zero: there is none.
	Copied      uint64 `json:"-" wire:"optional"` // bytes sent so far
	CopyBytes   uint64 `json:"-"`                 // size of the whole copy
	CopyGivenUp string `json:"-"`                 // why it was given up; "": it was not

	MovedFrom string `json:"moved_from,omitzero" wire:"optional"` // The peer address that the node has left, until an operator dismisses the move

	LastScrub time.Time `json:"last_scrub,omitzero" wire:"optional"` // When the node last completed a scrub

	HoldVersion uint64 `json:"hold_version,omitzero" wire:"since=2"` // The node keeps the cluster version from rising above this
}

func (*ClusterStatus) Kind() Kind { return KindStatusIs }
