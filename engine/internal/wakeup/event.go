package wakeup

import (
	"bytes"
	"slices"

	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/record"
)

// event is a stored event that is parsed only as far as filters ask for it.
type event struct {
	stream      string
	stored      []byte
	derivations map[*match.Derivation]int

	isParsed, tagsKnown bool
	draft               record.Draft
	tags                [][]byte
	err                 error
}

func (e *event) reset(stream string, stored []byte, derivations map[*match.Derivation]int) {
	clear(e.tags)
	*e = event{stream: stream, stored: stored, derivations: derivations, tags: e.tags[:0]}
}

func (e *event) parsed() *record.Draft {
	if !e.isParsed {
		e.isParsed = true
		e.draft, e.err = record.PeekDraft(e.stored)
	}
	return &e.draft
}

// allTags returns the stored tags and the derived ones, sorted, each once.
func (e *event) allTags() [][]byte {
	if e.tagsKnown {
		return e.tags
	}
	e.tagsKnown = true
	for tag := range e.parsed().Tags.All() {
		e.tags = append(e.tags, tag)
	}
	for d := range e.derivations {
		for _, tag := range d.Tags(e.stream, &e.draft) {
			e.tags = append(e.tags, []byte(tag))
		}
	}
	slices.SortFunc(e.tags, bytes.Compare)
	e.tags = slices.CompactFunc(e.tags, bytes.Equal)
	return e.tags
}

func (e *event) hasTag(tag string) bool {
	_, found := slices.BinarySearchFunc(e.allTags(), []byte(tag), bytes.Compare)
	return found
}
