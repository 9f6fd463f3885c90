package firing

import (
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
)

// term is the hash of a type or a tag. A collision makes a conflict where there is none.
type term uint64

const anyEvent term = 0 // every event has it

func typeTerm(name string) term { return term(xxhash.Sum64String(name)) }
func tagTerm(tag string) term   { return term(xxhash.Sum64String(tag)) + 1 }

// traits is what conditions can see of a schedule's events, and what its own conditions look for. An
// entry keeps them, because each pick may compare it again.
type traits struct {
	definitions *lookup.Definitions // that they hold for
	events      []event             // nil until they are needed
	patterns    []pattern
}

type event struct {
	stream string
	terms  []term // with the tags of rules that are not in force yet
}

// pattern is one alternative of a condition that is not narrowed to a stream.
type pattern struct {
	prefix string // of the streams that it sees, and perhaps of more
	tags   []term // a matching event has all of them
	types  []term // and one of them
}

func (p *pattern) matches(has func(term) bool) bool {
	lacks := func(t term) bool { return !has(t) }
	return !slices.ContainsFunc(p.tags, lacks) && slices.ContainsFunc(p.types, has)
}

// keys returns terms of which every matching event has one.
func (p *pattern) keys() []term {
	if len(p.tags) > 0 {
		return p.tags[len(p.tags)-1:]
	}
	return p.types
}

func traitsOf(e *schedules.Entry, d *lookup.Definitions) *traits {
	if t, ok := e.Traits.(*traits); ok && t.definitions == d {
		return t
	}
	t := &traits{definitions: d}
	for i := range e.Writes {
		if c := e.Writes[i].Condition; c != nil && c.Stream == "" {
			t.patterns = appendPatterns(t.patterns, c, d.Rules())
		}
	}
	e.Traits = t
	return t
}

func appendPatterns(all []pattern, c *firn.Condition, rules *match.Rules) []pattern {
	prefix := c.Category + c.Prefix // at most one is set
	query := rules.CompileInForce(c.FailIfEventsMatch)
	if query == nil {
		return append(all, pattern{prefix: prefix, types: []term{anyEvent}})
	}
	for _, item := range query.Items {
		p := pattern{prefix: prefix}
		for _, tag := range item.Tags {
			p.tags = append(p.tags, tagTerm(tag.Text))
		}
		for _, name := range item.StoredTypes {
			p.types = append(p.types, typeTerm(name))
		}
		if p.types == nil {
			p.types = []term{anyEvent}
		}
		all = append(all, p)
	}
	return all
}

func eventsOf(e *schedules.Entry, d *lookup.Definitions) []event {
	t := traitsOf(e, d)
	if t.events != nil {
		return t.events
	}
	for i := range e.Writes {
		stream := string(e.Writes[i].Stream)
		for _, encoded := range e.Writes[i].Records {
			t.events = append(t.events, event{stream, termsOf(stream, encoded, d.Rules())})
		}
	}
	return t.events
}

func termsOf(stream string, encoded []byte, rules *match.Rules) []term {
	draft, err := record.ParseDraft(encoded)
	if err != nil { // it will not be stored
		return nil
	}
	terms, tags := []term{anyEvent, typeTerm(string(draft.Type))}, draft.Tags.Strings()
	for _, derivation := range rules.Derivations {
		tags = append(tags, derivation.Tags(stream, &draft)...)
	}
	for _, tag := range tags {
		terms = append(terms, tagTerm(tag))
	}
	return terms
}

func writesWithin(e *schedules.Entry, prefix string) bool {
	return slices.ContainsFunc(e.Streams, func(stream string) bool { return strings.HasPrefix(stream, prefix) })
}

// checkedStream returns the one stream that a write without events depends on, or "".
func checkedStream(w *command.Write) string {
	switch {
	case w.Condition != nil:
		return w.Condition.Stream
	case len(w.Records) == 0:
		return string(w.Stream)
	}
	return ""
}
