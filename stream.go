package firn

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// StreamNameBytesMax is the longest stream name, in bytes.
const StreamNameBytesMax = 512

// CategoriesStream is the system stream that holds the limits of categories. To
// set them, change this stream with [Limits] that name the category.
const CategoriesStream = "$categories"

// DefinitionsStream is the system stream that records every change to what the
// members of the cluster share: groups, folds, upcasters, schemas and users.
const DefinitionsStream = "$definitions"

// ScavengesStream is the system stream that records each scavenge. A scavenge
// removes hidden events for good, also from reads of the past.
const ScavengesStream = "$scavenges"

// TypeScavenged is the type of the events in [ScavengesStream].
const TypeScavenged = "$scavenged"

// Revision is the number of an event in its stream. It starts at 0 and has no
// gaps.
type Revision uint64

// Position is the number of an event in the whole store. It starts at 1 and the
// store skips none, but a reader sees gaps where events are hidden from it, such as those
// of the system. Position 0 is before the first event.
type Position uint64

// CheckStreamName returns an error if name is no valid name of a stream: 1 to
// 512 bytes of UTF-8, without control characters, and without a space at the
// beginning or the end. The error is an *Error of kind [ErrInvalid].
func CheckStreamName(name string) error {
	switch {
	case name == "":
		return Errorf(ErrInvalid, "the stream's name is empty; give it 1 to %d bytes", StreamNameBytesMax)
	case len(name) > StreamNameBytesMax && !(len(name) <= StreamNameBytesMax+len(lifePrefix) && strings.HasPrefix(name, lifePrefix)):
		return Errorf(ErrInvalid, "the stream's name has %d bytes (%.32q…); at most %d are allowed", len(name), name, StreamNameBytesMax)
	case !utf8.ValidString(name):
		return Errorf(ErrInvalid, "the stream's name %.64q is not UTF-8", name)
	case name[0] == ' ' || name[len(name)-1] == ' ':
		return Errorf(ErrInvalid, "the stream's name %.64q begins or ends with a space", name)
	}
	if i := strings.IndexFunc(name, unicode.IsControl); i >= 0 {
		return Errorf(ErrInvalid, "the stream's name %.64q has a control character at byte %d", name, i)
	}
	return nil
}

// Category returns the category of a stream: the part of its name before the
// first '-'. It is "" if the name has no '-' or begins with it.
func Category(stream string) string {
	category, _, found := strings.Cut(stream, "-")
	if !found {
		return ""
	}
	return category
}

// CheckCategory returns an error if category is no valid name of a category.
func CheckCategory(category string) error {
	if strings.Contains(category, "-") {
		return Errorf(ErrInvalid, "the category %.64q contains '-'; a category is the part of a stream's name before the first '-'", category)
	}
	if err := CheckStreamName(category); err != nil {
		return Errorf(ErrInvalid, "category: %v", err)
	}
	return nil
}

// ImportStreamPrefix begins the names of the streams in which imports keep
// their progress. They are the only system streams that callers may append to.
const ImportStreamPrefix = "$import-"

// CheckWritable returns an error if callers may not append to a stream of this
// name.
func CheckWritable(stream string) error {
	if err := CheckStreamName(stream); err != nil {
		return err
	}
	if IsSystem(stream) && !strings.HasPrefix(stream, ImportStreamPrefix) {
		return Errorf(ErrInvalid, "the stream %.64q belongs to the system; names that you append to do not begin with '$'", stream)
	}
	return nil
}

// IsSystem reports whether stream is a system stream: its name begins with '$'.
// Only Firn appends to them, except to those that begin with
// [ImportStreamPrefix].
func IsSystem(stream string) bool { return strings.HasPrefix(stream, "$") }

// LifeStream returns the name of the system stream that records each [Life] of
// a stream.
func LifeStream(stream string) string { return lifePrefix + stream }

const lifePrefix = "$$"

// LifeState says whether a stream is live, deleted or tombstoned.
type LifeState uint8

// The values of [LifeState]. The numbers are stored on disk and sent over the
// wire.
const (
	Live       LifeState = 1
	Deleted    LifeState = 2 // the name can be used again, and revisions continue
	Tombstoned LifeState = 3 // the name can never be used again
)

func (s LifeState) String() string {
	switch s {
	case Live:
		return "live"
	case Deleted:
		return "deleted"
	case Tombstoned:
		return "tombstoned"
	}
	return fmt.Sprintf("LifeState(%d)", uint8(s))
}

// StreamInfo describes a stream as of a position.
type StreamInfo struct {
	Name     string
	State    LifeState `wire:"required,max=3"`
	Position Position  // the description is as of this position

	Revision      Revision // the last one assigned, whether visible or not
	FirstRevision Revision // the first visible one; only meaningful if Events > 0
	Events        uint64   // number of visible events
	Bytes         uint64   // size of the visible events as stored; 0 unless [StreamQuery].Bytes is set
	FirstTime     time.Time
	LastTime      time.Time // both times are zero if Events == 0

	MaxAge   time.Duration // the stream's own limits; 0: none
	MaxCount uint64
	Metadata []byte `wire:"nil"` // as set last; nil: none

	Open bool // the point was a moment, and events with a time up to it may still be appended

	Expires bool `wire:"optional"` // it has limits: its own, or those of its category
}

// CheckBlanks returns an error if a name begins or ends with a blank, as copies from
// web pages and spreadsheets do: it would look like another name and not be it. what
// says what the name is of. Stores refuse such streams, types, correlation ids and
// causation ids where they are new.
func CheckBlanks(what, name string) error {
	if TrimBlanks(name) == name {
		return nil
	}
	return Errorf(ErrInvalid, "the %s %.64q begins or ends with whitespace, and matches nothing in the store; did you mean %.64q?", what, name, TrimBlanks(name))
}

// TrimBlanks returns a name without the blanks at its beginning and end. Those that
// have no width count as well.
func TrimBlanks(name string) string {
	return strings.TrimFunc(name, func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune("\u00AD\u180E\u200B\u200E\u200F\u2060\uFEFF", r)
	})
}
