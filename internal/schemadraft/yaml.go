package schemadraft

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// writer writes one schema as YAML.
type writer struct {
	strings.Builder
	depthMax int
	doubts   []string
}

var (
	plainScalar = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_.-]*$`)
	keyword     = regexp.MustCompile(`(?i)^(null|true|false|y|n|yes|no|on|off)$`)
)

// scalar keeps a name on one line, and a string. YAML has all of Go's escapes.
func scalar(name string) string {
	if plainScalar.MatchString(name) && !keyword.MatchString(name) {
		return name
	}
	return strconv.Quote(name)
}

func list(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = scalar(name)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

func (w *writer) line(indent int, format string, args ...any) {
	fmt.Fprintf(w, strings.Repeat("  ", indent)+format+"\n", args...)
}

// schema writes a key, and the schema of the values at a path as its value.
func (w *writer) schema(indent int, key string, v *values, path []string) {
	doubt := func(text string) {
		place := "the data"
		if path != nil {
			place = strconv.Quote("/" + strings.Join(path, "/"))
		}
		w.doubts = append(w.doubts, place+" "+text)
	}
	if v.isSkipped || len(path) > w.depthMax {
		doubt("is too large or too deep to describe, so any value is accepted")
		w.line(indent, "%s: true", key)
		return
	}
	if v.kinds == null {
		doubt("is always null, so its type is unknown")
		w.line(indent, "%s: true", key)
		return
	}
	if mixed := v.kinds.names(null); len(mixed) > 1 {
		doubt("has several types: " + strings.Join(mixed, ", "))
	}
	v.hideIDs(path == nil)
	if path != nil || v.others != nil { // events of one type may each set other fields
		v.hideKeys()
	}
	names := v.kinds.names(0)
	keywords := []string{"type: " + list(names)}
	if len(names) == 1 {
		keywords[0] = "type: " + names[0]
	}
	if v.hasLong && v.kinds&number == 0 {
		keywords = append(keywords, "format: int64")
	} else if v.kinds&text != 0 && !v.hasPlainText {
		keywords = append(keywords, "format: date-time")
	}
	hasFields := v.kinds&object != 0 && (len(v.fields) > 0 || v.others != nil || path == nil)
	if v.kinds&array != 0 && v.items == nil || v.kinds&object != 0 && !hasFields {
		doubt("is always empty, so its content is unknown")
	}
	if !hasFields && v.items == nil {
		w.line(indent, "%s: {%s}", key, strings.Join(keywords, ", "))
		return
	}
	w.line(indent, "%s:", key)
	for _, line := range keywords {
		w.line(indent+1, "%s", line)
	}
	if v.items != nil {
		w.schema(indent+1, "items", v.items, append(slices.Clip(path), "*"))
	}
	if v.others != nil {
		doubt("is taken for a map, because its keys look like data")
	}
	if hasFields {
		w.object(indent+1, v, path)
	}
}

func (w *writer) object(indent int, v *values, path []string) {
	if required := slices.DeleteFunc(v.names(), v.isOptional); len(required) > 0 {
		w.line(indent, "required: %s", list(required))
	}
	if v.others == nil {
		w.line(indent, "additionalProperties: false")
	} else {
		w.schema(indent, "additionalProperties", v.others, append(slices.Clip(path), "*"))
	}
	if len(v.fields) > 0 {
		w.line(indent, "properties:")
	}
	for _, name := range v.names() {
		w.schema(indent+1, scalar(name), v.fields[name], append(slices.Clip(path), name))
	}
}
