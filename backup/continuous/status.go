package continuous

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// Status is the state of a cluster's continuous backup. Other nodes have it from the leader, up to
// two seconds later.
type Status struct {
	URL      string        `json:"url"`
	Endpoint string        `json:"-"`
	Keep     time.Duration `json:"-"`

	// Lag is for how long this node has had entries that the bucket does not have.
	Lag time.Duration `json:"-"`

	Upload time.Time `json:"upload,omitzero"` // of the newest object
	Base   time.Time `json:"base,omitzero"`   // when the newest base was taken; zero: there is none yet
	Spans  []Span    `json:"spans,omitempty"` // the newest ten

	// Stranded says that the newest entries cannot be restored before a base is finished.
	Stranded bool `json:"stranded,omitempty"`

	Trouble string `json:"trouble,omitempty"` // why the backup does not advance, and what to do
	Advice  string `json:"advice,omitempty"`  // about settings of the bucket that harm backups
	Notice  string `json:"notice,omitempty"`  // shown if there is no advice. Nobody can change it, so it is no warning

	// Claim is that of the leader, while it has proof that the history is its cluster's own.
	Claim     firn.ID `json:"claim,omitzero"`
	Objection string  `json:"objection,omitempty"` // of a refused cluster; everybody may see it

	Checked  time.Time `json:"checked,omitzero"`   // when the last complete check of the bucket began; zero: there was none
	Intact   time.Time `json:"intact,omitzero"`    // the last such check that has found the newest state restorable
	Unopened int       `json:"unopened,omitempty"` // objects that the last check has listed, and left to later ones to open

	// Loss describes the last objects that were found missing or unreadable. It outlasts their repair.
	Loss      string    `json:"loss,omitempty"`
	LossFound time.Time `json:"loss_found,omitzero"`

	Archive ArchiveStatus `json:"archive,omitzero"`

	// ErasuresMissing is the number of erasures that the bucket should have by this time, and has not.
	ErasuresMissing int `json:"-"`
}

// ArchiveStatus is the state of the leader's work on the archive. The engine knows its sizes.
type ArchiveStatus struct {
	Trouble string `json:"trouble,omitempty"` // why layers do not move or objects are not deleted, and what to do

	Retired int       `json:"retired,omitempty"` // replaced objects that a backup or a member still needs
	Holds   []firn.ID `json:"holds,omitempty"`   // restored histories for whose sake no object is deleted
	Copying int       `json:"copying,omitempty"` // layers whose objects are still those of an earlier history

	BlocksAppends bool `json:"blocks_appends,omitempty"` // see [Options.BlocksAppends]
}

const spansShown = 10

// report is what the nodes tell each other, as JSON. Its members never change their meaning.
type report struct {
	Status
	Term     uint64 `json:"term"`               // of the leader that has made it
	Serial   uint64 `json:"serial"`             // grows within a term
	Uploaded uint64 `json:"uploaded"`           // no entry up to this index needs to be kept
	Erasures int    `json:"erasures,omitempty"` // the bucket has so many of the oldest erasures
	Leads    bool   `json:"leads,omitempty"`
	Extent   extent `json:"extent,omitzero"` // may be ahead of the one in the cluster's record

	// These two become a part of Trouble in the status. Unlike that, they do not stop the uploads.
	Fault        string `json:"fault,omitempty"`         // what the last check has found, and is not repaired
	CheckFailure string `json:"check_failure,omitempty"` // why the last check has not finished

	Requests  requests `json:"requests,omitzero"`
	Answers   answers  `json:"answers,omitzero"`   // of the node that sends the report
	Flags     Settings `json:"flags,omitzero"`     // of that node too
	InUse     Settings `json:"in_use,omitzero"`    // by that node
	IsShutOut bool     `json:"shut_out,omitempty"` // that node has tried to open the bucket, and never could
}

// Report returns what this node tells the others.
func (b *Backer) Report() json.RawMessage {
	b.mu.Lock()
	r := b.report
	r.Leads = b.lead != nil
	b.mu.Unlock()
	r.Answers, r.Flags, r.InUse = b.responder.answered(), b.Flags, b.inUse()
	r.IsShutOut = b.isShutOut()
	text, _ := json.Marshal(r) // nil for a time after the year 9999, which no clock has
	return text
}

// learn takes over a newer report about the same bucket.
func (b *Backer) learn() {
	members := b.replica.Members()
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.lead != nil {
		b.heard = b.Now()
		return
	}
	for _, m := range members {
		var r report
		if json.Unmarshal(m.Report, &r) != nil || r.URL != b.report.URL {
			continue
		}
		if r.Leads {
			b.heard = b.Now()
		}
		if r.Term > b.report.Term || r.Term == b.report.Term && r.Serial > b.report.Serial {
			b.report = r
		}
	}
	b.forgetUploaded()
}

