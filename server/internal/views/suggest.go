package views

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/decimal"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// The bounds of a suggestion.
const (
	sampleEvents     = 20_000
	sampleBytes      = 16 << 20
	suggestedMembers = 40
	suggestedTypes   = 30
	frequentShare    = 0.02 // of the sampled streams
)

// sample is what some events of a category look like.
type sample struct {
	streams  map[string]bool
	members  map[string]*sampledMember
	types    map[string]map[string]bool // the streams that have each
	order    []string                   // of the types, as they first came
	occurred bool                       // an event says when it happened
	odd      bool                       // an event has data that is no object
}

// sampledMember is a member of the events' data, and so of the merged states.
type sampledMember struct {
	column
	count int
}

// Suggest returns a definition that merges the data of a category's events, and keeps the time of
// each frequent type. It looks at the oldest and at the newest events.
func Suggest(ctx context.Context, category string, read func(context.Context, firn.Query) iter.Seq2[firn.Event, error]) ([]byte, error) {
	s := sample{streams: map[string]bool{}, members: map[string]*sampledMember{}, types: map[string]map[string]bool{}}
	var seen firn.Position
	for _, backwards := range []bool{false, true} {
		bytes := 0
		for e, err := range read(ctx, firn.Query{Category: category, Backwards: backwards, Limit: sampleEvents / 2}) {
			if err != nil && !errors.Is(err, firn.ErrNotFound) {
				return nil, err
			}
			if err != nil || backwards && e.Position <= seen || bytes > sampleBytes/2 {
				break
			}
			if bytes += len(e.Data); !backwards {
				seen = e.Position
			}
			s.add(&e)
		}
	}
	if len(s.streams) == 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "the category %.64q has no events; a category is the part of a stream's name before the first '-', and firn streams lists the streams", category)
	}
	return s.definition(category), nil
}

func (s *sample) add(e *firn.Event) {
	if s.types[e.Type] == nil {
		s.types[e.Type], s.order = map[string]bool{}, append(s.order, e.Type)
	}
	s.streams[e.Stream], s.types[e.Type][e.Stream] = true, true
	s.occurred = s.occurred || !e.Occurred.IsZero() && !e.Occurred.Equal(e.Time)
	text, _ := dataOrNull(e).(string)
	data, _ := jq.Decode([]byte(text)) // nil if there is none
	members, isObject := data.(map[string]any)
	s.odd = s.odd || data != nil && !isObject
	for name, value := range members {
		if value == nil {
			continue
		}
		if s.members[name] == nil {
			s.members[name] = &sampledMember{column: columnFor(value)}
		}
		s.members[name].count++
		s.members[name].widen(columnFor(value))
	}
}

// columnFor returns the narrowest column that holds a value.
func columnFor(value any) column {
	switch value := value.(type) {
	case bool:
		return column{typ: firn.BooleanColumn}
	case string:
		if _, ok := sqlfunc.ParseTime(value); ok {
			return column{typ: firn.TimeColumn}
		}
		return column{typ: firn.TextColumn}
	case json.Number:
		_, fraction, _ := strings.Cut(string(value), ".")
		_, exact := decimal.Parse(string(value))
		if _, err := value.Int64(); err == nil {
			return column{typ: firn.IntegerColumn}
		} else if exact && fraction != "" && len(fraction) <= 4 {
			return column{typ: firn.DecimalColumn, places: len(fraction)}
		} else if _, err := value.Float64(); err == nil && fraction != "" {
			return column{typ: firn.RealColumn}
		}
	}
	return column{typ: firn.JSONColumn}
}

// widen makes a column hold the values of another too.
func (c *column) widen(other column) {
	c.places = max(c.places, other.places)
	for _, wider := range [][]firn.ColumnType{{firn.IntegerColumn, firn.DecimalColumn, firn.RealColumn}, {firn.TimeColumn, firn.TextColumn}} {
		if i, k := slices.Index(wider, c.typ), slices.Index(wider, other.typ); i >= 0 && k >= 0 {
			c.typ = wider[max(i, k)]
			return
		}
	}
	if c.typ != other.typ {
		c.typ = firn.JSONColumn
	}
}

