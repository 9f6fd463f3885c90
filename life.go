package firn

import (
	"encoding/json"
	"strings"
	"time"
)

// Life is a change to a stream as a whole: [Delete], [Tombstone], [Truncate],
// [Limits] or [Metadata]. Each change is recorded as an event in a system
// stream (see [LifeStream]), with a position, a time and the authenticated
// user.
type Life interface{ life() }

// Delete hides all events that the stream has. Reading it then fails with
// ErrDeleted; a read as of an earlier point still shows them. The stream can be
// written again, and its revisions continue.
type Delete struct{}

// Tombstone deletes the stream for good: its name can never be used again.
type Tombstone struct{}

// Truncate hides the events before revision Before, also from reads of the
// past.
type Truncate struct{ Before Revision }

// Limits sets how many events stay visible, and how old they may become. Zero
// means no limit. Limits set on [CategoriesStream], with a Category, apply to
// each stream of the category that does not set the same limit itself.
type Limits struct {
	Category string
	MaxAge   time.Duration // kept to the microsecond
	MaxCount uint64
}

// Metadata replaces the stream's metadata, by convention a JSON object. Empty
// Data removes it.
type Metadata struct{ Data []byte }

func (Delete) life()    {}
func (Tombstone) life() {}
func (Truncate) life()  {}
func (Limits) life()    {}
func (Metadata) life()  {}

// The types of the events that record a [Life].
const (
	TypeDeleted    = "$deleted"
	TypeTombstoned = "$tombstoned"
	TypeTruncated  = "$truncated"
	TypeLimits     = "$limits"
	TypeMetadata   = "$metadata"
)

// LifeOf returns the change that a system event records, and the stream that
// was changed. For other events ok is false.
func LifeOf(e *Event) (stream string, life Life, ok bool) {
	stream, ok = strings.CutPrefix(e.Stream, lifePrefix)
	if e.Stream == CategoriesStream {
		stream, ok = e.Stream, true
	}
	if !ok {
		return "", nil, false
	}
	var fields struct {
		Before   Revision `json:"before"`
		Category string   `json:"category"`
		MaxAge   int64    `json:"max_age_us"`
		MaxCount uint64   `json:"max_count"`
	}
	if e.Type == TypeTruncated || e.Type == TypeLimits {
		if err := json.Unmarshal(e.Data, &fields); err != nil {
			return "", nil, false
		}
	}
	switch e.Type {
	case TypeDeleted:
		life = Delete{}
	case TypeTombstoned:
		life = Tombstone{}
	case TypeTruncated:
		life = Truncate{Before: fields.Before}
	case TypeLimits:
		life = Limits{Category: fields.Category, MaxAge: time.Duration(fields.MaxAge) * time.Microsecond, MaxCount: fields.MaxCount}
	case TypeMetadata:
		life = Metadata{}
		if string(e.Data) != "null" {
			life = Metadata{Data: e.Data}
		}
	default:
		return "", nil, false
	}
	return stream, life, true
}
