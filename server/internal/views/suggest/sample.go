package suggest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/jq"
)

// The bounds of a sample.
const (
	sampleEvents = 20_000
	sampleBytes  = 16 << 20
	sampleValues = 500_000
)

// sample is what some events of a category look like.
type sample struct {
	events, bytes, values int
	complete              bool // these are all events

	streams  map[string]bool
	fields   map[string]*sampledField
	types    map[string]map[string]bool // the streams that have each
	order    []string                   // of the types, as they first came
	occurred bool                       // an event says when it happened
	odd      bool                       // an event has data that is no object

	selfNaming bool            // an imported event has its stream or type in its data too
	widths     map[int]bool    // the numbers of fields that imported events have
	kept       map[string]bool // the columns that the import has put into the metadata
	emptyText  bool            // a field is ""
}

// sampledField is a field of the events' data.
type sampledField struct {
	name    string
	values  []sampledValue // that are not null, and not among missingMarks
	missing []string       // those of missingMarks that it has

	hasObjects, hasInnerNulls bool

	readings []timeReading // set by findClock
	amounts  *amounts      // set by findNotation; nil: the values are none
}

func (f *sampledField) isEmpty() bool { return len(f.values)+len(f.missing) == 0 }

type sampledValue struct {
	kind  sampledKind
	text  string // "" for an array or an object
	event *sampledEvent
}

type sampledKind uint8

const (
	sampledString sampledKind = iota
	sampledNumber
	sampledBoolean
	sampledNested
)

type sampledEvent struct {
	position firn.Position
	occurred time.Time // zero unless it was imported with a time
}

// missingMarks are what R, pandas, spreadsheets and databases write for no value, in small letters.
var missingMarks = []string{"", "na", "n/a", "n.a.", "#n/a", "<na>", "nan", "nat", "null", "none", "nil", `\n`,
	"-", "--", "–", "—", "?", ".", "0000-00-00", "0000-00-00 00:00:00"}

const missingMarksMax = 8 // spellings in one field

// takeSample looks at the oldest and at the newest events of a category.
func takeSample(ctx context.Context, category string, read func(context.Context, firn.Query) iter.Seq2[firn.Event, error]) (*sample, error) {
	s := &sample{streams: map[string]bool{}, fields: map[string]*sampledField{}, types: map[string]map[string]bool{}, widths: map[int]bool{}, kept: map[string]bool{}}
	var seen firn.Position
	for i, backwards := range []bool{false, true} {
		halves := i + 1
		for e, err := range read(ctx, firn.Query{Category: category, Backwards: backwards, Limit: sampleEvents}) {
			if err != nil && !errors.Is(err, firn.ErrNotFound) {
				return nil, err
			}
			s.complete = backwards && e.Position <= seen
			isFull := s.events >= sampleEvents/2*halves || s.bytes > sampleBytes/2*halves || s.values > sampleValues/2*halves
			if err != nil || s.complete || isFull {
				break
			}
			if !backwards {
				seen = e.Position
			}
			s.add(&e)
		}
	}
	return s, nil
}

func (s *sample) add(e *firn.Event) {
	if s.types[e.Type] == nil {
		s.types[e.Type], s.order = map[string]bool{}, append(s.order, e.Type)
	}
	s.streams[e.Stream], s.types[e.Type][e.Stream] = true, true
	s.occurred = s.occurred || !e.Occurred.IsZero()
	var data any
	if e.ContentType == firn.JSON || cloudevents.IsJSON(e.ContentType) {
		data, _ = jq.Decode(e.Data) // nil if there is none
	}
	fields, isObject := data.(map[string]any)
	s.odd = s.odd || len(e.Data) > 0 && string(e.Data) != "null" && !isObject
	s.events, s.bytes, s.values = s.events+1, s.bytes+len(e.Data)+len(e.Metadata), s.values+len(fields)
	var metadata struct{ Imported map[string]json.RawMessage }
	if json.Unmarshal(e.Metadata, &metadata) == nil {
		for name := range metadata.Imported {
			s.kept[name] = true
		}
	}

	// The import takes an id from the row, or derives a UUID of version 5.
	event, id, imported, selfNaming := &sampledEvent{position: e.Position}, e.ID.String(), e.ID[6]>>4 == 5, false
	_, streamID, _ := strings.Cut(e.Stream, "-")
	idDigits := strings.ReplaceAll(id, "-", "")
	for name, value := range fields {
		if s.fields[name] == nil {
			s.fields[name] = &sampledField{name: name}
		}
		text := strings.Trim(s.fields[name].add(value, event), " {}")
		imported = imported || strings.EqualFold(text, id) || strings.EqualFold(text, idDigits)
		selfNaming = selfNaming || slices.Contains([]string{e.Type, e.Stream, streamID}, text)
		s.emptyText = s.emptyText || value == ""
	}
	if imported {
		s.selfNaming, s.widths[len(fields)], event.occurred = s.selfNaming || selfNaming, true, e.Occurred
	}
}

// isTable reports whether the events are rows of a file. There null is an empty cell, which says
// nothing. An application writes null to clear a field.
func (s *sample) isTable() bool { return s.selfNaming || len(s.widths) == 1 }

// add notes a value, and returns its text.
func (f *sampledField) add(value any, event *sampledEvent) string {
	v := sampledValue{kind: sampledNested, event: event}
	switch value := value.(type) {
	case nil:
		return ""
	case string:
		if f.addMissing(value) {
			return value
		}
		v.kind, v.text = sampledString, value
	case json.Number:
		v.kind, v.text = sampledNumber, string(value)
	case bool:
		v.kind, v.text = sampledBoolean, strconv.FormatBool(value)
	case map[string]any:
		f.hasObjects, f.hasInnerNulls = true, f.hasInnerNulls || hasNullField(value)
	}
	f.values = append(f.values, v)
	return v.text
}

// addMissing reports whether a text stands for no value, and notes it if so.
func (f *sampledField) addMissing(text string) bool {
	const bytesMax = 24
	if slices.Contains(f.missing, text) {
		return true
	}
	if len(text) > bytesMax || len(f.missing) == missingMarksMax || !slices.Contains(missingMarks, strings.ToLower(strings.TrimSpace(text))) {
		return false
	}
	f.missing = append(f.missing, text)
	return true
}

func hasNullField(object map[string]any) bool {
	for _, value := range object {
		if inner, _ := value.(map[string]any); value == nil || hasNullField(inner) {
			return true
		}
	}
	return false
}

// frequentFields returns all fields, those with the most values first.
func (s *sample) frequentFields() []*sampledField {
	return slices.SortedFunc(maps.Values(s.fields), func(a, b *sampledField) int {
		return cmp.Or(cmp.Compare(len(b.values), len(a.values)), cmp.Compare(a.name, b.name))
	})
}

// frequentTypes returns the types that the most streams have, in the order in which they first came.
func (s *sample) frequentTypes() []string {
	byStreams := func(a, b string) int { return cmp.Compare(len(s.types[b]), len(s.types[a])) }
	most := slices.SortedStableFunc(slices.Values(s.order), byStreams)
	most = most[:min(len(most), typesMax)]
	return slices.DeleteFunc(slices.Clone(s.order), func(typ string) bool {
		return typ == "*" || !slices.Contains(most, typ) || float64(len(s.types[typ])) < frequentShare*float64(len(s.streams))
	})
}
