package aggregate

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"regexp"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// decidedTwice is an event as two calls of a decision have returned it. What differs between them is
// random or depends on the clock, so a stored event may have anything in its place.
type decidedTwice struct{ a, b decidedEvent }

type decidedEvent struct {
	firn.Draft
	stream string
}

// pairUp returns nothing if the calls differ in their number of events.
func pairUp(first, second []firn.Write) (pairs []decidedTwice) {
	a, b := decidedEvents(first), decidedEvents(second)
	if len(a) != len(b) {
		return nil
	}
	for i := range a {
		pairs = append(pairs, decidedTwice{a[i], b[i]})
	}
	return pairs
}

func decidedEvents(writes []firn.Write) (all []decidedEvent) {
	for _, w := range writes {
		for _, d := range w.Drafts {
			all = append(all, decidedEvent{d, w.Stream})
		}
	}
	return all
}

func allAmong(events []firn.Event, decided []decidedTwice, fits func(decidedTwice, *firn.Event) bool) bool {
	for i := range events {
		if !slices.ContainsFunc(decided, func(d decidedTwice) bool { return fits(d, &events[i]) }) {
			return false
		}
	}
	return true
}

// fitsOutline compares stream, type and tags. It allows fewer tags, because an erasure drops some.
func (d decidedTwice) fitsOutline(e *firn.Event) bool {
	agrees := func(stored, a, b string) bool { return a != b || stored == a }
	unsteady := func(tags []string) (n int) {
		for _, tag := range tags {
			if !slices.Contains(d.a.Tags, tag) || !slices.Contains(d.b.Tags, tag) {
				n++
			}
		}
		return n
	}
	sameStream := agrees(e.Stream, d.a.stream, d.b.stream) && agrees(namedCategory(e.Stream), namedCategory(d.a.stream), namedCategory(d.b.stream))
	return sameStream && agrees(e.Type, d.a.Type, d.b.Type) && unsteady(e.Tags) <= unsteady(d.a.Tags)
}

// fits ignores times, since two calls in quick succession may read the same one from the clock.
func (d decidedTwice) fits(e *firn.Event) bool {
	return d.fitsOutline(e) && (e.Erased || d.fitsData(e, func(v any) bool { return isTime(v, e.Time) }))
}

func (d decidedTwice) fitsExactly(e *firn.Event) bool {
	return d.fitsOutline(e) && !e.Erased && d.fitsData(e, func(any) bool { return false })
}

func (d decidedTwice) fitsData(e *firn.Event, ignores func(any) bool) bool {
	return fitsValue(dataValue(e.Data), dataValue(d.a.Data), dataValue(d.b.Data), ignores)
}

var (
	beginsLikeUUID = regexp.MustCompile(`^[0-9a-f]{8}-`)
	beginsWithDate = regexp.MustCompile(`^\d{4}-\d\d-\d\d($|[T ]\d\d:)`)
)

// namedCategory leaves out the beginning of a UUID, which may be a time.
func namedCategory(stream string) string {
	if beginsLikeUUID.MatchString(stream) {
		return ""
	}
	return firn.Category(stream)
}

// dataValue returns data that is not JSON as a string.
func dataValue(data []byte) (value any) {
	if len(data) == 0 {
		return map[string]any{}
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.UseNumber()
	if !json.Valid(data) || d.Decode(&value) != nil {
		return string(data)
	}
	return value
}

func fitsValue(stored, a, b any, ignores func(any) bool) bool {
	partsS, partsA, partsB := partsOf(stored), partsOf(a), partsOf(b)
	anyValue := func(any, any) bool { return true }
	if len(partsA) == 0 || !maps.EqualFunc(partsA, partsB, anyValue) {
		areIgnored := ignores(stored) && ignores(a)
		return areIgnored || canonical(a) != canonical(b) || canonical(a) == canonical(stored)
	}
	for key := range partsA {
		if !fitsValue(partsS[key], partsA[key], partsB[key], ignores) {
			return false
		}
	}
	return maps.EqualFunc(partsS, partsA, anyValue)
}

// partsOf returns an object's fields by name, or an array's items by index.
func partsOf(value any) map[any]any {
	parts := map[any]any{}
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			parts[name] = field
		}
	case []any:
		for i, item := range v {
			parts[i] = item
		}
	}
	return parts
}

// isTime takes a number for a Unix time if it is within a year of the event.
func isTime(value any, recorded time.Time) bool {
	const yearSeconds = 366 * 24 * 60 * 60
	switch v := value.(type) {
	case string:
		return beginsWithDate.MatchString(v)
	case json.Number:
		n, err := v.Float64()
		isNear := func(perSecond float64) bool { return math.Abs(n/perSecond-float64(recorded.Unix())) < yearSeconds }
		return err == nil && slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, isNear)
	}
	return false
}
