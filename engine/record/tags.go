package record

import (
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/codec"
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
	if t == nil {
		return nil
	}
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