// unheardMax is how long a node may hear of no leader that uploads, before it says so.
const unheardMax = 15 * time.Second

// Status returns the state of the backup.
func (b *Backer) Status() Status {
	s := b.progress()
	setback, rivals := b.unconfirmed()
	s.Trouble, s.Advice = joinMessages(setback, s.Trouble), joinMessages(append(rivals, s.Advice)...)
	return s
}

func joinMessages(all ...string) string {
	return strings.Join(slices.DeleteFunc(all, func(s string) bool { return s == "" }), "; ")
}

// progress returns the state without the warnings that wait for firn bucket confirm.
func (b *Backer) progress() Status {
	s, uploaded := b.reported()
	if s.Trouble == "" && s.Lag < uploadWait {
		return s
	}
	missing, _ := b.Erasures(context.Background(), uploaded) // the leader reports a store that cannot be read
	if s.ErasuresMissing = len(missing); s.ErasuresMissing > 0 {
		s.Trouble = joinMessages(s.Trouble, s.erasuresWarning())
	}
	return s
}

func (s *Status) erasuresWarning() string {
	return fmt.Sprintf("erasures may be missing from the bucket (%d), and a restore would not reapply them; until the backup catches up, save the output of firn erase list -o json", s.ErasuresMissing)
}

// reported returns the state by the newest report, and the number of erasures that are uploaded.
func (b *Backer) reported() (_ Status, erasures int) {
	ownFailure := b.responder.failure()
	b.mu.Lock()
	defer b.mu.Unlock()
	s, now := b.report.Status, b.Now()
	if s.Endpoint, s.Keep = b.Endpoint, b.keep(); len(b.marks) > 0 {
		s.Lag = max(0, now.Sub(b.marks[0].since))
	}
	s.Trouble = b.troubleWithChecks(now)
	s.Archive.Trouble = cmp.Or(ownFailure, s.Archive.Trouble)
	if b.lead == nil && now.Sub(b.heard) > unheardMax {
		s.Trouble = "nothing is uploaded to this bucket: there is no leader, or it has a different --bucket; use the same --bucket on all nodes"
	}
	return s, b.report.Erasures
}

// troubleWithChecks adds what the checks have found to the reported trouble. It needs b.mu.
func (b *Backer) troubleWithChecks(now time.Time) string {
	r := &b.report
	switch {
	case r.Trouble != "" && r.Fault != "":
		return r.Trouble + "; " + r.Fault
	case r.Trouble != "" || r.Fault != "":
		return r.Trouble + r.Fault
	case r.CheckFailure != "":
		return "the check of the bucket has failed: " + r.CheckFailure
	case r.Checked.IsZero() && now.Sub(b.started) > unheardMax:
		return "the bucket has not been checked yet, so its backups may be incomplete: it responds slowly, or has a long log. firn bucket verify checks it"
	case !r.Checked.IsZero() && now.Sub(r.Checked) > checkOverdue:
		return fmt.Sprintf("the bucket was last checked at %s, and the next check is overdue: it responds slowly, or a new leader lists a long log. firn bucket verify checks it", timeText(r.Checked))
	}
	return ""
}

// lagMax is how far the backup may lag, beyond its interval, before the status warns.
const lagMax = time.Minute

// Warnings says what is wrong, without the bucket's name or its errors: everybody may see it.
func (b *Backer) Warnings() []string {
	setback, all := b.unconfirmed()
	if setback != "" {
		all = append(all, setback)
	}
	s := b.progress()
	switch {
	case s.Trouble != "":
		all = append(all, fmt.Sprintf("the backup to the bucket has an error, and lags by %v; see firn bucket status", s.Lag.Round(time.Second)))
	case s.Lag > b.Every+lagMax:
		all = append(all, fmt.Sprintf("the backup to the bucket lags by %v; see firn bucket status", s.Lag.Round(time.Second)))
	default: // the bucket works for the leader
		all = append(all, b.shutOutWarnings()...)
	}
	if s.ErasuresMissing > 0 {
		all = append(all, s.erasuresWarning())
	}
	if s.Stranded {
		all = append(all, "the newest events cannot be restored from the bucket until its next base backup is finished")
	}
	if s.Archive.Trouble != "" {
		all = append(all, "the archive has an error; see firn bucket status")
	}
	if s.Archive.BlocksAppends {
		all = append(all, "appends to streams with constraints were unavailable in the last minute, because their states need archived events and the leader cannot read the bucket; see firn bucket status")
	}
	if s.Objection != "" {
		all = append(all, s.Objection)
	}
	if s.Advice != "" {
		all = append(all, "a setting of the bucket endangers its backups; see firn bucket status")
	}
	return all
}
