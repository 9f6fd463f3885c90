package proof

import (
	"encoding/json"
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/scratch"
)

// The types in [firn.ErasuresStream] that matter here.
const (
	typeRequested       = "$erasure-requested"
	typeApplied         = "$erasure-applied"
	typeFinished        = "$erasure-finished"
	typeSchedulesErased = "$schedules-erased" // events of $schedules have lost their correlation and causation ids
)

// recordPrefixes begin the names of the streams that have records.
var recordPrefixes = []string{firn.LifeStream(""), firn.CategoriesStream, firn.ErasuresStream, firn.ScavengesStream}

// allRevisions is above every revision.
const allRevisions = firn.Revision(math.MaxInt64)

// record is a system event that says that events were hidden, removed or erased. Its fields are
// exported for the temporary files.
type record struct {
	Type     string
	Position firn.Position
	Time     time.Time
	Actor    string
	Trust    trust

	Before firn.Revision `json:",omitzero"` // a delete, tombstone or truncation hides earlier events below this
	Limits firn.Limits   `json:",omitzero"`
	Erased firn.Erased   `json:",omitzero"`
}

// trust says how a record relates to the tree.
type trust byte

const (
	sealedRecord   trust = iota
	unsealedRecord       // it comes after the last sealed position
	disputedRecord       // another event is sealed at its position
)

// recordOf returns what an event records, and about which stream; "" if it concerns many.
func recordOf(e *firn.Event) (stream string, r record, ok bool) {
	if !firn.IsSystem(e.Stream) {
		return "", r, false
	}
	r = record{Type: e.Type, Position: e.Position, Time: e.Time, Actor: e.Actor}
	switch {
	case e.Stream == firn.ScavengesStream:
		return "", r, e.Type == firn.TypeScavenged
	case e.Stream == firn.ErasuresStream:
		r.Erased.Last = allRevisions - 1
		return firn.SchedulesStream, r, e.Type == typeSchedulesErased
	}
	if stream, r.Erased, ok = firn.ErasedOf(e); ok {
		return stream, r, true
	}
	stream, life, _ := firn.LifeOf(e)
	switch life := life.(type) {
	case firn.Delete, firn.Tombstone:
		r.Before = allRevisions
	case firn.Truncate:
		r.Before = life.Before
	case firn.Limits:
		r.Limits = life
	default:
		return "", r, false
	}
	if e.Stream == firn.CategoriesStream {
		return "", r, r.Limits.Category != ""
	}
	return stream, r, true
}

// ofMetadata returns what the erasure of a whole stream means for the system stream with its metadata.
func (r *record) ofMetadata() (metadata record, ok bool) {
	metadata = *r
	metadata.Type, metadata.Erased.Last = firn.TypeMetadata, allRevisions-1
	return metadata, r.Type == firn.TypeErased && r.Erased.Subject == ""
}

// replacesEvents reports whether the record says that the revisions in Erased have other content.
func (r *record) replacesEvents() bool {
	return r.Erased.Subject != "" || r.Type == typeSchedulesErased || r.Type == firn.TypeMetadata
}

func (r *record) setsLimits() bool { return r.Limits.MaxAge > 0 || r.Limits.MaxCount > 0 }

// removesForGood reports whether the record removes events from reads of the past too.
func (r *record) removesForGood() bool {
	return r.Type == firn.TypeTombstoned || r.Type == firn.TypeTruncated || r.Type == firn.TypeScavenged
}

// setJSON keeps a value in a temporary map.
func setJSON(m *scratch.Map, key []byte, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return m.Set(key, text)
}
