package trust

import "github.com/firndb/firn"

// Report is the part of a node's status that says what its directory holds. It is sent as JSON.
// Nodes of different releases must understand each other, so fields never change their meaning.
type Report struct {
	ID    string `json:"id"`
	Peer  string `json:"peer,omitempty"`
	Knows uint64 `json:"knows"` // highest cluster version that it supports

	Term    uint64 `json:"term"`
	Applied uint64 `json:"applied"`
	Commit  uint64 `json:"commit"`

	Disk     firn.ID `json:"disk"`               // created when the directory was first used
	Process  firn.ID `json:"process,omitzero"`   // is new at each start
	Admitted bool    `json:"admitted,omitempty"` // and it is not outdated
	Outdated string  `json:"outdated,omitempty"` // why it does not vote; see floor.go

	// Only in an exchange.
	ClusterID firn.ID    `json:"cluster_id,omitzero"` // it may not be committed yet
	History   firn.ID    `json:"history,omitzero"`
	Start     Start      `json:"start,omitzero"`
	Leads     bool       `json:"leads,omitempty"`
	Last      EntryID    `json:"last"` // the end of its log
	Tip       Tip        `json:"tip,omitzero"`
	TermStart TermStart  `json:"term_start,omitzero"` // of its newest committed term
	Incidents []Incident `json:"incidents,omitempty"`
	Conflicts bool       `json:"conflicts,omitempty"` // with the node that is asked, which cannot see that itself
	Checked   bool       `json:"checked,omitempty"`   // it has compared its directory with the receiver's sightings

	// For Firn 0.6: without this field, it takes an image whose terms it has lost.
	SendsTerms bool `json:"sends_terms,omitempty"`
}

// Member is a node that belongs to the cluster.
type Member struct {
	ID    string `json:"id"`
	Peer  string `json:"peer"`
	Voter bool   `json:"voter,omitempty"`
}

// Peer is what another member has last answered.
type Peer struct {
	Report
	Up          bool     // it has answered the last question
	IsStarting  bool     // its port is open, but its data is not
	RecordsDisk bool     // it has recorded this node's disk
	RefusesDisk bool     // it has recorded another one, and does not only lag; see [Heed]
	Voters      []string // as it knows them
	Settled     bool     // it knows that they are committed
}

// Identity is what a directory knows of its cluster. It is zero before the first commit.
type Identity struct {
	Cluster firn.ID `json:"cluster"`
	History firn.ID `json:"history"`
	Version uint64  `json:"version"` // the cluster version has reached at least this
}

func (i Identity) isKnown() bool { return !i.Cluster.IsZero() }
