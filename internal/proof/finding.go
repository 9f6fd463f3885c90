package proof

import (
	"encoding/json"
	"time"

	"github.com/firndb/firn"
)

// Verdict is what a check says about a position.
type Verdict string

// The verdicts.
const (
	Same    Verdict = "same"
	Erased  Verdict = "erased"  // a recorded erasure has changed it
	Removed Verdict = "removed" // a recorded delete, tombstone, truncation or limit hides it
	Unseen  Verdict = "unseen"  // it was removed before it could be sealed

	Changed      Verdict = "changed"
	Missing      Verdict = "missing"
	Inserted     Verdict = "inserted"
	Unverifiable Verdict = "unverifiable" // the store has it, and the directory has no salt for it

	Note Verdict = "note" // of a finding that is about no event, such as a new upcaster
)

// Verdicts are those that positions can have, the harmless ones first.
var Verdicts = []Verdict{Same, Erased, Removed, Unseen, Changed, Missing, Inserted, Unverifiable}

// Fails reports whether the verdict means that the store is not shown to be as it was sealed.
func (v Verdict) Fails() bool {
	return v == Changed || v == Missing || v == Inserted || v == Unverifiable
}

// Finding is one event that fails a check, or all events of a stream that one record explains.
type Finding struct {
	Verdict Verdict
	Detail  string

	Stream                      string // "": several streams, or none that is known
	Category                    string // instead of Stream, for the limits of a category
	Events                      uint64
	FirstRevision, LastRevision firn.Revision // only with a Stream
	FirstPosition, LastPosition firn.Position

	// The event that records an erasure, a removal or an upcaster.
	Record   firn.Position // 0: none
	Actor    string
	Time     time.Time
	Unsealed bool // the record is not in the tree

	// Of an erasure.
	Subject string
	Fields  []Field
}

// Field is a part of the events of one type that an erasure has replaced.
type Field struct {
	Type string `json:"type"`
	Name string `json:"name"` // as in /name, metadata /ip, tag mail, or data

	// Values are what the erasure's rules put there. Rules for different versions may differ.
	Values []json.RawMessage `json:"values,omitempty"`
}

// add counts the event at a place.
func (f *Finding) add(p *place) {
	if f.Events == 0 {
		f.FirstRevision, f.FirstPosition = p.revision, p.position
	}
	f.Events++
	f.LastRevision = p.revision
	f.FirstPosition, f.LastPosition = min(f.FirstPosition, p.position), max(f.LastPosition, p.position)
}

func (f Finding) explainedBy(verdict Verdict, r *record, detail string) *Finding {
	f.Verdict, f.Detail = verdict, detail
	f.Record, f.Actor, f.Time, f.Unsealed = r.Position, r.Actor, r.Time, r.Trust != sealedRecord
	return &f
}

// Summary is the result of a check.
type Summary struct {
	Checkpoint  Checkpoint
	First, Last firn.Position      // that were compared
	Counts      map[Verdict]uint64 // each sealed position has one verdict; inserted events come on top

	Explained bool // a finding is of an erasure, a removal or unseen positions

	Unsealed  uint64 // positions of the store after the last sealed one
	NotSealed error  // why the check could not seal first; nil: it has
}

// Failures returns the number of events with a verdict that fails.
func (s *Summary) Failures() (n uint64) {
	for verdict, count := range s.Counts {
		if verdict.Fails() {
			n += count
		}
	}
	return n
}
