package replication

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/replication/internal/trust"
)

// The calls between the peer ports. A number is never reused.
const (
	callStatus    = 1  // a question; the answer is an answerReport
	callReadIndex = 2  // no body; the answer is the index, 8 bytes, big-endian
	callImage     = 3  // no body and no answer: the leader sends an image, as Raft does
	callResign    = 4  // no body; the leader removes the caller's vote and answers with a Resigned
	callLayer     = 5  // a question for events of a sealed layer, and its answer; only the machines know the format
	callPurge     = 6  // a position, 8 bytes, big-endian; the answer is a Purging
	callAudit     = 7  // an item that appends to the audit stream, for the leader; no answer
	callOffer     = 8  // the parts of an image; the answer is those that the receiver has; only the machines know the format
	callTerms     = 9  // imageTerms; no answer
	callClose     = 10 // closeProbe or closeNow; no answer
)

// report is what a node says about itself in each question and each answer. It
// is sent as JSON, once a second. Nodes of different releases must understand
// each other, so fields may be added but never change their meaning.
type report struct {
	trust.Report

	Client  string `json:"client,omitempty"`
	Version string `json:"version,omitempty"`
	Cluster uint64 `json:"cluster,omitempty"` // the current cluster version
	Replica bool   `json:"replica,omitempty"`

	HoldVersion uint64 `json:"hold_version,omitempty"` // see Self.HoldVersion

	Doors map[string]string `json:"doors,omitempty"`

	Chain uint64 `json:"chain"` // newest index at which it has its hash

	Indexed uint64 `json:"indexed,omitempty"` // see SetIndexed

	Backup     json.RawMessage `json:"backup,omitempty"`      // see Backup.Report
	LastBackup int64           `json:"last_backup,omitempty"` // see NoteBackup; µs since 1970

	Clock int64          `json:"clock"`           // µs since 1970
	Ahead *time.Duration `json:"ahead,omitempty"` // of the members' median, in ns; nil: it is not sure

	DiskFree uint64 `json:"disk_free"`
	Full     bool   `json:"full,omitempty"`   // it has too little space to take part
	Short    bool   `json:"short,omitempty"`  // see [Node.ShortOfSpace]
	Damage   string `json:"damage,omitempty"` // describes the damage to its machine's data

	Down        []string `json:"down,omitempty"`         // members that did not answer its last question
	Stalled     string   `json:"stalled,omitempty"`      // it leads, and this says why it commits nothing
	SteppedDown bool     `json:"stepped_down,omitempty"` // it has lately given up leadership for that reason

	FailingTasks []task.Status `json:"failing_tasks,omitempty"`
	Warnings     []string      `json:"warnings,omitempty"` // see Self.Warnings
	Issuers      string        `json:"issuers,omitempty"`  // see Self.Issuers
	Access       Access        `json:"access,omitzero"`
	LastScrub    time.Time     `json:"last_scrub,omitzero"` // see Self.LastScrub

	Moved  map[string]string `json:"moved,omitempty"`  // where members answer that are not where they are recorded, by id
	Copies []copying         `json:"copies,omitempty"` // being sent by this node
}

func (r *report) canLead() bool { return r.Admitted && !r.Full && r.Damage == "" }

// copying is a copy of the store that is on its way to a member: an image.
type copying struct {
	To      string `json:"to"`
	Index   uint64 `json:"index"` // of the last entry in it
	Sent    uint64 `json:"sent"`  // bytes
	Bytes   uint64 `json:"bytes"` // size of the whole copy
	GivenUp string `json:"given_up,omitempty"`
}

// question asks a node for its report. Members is for a node that was just
// added and does not know the members yet.
type question struct {
	Report  report   `json:"report"`
	Members []member `json:"members"`
	At      uint64   `json:"at"` // the index at which hashes are compared; 0: none

	Seen   trust.Sightings `json:"seen,omitzero"`    // of the node that is asked
	Recent uint64          `json:"recent,omitempty"` // another index at which hashes are compared; see recentHashes
}

type member = trust.Member

type answerReport struct {
	Report  report  `json:"report"`
	Hash    *uint64 `json:"hash,omitempty"`    // at the requested index, if known
	Refused string  `json:"refused,omitempty"` // why the asker's disk is not the one recorded here
	Knows   bool    `json:"recorded"`          // the asker's disk is permanently recorded here

	Added   bool `json:"added,omitempty"`   // this node leads, and the asker is a member without a vote
	Disowns bool `json:"disowns,omitempty"` // this node follows a leader, and the asker is not a member

	Seen      trust.Sightings `json:"seen,omitzero"`       // of the asker
	Recent    *uint64         `json:"recent,omitempty"`    // the hash at the question's Recent, if known
	Conflicts bool            `json:"conflicts,omitempty"` // with the asker
	Voters    []string        `json:"voters,omitempty"`
	Settled   bool            `json:"settled,omitempty"` // the list of Voters is committed
}

func encode(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("replication: encode %T: %v", v, err)) // the types above can always be encoded
	}
	return b
}

func decode(b []byte, into any) error {
	if err := json.Unmarshal(b, into); err != nil {
		return firn.Errorf(firn.ErrInvalid, "a status message of %d bytes cannot be read: %v", len(b), err)
	}
	return nil
}
