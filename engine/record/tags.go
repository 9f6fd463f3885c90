package record

import (
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Tags are the encoded tags of an event, in the order given: each a uvarint length and
// bytes. It is nil if the record has no such field.
type Tags []byte

// appendTags appends the length and the bytes of the field with the tags.
func appendTags(dst []byte, tags []string) []byte {
	field := make([]byte, 0, 256)
	for _, tag := range tags {
		field = codec.AppendBytes(field, tag)
	}
	return codec.AppendBytes(dst, field)
}

// All yields the tags. It stops at bytes that are no tag, because releases without tags
// stored any field unchecked.
func (t Tags) All() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for r := (codec.Reader{Rest: t}); len(r.Rest) > 0; {
			if tag := r.Bytes(); r.Failed != "" || !yield(tag) {
				return
			}
		}
	}
}

// Has reports whether tag is one of the tags.
func (t Tags) Has(tag string) bool {
	for have := range t.All() {
		if string(have) == tag {
			return true
		}
	}
	return false
}

// Strings returns a copy of the tags; nil if there are none.
func (t Tags) Strings() (tags []string) {
	for tag := range t.All() {
		tags = append(tags, string(tag))
	}
	return tags
}

// Check returns what is wrong with the tags of a draft from a client, or nil.
func (t Tags) Check() error {
	if t == nil || t.arePlain() {
		return nil
	}
	return t.checkFully()
}

// arePlain recognises most valid tags without allocating: a few different ones, of printable
// ASCII without blanks. Every event's tags are checked at the door, and again by each replica.
func (t Tags) arePlain() bool {
	seen := make([][]byte, 0, min(8, firn.EventTagsMax))
	for r := (codec.Reader{Rest: t}); len(r.Rest) > 0; {
		tag := r.Bytes()
		if len(tag) == 0 || len(tag) > firn.TagBytesMax || len(seen) == cap(seen) {
			return false
		}
		for _, c := range tag {
			if c <= ' ' || c > '~' {
				return false
			}
		}
		for _, other := range seen {
			if string(other) == string(tag) {
				return false
			}
		}
		seen = append(seen, tag)
	}
	return len(seen) > 0
}

func (t Tags) checkFully() error {
	r, count := codec.Reader{Rest: t}, 0
	for ; len(r.Rest) > 0; count++ {
		r.Bytes()
	}
	if count == 0 || !r.Done() {
		return firn.Errorf(firn.ErrInvalid, "a record is malformed at its tags")
	}
	if count > firn.EventTagsMax {
		return firn.Errorf(firn.ErrTooLarge, "%d tags; an event has at most %d", count, firn.EventTagsMax)
	}
	return firn.CheckTags(t.Strings())
}
