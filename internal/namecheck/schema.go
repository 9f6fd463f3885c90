package namecheck

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/schematype"
	"github.com/firndb/firn/internal/spelling"
)

// form is a type and a schema version. Version 0 is for all.
type form struct {
	Type    string
	Version uint32
}

func (f form) String() string {
	if f.Version > 1 {
		return fmt.Sprintf("%s version %d", f.Type, f.Version)
	}
	return f.Type
}

// Schema says which data the events of one type and version have.
type Schema struct {
	form
	category string // "": all
	data     func() *schematype.Type
}

// NewSchema takes a JSON Schema that is known to be valid.
func NewSchema(category, typ string, version uint32, text []byte) Schema {
	return Schema{form{typ, version}, category, sync.OnceValue(func() *schematype.Type {
		t, err := schematype.Parse(text)
		if err != nil || t.Kind == schematype.Never { // false retires a type, and says nothing of its stored events
			return schematype.Of(schematype.Unknown)
		}
		return t
	})}
}

func (s *Schema) covers(categories ...string) bool {
	return s.category == "" || slices.Contains(categories, "") || slices.Contains(categories, s.category)
}

// presence is what schemas say of a field or a value. Where any of several may apply, the greatest counts.
type presence uint8

const (
	noSchema presence = iota
	refused           // no new event can have it
	unlisted          // an open object lists only other fields
	unknown
	listed
)

// finding is the answer of schemas about a path, and perhaps a value at its end.
type finding struct {
	presence
	forms []string // whose schemas lack it

	step            int      // at which they do; the length of the path for the value
	names, required []string // what they have there instead

	types []*schematype.Type // of a listed field
}

func (f *finding) isLack() bool { return f.presence == refused || f.presence == unlisted }

// or returns the finding for events that fit either of two schemas.
func (f finding) or(other finding) finding {
	if !f.isLack() || !other.isLack() {
		return slices.MaxFunc([]finding{f, other}, func(a, b finding) int { return cmp.Compare(a.presence, b.presence) })
	}
	if other.step > f.step {
		f, other = other, f
	}
	if f.presence = max(f.presence, other.presence); other.step == f.step {
		f.forms, f.names, f.required = slices.Concat(f.forms, other.forms), slices.Concat(f.names, other.names), slices.Concat(f.required, other.required)
	}
	return f
}

// lookUp follows the path of a mention into a type.
func lookUp(root *schematype.Type, m *jq.Mention) finding {
	options, lack := root.Alternatives(), refused
	for i, name := range m.Path {
		f := finding{step: i}
		var next []*schematype.Type
		for _, t := range options {
			parts := partsAt(t, name)
			if next = append(next, parts...); parts == nil && t.Kind == schematype.Object && t.Others.Kind != schematype.Never {
				lack = unlisted
			}
			for _, field := range t.Fields {
				if f.names = append(f.names, field.Name); field.Required {
					f.required = append(f.required, field.Name)
				}
			}
		}
		if f.presence = lack; next == nil {
			return f
		}
		if options = schematype.UnionOf(next...).Alternatives(); slices.ContainsFunc(options, isUnknown) && !slices.Contains(f.names, name) {
			return finding{presence: unknown}
		}
	}
	return lookUpValue(options, m, lack)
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

func lookUpValue(options []*schematype.Type, m *jq.Mention, lack presence) finding {
	var values []string
	for _, t := range options {
		if values = append(values, t.Values...); m.Value != "" && (isUnknown(t) || t.Kind == schematype.String && t.Values == nil) {
			return finding{presence: unknown}
		}
	}
	switch {
	case m.Value == "" || matchesAny(m, values):
		return finding{presence: listed, types: options}
	case values == nil:
		return finding{presence: unknown}
	}
	return finding{presence: lack, step: len(m.Path), names: values}
}

// schemasOf returns those that events of a form must fit: that of their category, and that for all.
func (d *Declared) schemasOf(category string, of form) []Schema {
	return slices.DeleteFunc(slices.Clone(d.Schemas), func(s Schema) bool { return s.form != of || s.category != "" && s.category != category })
}

// inStored looks a mention up in the events that are stored with a type and a version.
func (d *Declared) inStored(category string, of form, m *jq.Mention) finding {
	strictest := []presence{refused, listed, unlisted, unknown}
	f := finding{presence: unknown}
	for _, s := range d.schemasOf(category, of) {
		if own := lookUp(s.data(), m); slices.Index(strictest, own.presence) < slices.Index(strictest, f.presence) {
			f, f.forms = own, []string{of.String()}
		}
	}
	return f
}

// inUpcast looks a mention up in the events that readers get with a type. A field of an earlier version
// reaches them unless a step takes it away.
func (d *Declared) inUpcast(category, typ string, m *jq.Mention) (f finding) {
	for _, stored := range d.forms(category) {
		today, steps := d.upcast(category, stored)
		if today.Type != typ {
			continue
		}
		f = f.or(d.inStored(category, today, m))
		if old := d.inStored(category, stored, m); old.presence == listed && !slices.ContainsFunc(steps, func(s *step) bool { return s.takes(m.Path) }) {
			return old
		}
	}
	return f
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
