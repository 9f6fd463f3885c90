package mapping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// selector finds a value in a row.
type selector struct {
	column   int      // or wholeRow, or constant
	path     []string // of members within the column
	constant string
}

const (
	wholeRow = -1
	constant = -2
)

// parseSelector reads a selector as [Options] describes it. It reports whether the column exists.
func parseSelector(text string, columns []string) (selector, bool) {
	if value, ok := strings.CutPrefix(text, "="); ok {
		return selector{column: constant, constant: value}, true
	}
	if text == "." {
		return selector{column: wholeRow}, true
	}
	if i := slices.Index(columns, text); i >= 0 {
		return selector{column: i}, true
	}
	path := strings.Split(strings.TrimPrefix(text, "."), ".")
	i := indexOf(columns, path[0])
	return selector{column: i, path: path[1:]}, i >= 0
}

func (s *selector) isColumn() bool { return s.column >= 0 && len(s.path) == 0 }

func (s *selector) get(row *Row) Value {
	switch s.column {
	case constant:
		return Value{s.constant, Cell}
	case wholeRow:
		return row.object()
	}
	v := row.Values[s.column]
	for _, name := range s.path {
		v = v.member(name)
	}
	return v
}

// layout says where the fields are in rows with certain columns.
type layout struct {
	system  *system
	columns []string
	fields  [fieldCount][]selector // the first one that finds a value counts
	labels  [fieldCount]string     // for messages: "column 5 (data)"
	tags    int                    // the column of that name; -1: none
	others  []int                  // the columns that no field takes, sorted by name
	names   []string               // under which the columns are kept
}

// processLogTime is the column of the time in the logs of process mining (XES).
const processLogTime = "time:timestamp"

func newLayout(s *system, o *Options, row *Row) *layout {
	l := &layout{system: s, columns: row.Columns, names: row.Columns, tags: indexOf(row.Columns, tagsColumn)}
	for f := range fieldCount {
		if given := o.selector(f); given != "" {
			l.add(f, given, row)
		}
	}
	for f := range fieldCount {
		for candidate := range strings.FieldsSeq(s.columns[f]) {
			if o.selector(f) == "" && l.column(f) < 0 && !l.takes(indexOf(row.Columns, candidate)) {
				l.add(f, candidate, row)
			}
		}
	}
	if s == generic && o.Time == "" && l.column(fieldTime) < 0 {
		l.add(fieldTime, processLogTime, row)
	}
	if s != rails { // Rails' two tables share names
		l.names = uniqueNames(row.Columns)
	}
	ignored := strings.Fields(s.ignored)
	for i, name := range l.names {
		if !slices.Contains(ignored, name) && o.Data != "." && name != "" && !l.takes(i) && slices.Index(l.names, name) == i {
			l.others = append(l.others, i)
		}
	}
	slices.SortFunc(l.others, func(a, b int) int { return cmp.Compare(l.names[a], l.names[b]) })
	return l
}

// uniqueNames calls the fifth column column5 if it has no name, and note_5 if its name is taken.
func uniqueNames(columns []string) []string {
	names := slices.Clone(columns)
	for i, name := range columns {
		if name != "" && slices.Index(columns, name) == i {
			continue
		}
		if names[i] = fmt.Sprintf("%s_%d", name, i+1); name == "" {
			names[i] = fmt.Sprintf("column%d", i+1)
		}
		for slices.Contains(columns, names[i]) {
			names[i] += "_"
		}
	}
	return names
}

func (l *layout) add(f field, text string, row *Row) {
	s, ok := parseSelector(text, row.Columns)
	if !ok {
		return
	}
	l.fields[f] = append(l.fields[f], s)
	if l.labels[f] = "column " + text; s.isColumn() && row.Delimited {
		l.labels[f] = fmt.Sprintf("column %d (%s)", s.column+1, text)
	}
}

// column returns the column that a field takes as a whole; -1: none.
func (l *layout) column(f field) int {
	if n := len(l.fields[f]); n > 0 && l.fields[f][n-1].isColumn() {
		return l.fields[f][n-1].column
	}
	return -1
}

func (l *layout) takes(column int) bool {
	for f := range fieldCount {
		if column >= 0 && l.column(f) == column {
			return true
		}
	}
	return false
}

func (l *layout) get(f field, row *Row) Value {
	for i := range l.fields[f] {
		v := l.fields[f][i].get(row)
		if v.Kind == Quoted && f > fieldData { // no time, id or version is called NULL
			continue
		}
		if v.Text != "" || v.Kind == String {
			return v
		}
	}
	return Value{}
}

// check returns a *SetupError if a column is missing or ambiguous. Only the first row must have
// the optional columns that flags name: JSON objects often leave out what is null.
func (l *layout) check(o *Options, isFirst bool) error {
	var missing, flags []string
	for f := range fieldVersion + 1 {
		name, given := flagNames[f], o.selector(f)
		switch i := l.column(f); {
		case i >= 0 && l.system != rails && slices.Contains(l.columns[i+1:], l.columns[i]): // Rails' two tables share names
			return needs("", "two columns are called %q; rename the one that is not the event's %s", l.columns[i], name)
		case len(l.fields[f]) > 0, f == fieldData && given == "" && len(l.fields[fieldBinaryData]) > 0:
		case given != "" && (isFirst || f <= fieldData):
			return needs("", "--%s names the column %q, which is not among %s; write a constant as '=%[2]s'", name, given, list(l.columns))
		case f <= fieldData:
			missing, flags = append(missing, name), append(flags, "--"+name+" COLUMN")
		}
	}
	switch {
	case len(missing) == 0:
		return nil
	case l.system == rails && missing[0] == "stream":
		return needs("", "Rails Event Store's table event_store_events has no stream column; use firn import --from postgres://…, export it with stream and position from event_store_events_in_streams, or use --stream COLUMN")
	}
	hint := ""
	if slices.Contains(missing, "data") {
		hint = " (--data . takes the whole row)"
	}
	return needs(strings.Join(flags, " "), "a column for the %s is missing among %s%s", strings.Join(missing, " and the "), list(l.columns), hint)
}

// list shows the names of columns.
func list(columns []string) string { return fmt.Sprintf("%.400q", strings.Join(columns, ", ")) }
