package firn

import (
	"context"
	"encoding/json"
	"iter"
	"strings"
	"time"
)

// ErasuresStream is the system stream that records each erasure, and which nodes have
// cleaned their files after it.
const ErasuresStream = "$erasures"

// TypeErased is the type of the event in a stream's [LifeStream] that records that events of
// the stream were erased. Its data is an [Erased].
const TypeErased = "$erased"

// TagErased takes the place of a tag that an erasure has removed from a schedule's condition.
const TagErased = "$erased"

// Eraser is implemented by stores that can erase personal data.
type Eraser interface {
	// Erase erases a stream, or the personal fields of a subject. Once it returns, no read
	// that is not local shows the values. If it is interrupted after it has begun, the store
	// finishes it by itself.
	//
	// Errors: ErrInvalid if no rule declares the subject's fields; ErrNotFound if nothing
	// matches; ErrConflict if it needs Force. Nothing is changed then. If personal data remains,
	// the error is that of [Erasure.Err], and the record is returned too.
	Erase(ctx context.Context, r EraseRequest) (Erasure, error)

	// Erasures yields all erasures, the oldest first.
	Erasures(ctx context.Context, c Consistency) iter.Seq2[Erasure, error]
}

// EraseRequest says what to erase.
//
// Give one of `stream`, `subject` and `stream_prefixes`.
type EraseRequest struct {
	ID ID `json:"id,omitzero"` // A request with a known id returns that erasure, or tries again if that has failed. The default is a new id

	// The stream to erase. It is tombstoned, its events lose their content, and the schedules that append to it are cancelled
	Stream string `json:"stream,omitzero"`

	// A tag, like `customer:78`. Its events lose the fields that upcasters declare as personal
	Subject string `json:"subject,omitzero"`

	// Erase the subject only in streams whose names begin with this, such as those of one tenant
	//
	// HTTP refuses an empty prefix, because a variable that is not set must not widen an erasure.
	Prefix string `json:"prefix,omitzero" empty:"refused" openapi:"minLength: 1" wire:"required"`

	DryRun bool `json:"dry_run,omitzero"` // Only report what would change
	Purge  bool `json:"purge,omitzero"`   // Remove the data from the nodes' files immediately, and wait until that is done

	// Also change the data of other subjects or tenants, and cancel schedules with their events. Also delete snapshots that
	// cover hidden events, so that the stream's state loses those events. Also replace values on which a fold's constraints
	// depend. With stream prefixes, accept a prefix that matches nothing, is a whole category, or ends in a letter or digit
	Force bool `json:"force,omitzero"`

	// Succeed in spite of findings, because they are false alarms or cannot be removed. The record keeps them
	AcceptFindings bool `json:"accept_findings,omitzero" wire:"since=2"`

	// Erase every stream that begins with one of these, with its metadata and schedules
	//
	// This removes a tenant. [Memory] refuses it. It is a pointer so that requests can be compared.
	StreamPrefixes *[]string `json:"stream_prefixes,omitzero" openapi:"minItems: 1, maxItems: 256" wire:"required,max=ErasurePrefixesMax"`
}

// Check returns an error if the request itself is invalid.
func (r *EraseRequest) Check() error {
	switch key, value, _ := strings.Cut(r.Subject, ":"); {
	case r.StreamPrefixes == nil && (r.Stream == "") == (r.Subject == ""):
		return Errorf(ErrInvalid, "an erasure requires either a stream or a subject, but not both")
	case r.DryRun && r.Purge:
		return Errorf(ErrInvalid, "a dry run cannot be combined with a purge; use only one of them")
	case r.StreamPrefixes != nil:
		return r.checkStreamPrefixes()
	case IsSystem(r.Stream):
		return Errorf(ErrInvalid, "%.64q is a system stream and cannot be erased", r.Stream)
	case r.Stream != "" && r.Prefix != "":
		return Errorf(ErrInvalid, "the prefix %.64q can only limit the erasure of a subject; leave it out to erase the stream %.64q", r.Prefix, r.Stream)
	case r.Stream != "":
		return CheckStreamName(r.Stream)
	case key == "" || value == "":
		return Errorf(ErrInvalid, "%.64q is not a valid subject; use a tag of the form KEY:VALUE, such as customer:78", r.Subject)
	}
	if err := checkErasurePrefix(r.Prefix); err != nil {
		return err
	}
	return CheckTags([]string{r.Subject})
}

func checkErasurePrefix(prefix string) error {
	switch {
	case prefix == "":
		return nil
	case IsSystem(prefix):
		return Errorf(ErrInvalid, "streams that begin with %.64q are system streams and cannot be erased", prefix)
	case strings.HasSuffix(prefix, "*") || strings.TrimSpace(prefix) != prefix:
		return Errorf(ErrInvalid, "%.64q is not a valid stream prefix; use one without a trailing '*' or surrounding whitespace, such as north-", prefix)
	}
	return checkUserStreams([]string{prefix})
}

