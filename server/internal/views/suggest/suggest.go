// Package suggest writes the definition of a view that fits a sample of a category's events.
//
// It takes the sample, chooses a column for each field, and writes the rule that fills the columns.
// Whatever it guesses or leaves out is named in a comment.
package suggest

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/server/internal/views/definition"
)

// The bounds of a suggestion.
const (
	typesMax      = 30
	fieldsMax     = definition.ColumnsMax - typesMax - 1
	frequentShare = 0.02 // of the sampled streams
	listedNames   = 200  // in one comment
)

// View returns a definition that merges the data of a category's events, and keeps the time of
// each frequent type. Its comments name what is left out, and what is a guess.
func View(ctx context.Context, category string, read func(context.Context, firn.Query) iter.Seq2[firn.Event, error]) ([]byte, error) {
	s, err := takeSample(ctx, category, read)
	if err != nil {
		return nil, err
	}
	if s.events == 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "the category %.64q has no events; a category is the part of a stream's name before the first '-', and firn streams lists the streams", category)
	}
	fields := slices.DeleteFunc(s.frequentFields(), (*sampledField).isEmpty)
	fields = fields[:min(len(fields), fieldsMax)]
	clock, usual := findClock(fields), findNotation(fields)
	columns := make([]column, len(fields))
	for i, f := range fields {
		columns[i] = f.column(clock, usual)
	}
	// The rarest types and fields give way until the rule is short enough.
	for types := s.frequentTypes(); ; {
		g := newSuggestion(s, columns, types)
		switch {
		case len(g.rule.entries) == 0 || len(g.on) <= jq.ExpressionBytes:
			return g.yaml(category), nil
		case len(types) > len(columns)/10:
			rarest := slices.MinFunc(types, func(a, b string) int { return len(s.types[a]) - len(s.types[b]) })
			types = slices.DeleteFunc(types, func(typ string) bool { return typ == rarest })
		default:
			columns = columns[:len(columns)-1]
		}
	}
}

// suggestion is a definition with some of a sample's fields and types.
type suggestion struct {
	sample   *sample
	columns  []column
	lastType string
	times    []typeTime
	names    []string // of all these
	rule     rule
	on       string
}

func newSuggestion(s *sample, columns []column, types []string) *suggestion {
	g := &suggestion{sample: s, columns: columns, rule: rule{sample: s, functions: map[string]bool{}, missing: map[string]bool{}}}
	for i := range columns {
		c := &columns[i]
		c.name = ""
		if definition.IsColumnName(c.field.name) && !g.hasColumn(c.field.name) {
			c.name, g.names = c.field.name, append(g.names, c.field.name)
		}
	}
	for i := range columns {
		if columns[i].name == "" {
			columns[i].name = g.newName(identifier(columns[i].field.name, "field"))
		}
		g.rule.add(&columns[i])
	}
	g.lastType = g.newName("last_type")
	for _, typ := range types {
		g.times = append(g.times, typeTime{typ, g.newName(identifier(typ, "event") + "_at")})
	}
	g.on = g.rule.yaml(g.lastType, g.times)
	return g
}

func (g *suggestion) hasColumn(name string) bool {
	return slices.ContainsFunc(g.names, func(other string) bool { return strings.EqualFold(name, other) })
}

// newName returns the name for a column that no field of the data overwrites.
func (g *suggestion) newName(base string) string {
	name := base
	for n := 2; g.hasColumn(name) || g.sample.fields[name] != nil; n++ {
		name = base + "_" + strconv.Itoa(n)
	}
	g.names = append(g.names, name)
	return name
}

func (g *suggestion) yaml(category string) []byte {
	var text []byte
	for _, paragraph := range slices.Concat(g.notes(), g.omissions()) {
		text = appendComment(text, paragraph)
	}
	text = fmt.Appendf(text, "view: %s\ncategory: %s\non:\n%scolumns:\n", viewName(category), yamlText(category), g.on)
	for _, c := range g.columns {
		if strings.Contains(c.typ, "%") { // a format can have any character
			c.typ = strconv.Quote(c.typ)
		}
		text = fmt.Appendf(text, "  %s: %s\n", yamlText(c.name), c.typ)
	}
	text = fmt.Appendf(text, "  %s: text\n", g.lastType)
	for _, t := range g.times {
		text = fmt.Appendf(text, "  %s: time\n", t.column)
	}
	return text
}

// notes returns what the reader must know about the columns. The command line repeats the
// paragraphs that begin with "Check:".
func (g *suggestion) notes() []string {
	s := g.sample
	notes := []string{fmt.Sprintf("Made from all events of the category (%d).", s.events)}
	if !s.complete {
		notes[0] = fmt.Sprintf("Check: the sample has only the %d oldest and newest events. A field that only others have gets no column.", s.events)
	}
	if s.isTable() {
		notes = append(notes, "An empty cell (null) keeps the earlier value. In firn state it removes the field.",
			"A column that you add needs a line in the rule too.")
	}
	for _, c := range g.columns {
		if c.name != c.field.name {
			notes = append(notes, fmt.Sprintf("Check: %.64q is the column %s, because its own name is taken or not allowed.", c.field.name, c.name))
		}
		if c.doubt != "" {
			notes = append(notes, fmt.Sprintf("Check: %.64q %s", c.field.name, c.doubt))
		}
	}
	return notes
}

// omissions returns the paragraphs on what has no column.
func (g *suggestion) omissions() (notes []string) {
	list := func(what string, names []string) {
		var quoted []string
		for _, name := range names[:min(len(names), listedNames)] {
			quoted = append(quoted, fmt.Sprintf("%.64q", name))
		}
		if len(names) > listedNames {
			quoted = append(quoted, fmt.Sprintf("and %d more", len(names)-listedNames))
		}
		if len(names) > 0 {
			notes = append(notes, what+": "+strings.Join(quoted, ", ")+".")
		}
	}
	var empty, others []string
	for _, f := range g.sample.frequentFields() {
		if f.isEmpty() {
			empty = append(empty, f.name)
		} else {
			others = append(others, f.name)
		}
	}
	list("Check: left out, because they are always empty", empty)
	list("Check: left out, because the view has no room for more fields", others[len(g.columns):])
	list("Check: left out, because the import has put them into $event.metadata.imported", slices.Sorted(maps.Keys(g.sample.kept)))
	list("Left out: the times of the rarer types", slices.DeleteFunc(slices.Clone(g.sample.order), func(typ string) bool {
		return slices.ContainsFunc(g.times, func(t typeTime) bool { return t.typ == typ })
	}))
	if g.sample.odd {
		notes = append(notes, "Check: data that is not a JSON object is left out.")
	}
	return notes
}

// commentWord matches what is not split between lines: a word, with any quotation or parentheses.
var commentWord = regexp.MustCompile(`(?:"(?:[^"\\]|\\.)*"|\([^()"]*\)|\S)+`)

// appendComment appends a paragraph. Its further lines are indented.
func appendComment(text []byte, paragraph string) []byte {
	const width = 100
	line := "#"
	for _, word := range commentWord.FindAllString(strings.Map(printable, paragraph), -1) {
		if len(line)+len(word) >= width {
			text, line = append(text, line+"\n"...), "#  "
		}
		line += " " + word
	}
	return append(text, line+"\n"...)
}

func printable(c rune) rune {
	if strconv.IsPrint(c) {
		return c
	}
	return '?'
}
