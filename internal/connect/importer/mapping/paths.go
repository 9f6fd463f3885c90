package mapping

import (
	"fmt"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// path is a flag that names a column or a member, and what it has found in the rows so far.
type path struct {
	flag, value string
	warns       bool // of rows without it, which nothing else would mention
	found       bool
	instead     string // what the first row has in its place; "": no row was seen
}

func pathsOf(o *Options) (paths []path) {
	for f := range fieldVersion + 1 {
		if value := o.selector(f); value != "" {
			paths = append(paths, path{flag: flagNames[f], value: value, warns: f > fieldType})
		}
	}
	for _, source := range o.Tags {
		paths = append(paths, path{flag: "tags", value: source})
	}
	return paths
}

// followPaths notes which flags find something in a row.
func (m *Mapper) followPaths(row *Row, e *importer.Event) {
	for i := range m.paths {
		p := &m.paths[i]
		if p.found && !p.warns {
			continue
		}
		text := p.value
		if p.flag == "tags" {
			_, text = splitSource(text, row.Columns)
		}
		instead := missingMember(text, row)
		if p.found = p.found || instead == ""; p.instead == "" {
			p.instead = instead
		}
		if instead != "" && p.warns {
			e.Warnings = append(e.Warnings, fmt.Sprintf("--%s %s finds nothing here, so the event gets no %[1]s from it", p.flag, p.value))
		}
	}
}

// missingMember returns "" if a selector leads to a value, be it null. Otherwise it says what is
// there instead.
func missingMember(text string, row *Row) string {
	s, ok := parseSelector(text, row.Columns)
	if !ok {
		return "there are only " + list(row.Columns)
	}
	if len(s.path) == 0 {
		return ""
	}
	v, at := row.Values[s.column], row.Columns[s.column]
	for _, name := range s.path {
		members, err := jsonline.Members([]byte(v.Text))
		if err != nil {
			return fmt.Sprintf("%.64q does not contain a JSON object", at)
		}
		inner := rowOf(members)
		i := indexOf(inner.Columns, name)
		if i < 0 {
			return fmt.Sprintf("%.64q has the fields %s", at, list(inner.Columns))
		}
		v, at = inner.Values[i], at+"."+name
	}
	return ""
}

// CheckPaths returns a *SetupError if a flag has found nothing in any row so far. Many rows
// have no value for a tag, so --tags is checked only if these were all rows.
func (m *Mapper) CheckPaths(allRows bool) error {
	for _, p := range m.paths {
		if !p.found && p.instead != "" && (allRows || p.flag != "tags") {
			return needs("", "--%s %s finds nothing: %s", p.flag, p.value, p.instead)
		}
	}
	return nil
}
