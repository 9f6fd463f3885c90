package dryrun

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/spelling"
)

// Untouched says what is known of a view's rows to which no rule has applied.
type Untouched uint8

// The cases.
const (
	UntouchedMeant   Untouched = iota // they have the initial values, or are the states of a fold
	UntouchedEmpty                    // all their columns are NULL
	UntouchedOfEvent                  // each is the row of one event that the view ignores
)

// The events whose fields are kept as near names.
const (
	namedEventsMax = 20 // of each type
	fieldNamesMax  = 1000
)

// rowNotes finds the rows and columns of a view that stay empty.
type rowNotes struct {
	view    *Follower // nil: the observer has none
	sampled bool      // a row with a key may lack events

	mu     sync.Mutex
	ruled  map[string]int  // events with a rule, by type
	fields map[string]bool // of their data, at any depth
	hadRow bool            // at any time, or a failure

	rows      uint64
	filled    map[string]bool // the columns that have a value in some row
	untouched uint64
	ignored   map[string]bool // the types of the events that have begun those rows
	first     instance

	notedColumns map[string]bool // set by notes
}

func (n *rowNotes) watch(view *Follower, sampled bool) {
	if n.view == nil && view.Class == firn.ViewDefinition {
		n.view, n.ruled, n.fields, n.filled, n.ignored = view, map[string]int{}, map[string]bool{}, map[string]bool{}, map[string]bool{}
	}
	n.sampled = sampled
}

// addEvent takes an event, and whether it has left a row or a failure.
func (n *rowNotes) addEvent(e *firn.Event, hasRule, leftRow bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hadRow = n.hadRow || leftRow
	if !hasRule || len(n.ruled) >= metTypesMax {
		return
	}
	if n.ruled[e.Type]++; n.ruled[e.Type] <= namedEventsMax {
		data, _ := jsonvalue.Decode(e.Data) // other data has no fields
		n.addFields(data)
	}
}

func (n *rowNotes) addFields(data any) {
	switch data := data.(type) {
	case []any:
		for _, item := range data {
			n.addFields(item)
		}
	case map[string]any:
		for name, value := range data {
			if value != nil && len(n.fields) < fieldNamesMax {
				n.fields[name] = true
			}
			n.addFields(value)
		}
	}
}

// addRow takes a row that exists after the last event.
func (n *rowNotes) addRow(w *row, o *Options) {
	if n.view == nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rows++
	for i, value := range w.state.Columns() {
		if value != nil {
			n.filled[n.view.Columns[i]] = true
		}
	}
	if w.ignored != nil {
		n.untouched, n.ignored[w.ignored.Type] = n.untouched+1, true
		n.first.take(w.ignored, o)
	}
}

func (n *rowNotes) notes(o *Options) (notes []string) {
	if n.view == nil {
		return nil
	}
	mayLackEvents := n.sampled && n.view.Route != nil && n.view.Untouched != UntouchedOfEvent
	if n.untouched > 0 && !mayLackEvents {
		notes = append(notes, n.untouchedNote(o))
	}
	if o.examplesOnly {
		return notes
	}
	if len(n.ruled) > 0 && !n.hadRow {
		notes = append(notes, "the events produced no rows: every key or state is null")
	}
	n.notedColumns = map[string]bool{}
	for _, column := range n.view.Columns {
		if n.rows == 0 || n.filled[column] {
			continue
		}
		if why := n.whyEmpty(column, o); why != "" {
			n.notedColumns[column] = true
			notes = append(notes, fmt.Sprintf("the column %s is NULL in every row; %s", column, why))
		}
	}
	return notes
}

func (n *rowNotes) untouchedNote(o *Options) string {
	const typesMax = 5
	note := fmt.Sprintf("no rule has touched %d of %s%s; an event begins a row even if it is ignored", n.untouched, Count(n.rows, "row"), &n.first)
	if types := slices.Sorted(maps.Keys(n.ignored)); !o.NoValues {
		note += fmt.Sprintf(" (here %s)", clip(strings.Join(types[:min(len(types), typesMax)], ", ")))
	}
	if n.view.NamedFold != "" {
		return note + ". To leave such rows out, let the key select the types, or give the fold initial: null"
	}
	return note + ". To leave such rows out, set initial: null"
}

var (
	// copiesData matches a rule that can set fields which it does not name.
	copiesData = regexp.MustCompile(`^merge$|\$(event(\.data|\.metadata)?([^.\w]|$)|item|remembered)|[+*]=? *\(?\$|\.\[|\) *:|^\(?\$|setpath|_entries|fromjson`)

	assignedField = regexp.MustCompile(`\.(\w+) *(?:[-+*/|]|//)?=[^=]`)
)

// whyEmpty returns "" if the events that fill a column may be yet to come.
func (n *rowNotes) whyEmpty(column string, o *Options) string {
	const unset = "no state has a field of exactly that name"
	mentions := regexp.MustCompile(`(^|\W)` + regexp.QuoteMeta(column) + `(\W|$)`)
	names, isOpen := slices.Collect(maps.Keys(n.fields)), false
	for _, rule := range n.view.On {
		if mentions.MatchString(rule) {
			return ""
		}
		isOpen = isOpen || copiesData.MatchString(rule)
		for _, found := range assignedField.FindAllStringSubmatch(rule, -1) {
			if !slices.Contains(n.view.Columns, found[1]) {
				names = append(names, found[1])
			}
		}
	}
	near := spelling.Mistyped(column, names)
	switch {
	case near != "" && !o.NoValues:
		return fmt.Sprintf("%s; did you mean %s?", unset, near)
	case near != "" || !isOpen || n.fields[column]:
		return unset
	}
	return ""
}