func (s *sample) definition(category string) []byte {
	var rules, columns strings.Builder
	taken := map[string]bool{}
	byCount := func(a, b string) int { return cmp.Compare(s.members[b].count, s.members[a].count) }
	names := slices.SortedStableFunc(slices.Values(slices.Sorted(maps.Keys(s.members))), byCount)
	for _, name := range names[:min(len(names), suggestedMembers)] {
		c := s.members[name]
		if _, err := newColumn(name, string(c.typ)); err != nil || taken[strings.ToLower(name)] {
			continue
		}
		taken[strings.ToLower(name)] = true
		typ := string(c.typ)
		if c.typ == firn.DecimalColumn && c.places > 2 {
			typ += fmt.Sprintf("(%d)", c.places)
		}
		fmt.Fprintf(&columns, "  %s: %s\n", yamlText(name), typ)
	}
	own := func(name, typ string) string { // a column that no member of the data overwrites
		for n, base := 2, name; taken[name] || s.members[name] != nil; n++ {
			name = base + "_" + strconv.Itoa(n)
		}
		taken[name] = true
		fmt.Fprintf(&columns, "  %s: %s\n", name, typ)
		return name
	}
	merge, when := ". + $event.data", "$event.time"
	if s.odd {
		merge = ". + (($event.data | objects) // {})"
	}
	if s.occurred {
		when = "($event.occurred // $event.time)"
	}
	merge += fmt.Sprintf(" | .%s = $event.type", own("last_type", "text"))
	for _, typ := range s.frequentTypes() {
		fmt.Fprintf(&rules, "  %s: >-\n    %s | .%s = %s\n", yamlText(typ), merge, own(identifier(typ, "event")+"_at", "time"), when)
	}
	return fmt.Appendf(nil, "view: %s\ncategory: %s\non:\n%s  \"*\": >-\n    %s\ncolumns:\n%s", suggestedName(category), yamlText(category), &rules, merge, &columns)
}

// frequentTypes returns the types that the most streams have, in the order in which they first came.
func (s *sample) frequentTypes() []string {
	byStreams := func(a, b string) int { return cmp.Compare(len(s.types[b]), len(s.types[a])) }
	most := slices.SortedStableFunc(slices.Values(s.order), byStreams)
	most = most[:min(len(most), suggestedTypes)]
	return slices.DeleteFunc(slices.Clone(s.order), func(typ string) bool {
		return typ == "*" || !slices.Contains(most, typ) || float64(len(s.types[typ])) < frequentShare*float64(len(s.streams))
	})
}

var (
	wordStart = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])`)
	plainYAML = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_ .-]*[A-Za-z0-9]$`)
)

// identifier turns text such as OrderPlaced into a plain name in SQL and jq: order_placed.
func identifier(text, otherwise string) string {
	const bytesMax = 48
	text = strings.Map(func(c rune) rune {
		if unicode.IsMark(c) {
			return -1
		}
		return c
	}, norm.NFD.String(text))
	words := strings.FieldsFunc(strings.ToLower(wordStart.ReplaceAllString(text, "$1$3 $2$4")), func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < '0' || c > '9')
	})
	if len(words) == 0 || words[0][0] <= '9' {
		words = append([]string{otherwise}, words...)
	}
	for len(words) > 1 && len(strings.Join(words, "_")) > bytesMax {
		words = words[:len(words)-1]
	}
	return fmt.Sprintf("%.*s", bytesMax, strings.Join(words, "_"))
}

// suggestedName returns the plural of a category, which is also no keyword as order and group are.
func suggestedName(category string) string {
	name := identifier(category, "stream")
	switch stem, endsWithY := strings.CutSuffix(name, "y"); {
	case endsWithY && !strings.ContainsAny(stem[max(0, len(stem)-1):], "aeiou"):
		name = stem + "ies"
	case slices.ContainsFunc([]string{"ss", "x", "ch", "sh"}, func(end string) bool { return strings.HasSuffix(name, end) }):
		name += "es"
	case !strings.HasSuffix(name, "s"):
		name += "s"
	}
	if isSQLiteName(name) || slices.Contains([]string{eventsTable, "values", "exists", "as", "is"}, name) {
		return "all_" + name
	}
	return name
}

// yamlText quotes text unless YAML reads it as it is.
func yamlText(text string) string {
	if plainYAML.MatchString(text) && !strings.EqualFold(text, "null") {
		return text
	}
	return strconv.Quote(text)
}
