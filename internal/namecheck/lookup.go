package namecheck

import (
	"slices"
	"strings"

	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/schematype"
	"github.com/firndb/firn/internal/spelling"
)

// fieldStatus is what schemas say of a field or a value. Where any of several may apply, the greatest counts.
type fieldStatus uint8

const (
	noSchema fieldStatus = iota
	refused              // no new event can have it
	unlisted             // an open object lists only other fields
	unknown
	listed
)

// lookup is the result of looking for a path in schemas, and perhaps for a value at its end.
type lookup struct {
	status fieldStatus

	// If it is missing:
	schemas         []string // that lack it
	stepsLeft       int      // of the path, from the first that is missing; 0: only the value is
	names, required []string // what the schemas have in that place
}

func (l lookup) isMissing() bool { return l.status == refused || l.status == unlisted }

// or returns the result for events that fit either of two schemas. If both lack the path, the one that has
// more of it describes the mistake.
func (l lookup) or(other lookup) lookup {
	if !l.isMissing() || !other.isMissing() {
		if other.status > l.status {
			return other
		}
		return l
	}
	if other.stepsLeft < l.stepsLeft {
		l, other = other, l
	}
	if l.status = max(l.status, other.status); other.stepsLeft == l.stepsLeft {
		l.schemas, l.names, l.required = union(l.schemas, other.schemas), union(l.names, other.names), union(l.required, other.required)
	}
	return l
}

// union returns the names of both, sorted.
func union(a, b []string) []string {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// lookUp follows the path of a mention into a type.
func lookUp(root *schematype.Type, m *jq.Mention) lookup {
	options, ifMissing := root.Alternatives(), refused
	for i, name := range m.Path {
		var next []*schematype.Type
		for _, t := range options {
			parts := partsAt(t, name)
			if next = append(next, parts...); parts == nil && t.Kind == schematype.Object && t.Others.Kind != schematype.Never {
				ifMissing = unlisted
			}
		}
		if next == nil {
			return missingAmong(options, ifMissing, len(m.Path)-i)
		}
		isListed := slices.ContainsFunc(options, func(t *schematype.Type) bool { return t.Field(name) != nil })
		if options = schematype.UnionOf(next...).Alternatives(); slices.ContainsFunc(options, isUnknown) && !isListed {
			return lookup{status: unknown}
		}
	}
	return lookUpValue(options, m, ifMissing)
}

func missingAmong(options []*schematype.Type, status fieldStatus, stepsLeft int) lookup {
	l := lookup{status: status, stepsLeft: stepsLeft}
	for _, t := range options {
		for _, field := range t.Fields {
			if l.names = append(l.names, field.Name); field.Required {
				l.required = append(l.required, field.Name)
			}
		}
	}
	return l
}

func isUnknown(t *schematype.Type) bool { return t.Kind == schematype.Unknown }

// partsAt returns the types that a step of a path may select; nil if the type lacks that part.
func partsAt(t *schematype.Type, name string) (parts []*schematype.Type) {
	isIndex := name == jq.AnyItem || strings.Trim(name, "-0123456789") == ""
	switch {
	case t.Kind == schematype.Array && isIndex:
		return []*schematype.Type{t.Items}
	case t.Kind == schematype.Object && name == jq.AnyItem:
		for _, field := range t.Fields {
			parts = append(parts, field.Type)
		}
		return append(parts, t.Others)
	case t.Field(name) != nil:
		return []*schematype.Type{t.Field(name).Type}
	case t.Kind == schematype.Object && t.Others.Kind != schematype.Never && (t.Fields == nil || !isUnknown(t.Others)):
		return []*schematype.Type{t.Others}
	case isUnknown(t), name == jq.AnyItem && t.Kind != schematype.Null: // index also searches a string
		return []*schematype.Type{schematype.Of(schematype.Unknown)}
	}
	return nil
}

func lookUpValue(options []*schematype.Type, m *jq.Mention, ifMissing fieldStatus) lookup {
	var values []string
	for _, t := range options {
		if values = append(values, t.Values...); m.Value != "" && (isUnknown(t) || t.Kind == schematype.String && t.Values == nil) {
			return lookup{status: unknown}
		}
	}
	switch {
	case m.Value == "" || matchesAny(m, values):
		return lookup{status: listed}
	case values == nil:
		return lookup{status: unknown}
	}
	return lookup{status: ifMissing, names: values}
}

// hintAmong says what may have been meant by a name that a schema lacks. written shows a name.
func hintAmong(name string, names []string, written func(string) string) string {
	const listedMax = 8
	if near := spelling.Nearest(name, names); near != "" {
		return "did you mean " + written(near) + "?"
	}
	if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) == 0 || len(names) > listedMax {
		return "correct it, or add it to the schema"
	}
	if len(names) == 1 {
		return "use " + written(names[0]) + ", or add it to the schema"
	}
	return "use one of " + strings.Join(names, ", ") + ", or add it to the schema"
}