// Erasure is the record of one erasure. It has no personal data besides the name of the
// stream or the subject.
type Erasure struct {
	ID      ID     `json:"id"`
	Stream  string `json:"stream,omitempty"`
	Subject string `json:"subject,omitempty"`
	Prefix  string `json:"prefix,omitempty" wire:"18.0"`

	// Rules are those for the subject when it was erased. A restore erases by them again. They
	// include the prefix, so that a program that does not know Prefix cannot lose it.
	Rules json.RawMessage `json:"rules,omitempty" wire:"nil"`

	Actor     string    `json:"actor,omitempty"` // who asked
	Requested time.Time `json:"requested,omitzero"`
	Finished  time.Time `json:"finished,omitzero"` // zero: it is under way, or a dry run
	Through   Position  `json:"through,omitempty"` // later events are not erased

	Events    uint64        `json:"events"`    // that were changed
	Schedules uint64        `json:"schedules"` // whose events or conditions were changed
	Types     []ErasureType `json:"types,omitempty"`

	// Unruled are the types of the subject's events that stay as they are, because no rule
	// fits them.
	Unruled []ErasureType `json:"unruled,omitempty"`

	// Findings are signs that personal data of the subject is left, or would be in a dry
	// run. A repeated request renews them. They have no influence on [Erasure.Purged].
	Findings []ErasureFinding `json:"findings,omitempty" wire:"18.2"`

	// Accepted says that a caller has accepted the findings.
	Accepted bool `json:"accepted,omitempty" wire:"since=2"`

	// Checked says that the store has looked for findings. Earlier releases did not.
	Checked bool `json:"checked,omitempty" wire:"18.1"`

	// Only in a dry run: the first 100 streams by name whose stored or scheduled events would
	// change, and the number of all of them. SharedEvents counts the events of others that would be
	// affected: those in which guest:6 loses fields with guest:5, and those in cancelled schedules.
	Streams      []string `json:"streams,omitempty" wire:"18.3"`
	StreamCount  uint64   `json:"stream_count,omitempty" wire:"18.4"`
	SharedEvents uint64   `json:"shared_events,omitempty" wire:"18.5"`

	// NeedsForce names up to 100 streams whose snapshots cover hidden events; only in a dry run.
	NeedsForce []string `json:"needs_force,omitempty"`

	// Unattributed names up to 100 streams whose snapshots cover scavenged events, and which
	// nothing ties to the subject. They stay, and have the values if those events had them.
	Unattributed []string `json:"unattributed,omitempty" wire:"17,optional"`

	// Repeated says that this erasure was made before, and the request has changed nothing.
	Repeated bool `json:"repeated,omitempty"`

	Nodes []ErasureNode `json:"nodes,omitempty" wire:"max=1024"` // today's members

	// BackupsUntil is when the last continuous backup with the values expires. It is zero
	// without a bucket, and before the nodes' files are cleaned. It is 9999-12-31 if no end is known.
	BackupsUntil time.Time `json:"backups_until,omitzero"`

	// OtherHistories are in the bucket, and may hold the values. They never expire.
	OtherHistories []ID `json:"other_histories,omitempty"`

	// StreamPrefixes are those of the request, sorted. Rules has them too, and StreamCount is the
	// number of erased streams.
	StreamPrefixes []string `json:"stream_prefixes,omitempty" wire:"19.0"`

	// Matches counts the streams of each of StreamPrefixes; only in a dry run. A prefix that ends
	// within a word, as acme does, is split into up to 100 longer ones, such as acme- and acme2-.
	Matches []ErasureMatch `json:"matches,omitempty" wire:"19.1"`

	// NearMisses counts streams that would stay although their names resemble StreamPrefixes, under
	// up to 100 prefixes; only in a dry run.
	NearMisses []ErasureMatch `json:"near_misses,omitempty" wire:"19.2"`

	// Unhandled lists the consumer groups that have yet to handle some of the events; only in a
	// dry run. GroupsChecked says that the store has looked for them. Earlier releases did not.
	Unhandled     []ErasureGroup `json:"unhandled,omitempty" wire:"19.4"`
	GroupsChecked bool           `json:"groups_checked,omitempty" wire:"19.3"`
}

// ErasureMatch counts the streams that begin with a prefix.
type ErasureMatch struct {
	Prefix  string `json:"prefix"`
	Streams uint64 `json:"streams"`
}

// ErasureGroup counts the events that an erasure would change before a consumer group has handled them.
type ErasureGroup struct {
	Group  string `json:"group,omitempty"` // "": the caller may not see the group
	Events uint64 `json:"events"`
	Parked uint64 `json:"parked"` // of these
}

// ErasureType counts the events of one stored type.
type ErasureType struct {
	Type   string   `json:"type"`
	Events uint64   `json:"events"`
	Fields []string `json:"fields,omitempty"` // that were replaced in any of them, as the rules name them
}

// ErasureNode says whether a node's files are clean.
type ErasureNode struct {
	ID     string    `json:"id"`
	Purged time.Time `json:"purged,omitzero"` // when it confirmed that; zero: it has not
}

// Purged reports whether every node has confirmed that none of its files holds the values.
func (e *Erasure) Purged() bool {
	for _, n := range e.Nodes {
		if n.Purged.IsZero() {
			return false
		}
	}
	return !e.Finished.IsZero()
}

// Erased tells followers that events of a stream were erased, so that their copies can go.
// A large erasure may tell about one stream several times.
type Erased struct {
	Erasure ID     `json:"erasure"`
	Subject string `json:"subject,omitempty"` // "": the whole stream was erased, and is tombstoned

	// The changed events are among these revisions. Both are 0 for a whole stream.
	First Revision `json:"first_revision"`
	Last  Revision `json:"last_revision"`
}

// ErasedOf returns what an event of type [TypeErased] records, and of which stream. For other
// events ok is false.
func ErasedOf(e *Event) (stream string, erased Erased, ok bool) {
	stream, ok = strings.CutPrefix(e.Stream, lifePrefix)
	if !ok || e.Type != TypeErased || json.Unmarshal(e.Data, &erased) != nil {
		return "", Erased{}, false
	}
	return stream, erased, true
}
