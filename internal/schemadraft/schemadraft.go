// Package schemadraft drafts JSON Schemas from events, as documents for firn apply. Each event that it has
// seen fits the draft of its type and version. A draft has names of fields, but no values.
package schemadraft

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/upcaster"
)

const (
	draftsMax = 1000
	doubtsMax = 10 // of one draft

	// draftBytesMax leaves room for the indented JSON that firn apply makes of a draft.
	draftBytesMax = upcaster.SchemaBytesMax / 4
)

// Drafts describes the events of one category. Its memory does not grow with their number.
type Drafts struct {
	category   string
	drafts     map[form]*draft
	placesLeft int
	events     uint64
	leftOut    uint64 // events that have no draft
}

type form struct {
	typ     string
	version uint32
}

func formOf(e *firn.Event) form { return form{e.Type, max(e.Schema, 1)} }

func (f form) String() string { return fmt.Sprintf("%s version %d", scalar(f.typ), f.version) }

type draft struct {
	data    values
	becomes form // for readers; zero: no step changes it

	events, upcast, erased, faults uint64
	empty, opaque                  uint64 // without data; with data that a schema cannot validate
}

// New returns drafts that have seen no event.
func New(category string) *Drafts {
	return &Drafts{category: category, drafts: map[form]*draft{}, placesLeft: placesMax}
}

// Add takes an event as it is stored, and as readers get it. Both count: a schema validates what
// applications append, and it is also the type of what they read.
func (d *Drafts) Add(stored, upcast *firn.Event) {
	d.events++
	own := d.add(stored)
	switch {
	case own == nil:
		d.leftOut++
	case upcast.Fault != nil:
		own.faults++
	case formOf(upcast) != formOf(stored):
		own.becomes = formOf(upcast)
		if today := d.add(upcast); today != nil {
			today.upcast++
		}
	}
}

func (d *Drafts) add(e *firn.Event) *draft {
	f := d.drafts[formOf(e)]
	if f == nil {
		if len(d.drafts) == draftsMax || e.Type == upcaster.Undeclared {
			return nil
		}
		f = &draft{}
		d.drafts[formOf(e)] = f
	}
	if f.events++; e.Erased {
		f.erased++
	}
	switch {
	case len(e.Data) == 0:
		f.empty++
	case anyJSON.Validate(e.ContentType, e.Data) != nil:
		f.opaque++
	default:
		data, _ := jsonvalue.Decode(e.Data) // it is valid
		f.data.add(data, 0, &d.placesLeft)
	}
	return f
}

// Empty reports whether no event was added.
func (d *Drafts) Empty() bool { return d.events == 0 }

// YAML returns the documents, and the doubts that their comments have. These begin with the caller's own.
func (d *Drafts) YAML(doubts ...string) ([]byte, []string) {
	if d.leftOut > 0 {
		doubts = append(doubts, fmt.Sprintf("%s left out: there are at most %d drafts, and none for the type *", events(d.leftOut), draftsMax))
	}
	var documents []string
	head := "# Drafted from " + events(d.events) + ". These are guesses: a field is required if every event has it,\n" +
		"# an integer if none has a fraction, and no other field is allowed.\n" + checks(doubts) + "\n"
	byName := func(a, b form) int { return cmp.Or(strings.Compare(a.typ, b.typ), cmp.Compare(a.version, b.version)) }
	for _, of := range slices.SortedFunc(maps.Keys(d.drafts), byName) {
		f := d.drafts[of]
		schema, own := f.schema()
		documents = append(documents, fmt.Sprintf("# %s\n%stype: %s\nversion: %d\ncategory: %s\n%s", f.origin(), checks(own), scalar(of.typ), of.version, scalar(d.category), schema))
		for _, doubt := range own {
			doubts = append(doubts, of.String()+": "+doubt)
		}
	}
	return []byte(head + strings.Join(documents, "---\n")), doubts
}

func (f *draft) origin() string {
	text := "From " + events(f.events)
	if f.upcast > 0 {
		text += fmt.Sprintf(", of which %d upcast", f.upcast)
	}
	if f.empty == f.events {
		text += " without data"
	}
	if f.becomes != (form{}) {
		text += ". Readers get " + f.becomes.String() + " instead"
	}
	return text + "."
}

func (f *draft) schema() (_ string, doubts []string) {
	note := func(n uint64, text string) {
		if n > 0 {
			doubts = append(doubts, fmt.Sprintf(text, fmt.Sprintf("%d of %s", n, events(f.events))))
		}
	}
	note(f.erased, "an erasure has changed %s, which may be why a field is optional or has another type")
	note(f.faults, "upcasting fails for %s")
	note(f.opaque, "the data of %s is not JSON that a schema can validate, so any data is accepted")
	if f.empty < f.events {
		note(f.empty, "there is no data in %s, so any data is accepted")
	}
	if f.empty+f.opaque > 0 {
		return "schema: true\n", doubts
	}
	var w *writer
	for depth := depthMax; w == nil || w.Len() > draftBytesMax; depth-- {
		w = &writer{depthMax: depth}
		w.schema(0, "schema", &f.data, nil)
	}
	if more := len(w.doubts) - doubtsMax; more > 0 {
		w.doubts = append(w.doubts[:doubtsMax], fmt.Sprintf("there are %d more doubts", more))
	}
	return w.String(), append(doubts, w.doubts...)
}

func checks(doubts []string) (comments string) {
	for _, doubt := range doubts {
		comments += "# Check: " + doubt + "\n"
	}
	return comments
}

func events(n uint64) string {
	if n == 1 {
		return "1 event"
	}
	return fmt.Sprintf("%d events", n)
}
