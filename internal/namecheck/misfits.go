package namecheck

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/schematype"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/upcaster"
)

// Misfits describes the type, fields and values of an event that its schemas lack. A missing field is not
// among them, because a test gives only those that it needs.
func (d *Declared) Misfits(e *firn.Event) (all []string) {
	category, stored := firn.Category(e.Stream), form{e.Type, max(e.Schema, 1)}
	if len(d.schemasOf(category, stored)) == 0 {
		if _, steps := d.upcast(category, stored); steps != nil || len(d.schemasOf(category, form{upcaster.Undeclared, 1})) == 0 {
			return nil
		}
		hint := Verdict{Hint: Hint(e.Type, d.schemaTypes([]string{category}))}
		return []string{fmt.Sprintf("version %d has no schema, and the category requires one%s", stored.Version, hint.After(""))}
	}
	var visit func(value any, path, siblings []string)
	visit = func(value any, path, siblings []string) {
		text, _ := value.(string)
		f := d.inStored(category, stored, &jq.Mention{Path: path})
		if f.isLack() {
			name, parent := path[len(path)-1], slices.Clip(path[:len(path)-1])
			missing := slices.DeleteFunc(slices.Clone(f.names), func(other string) bool { return slices.Contains(siblings, other) })
			if f.presence == refused || spelling.Mistyped(name, missing) != "" {
				hint := hintAmong(name, f.names, func(name string) string { return pointerTo(append(parent, name)) })
				all = append(all, fmt.Sprintf("it has %s, which its schema lacks; %s", pointerTo(path), hint))
			}
			return
		}
		if f.types != nil && !slices.ContainsFunc(f.types, func(t *schematype.Type) bool { return hasKind(value, t.Kind) }) {
			if path != nil { // a test may leave the data out
				all = append(all, pointerTo(path)+" has a JSON type that its schema refuses")
			}
			return
		}
		if f = d.inStored(category, stored, &jq.Mention{Path: path, Value: text}); f.presence == refused {
			all = append(all, fmt.Sprintf("it has %q at %s, which its schema lacks; %s", text, pointerTo(path), hintAmong(text, f.names, strconv.Quote)))
		}
		items, _ := value.([]any)
		for _, item := range items {
			visit(item, append(slices.Clip(path), jq.AnyItem), nil)
		}
		fields, _ := value.(map[string]any)
		names := keysOf(fields)
		for _, name := range names {
			visit(fields[name], append(slices.Clip(path), name), names)
		}
	}
	data, _ := jq.Decode(e.Data) // what is not JSON has no names
	visit(data, nil, nil)
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

func hasKind(value any, kind schematype.Kind) bool {
	own := schematype.Number
	switch value.(type) {
	case nil:
		own = schematype.Null
	case bool:
		own = schematype.Boolean
	case string:
		own = schematype.String
	case []any:
		own = schematype.Array
	case map[string]any:
		own = schematype.Object
	}
	return kind == own || kind == schematype.Unknown || kind == schematype.Integer && own == schematype.Number
}
