package namecheck

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/upcaster"
)

// Misfits describes the type, fields and texts of an event that its schemas lack. A missing field is not
// among them, because a test gives only those that it needs.
func (s *Schemas) Misfits(e *firn.Event) []string {
	category, stored := firn.Category(e.Stream), typeVersion{e.Type, max(e.Schema, 1)}
	if s.hasVersion(category, stored) {
		data, _ := jq.Decode(e.Data) // what is not JSON has no names
		return union(misfitsIn(data, nil, nil, func(m *jq.Mention) lookup { return s.inStored(category, stored, m) }), nil)
	}
	if s.upcasters.For(category).Applies(e.Type, e.Schema) || !s.hasVersion(category, typeVersion{upcaster.Undeclared, 1}) {
		return nil
	}
	hint := Verdict{Hint: Hint(e.Type, s.types([]string{category}))}
	return []string{fmt.Sprintf("version %d has no schema, and the category requires one%s", stored.Version, hint.After(""))}
}

// misfitsIn takes the value at a path, and the object that has it as a field, if any.
func misfitsIn(value any, path []string, parent map[string]any, find func(*jq.Mention) lookup) (all []string) {
	text, _ := value.(string)
	switch l := find(&jq.Mention{Path: path, Value: text}); {
	case l.isMissing() && l.stepsLeft > 0:
		name := path[len(path)-1]
		absent := slices.DeleteFunc(slices.Clone(l.names), func(other string) bool { _, has := parent[other]; return has })
		if l.status == unlisted && spelling.Mistyped(name, absent) == "" {
			return nil
		}
		hint := hintAmong(name, l.names, func(name string) string { return pointerTo(path[:len(path)-1]) + pointerTo([]string{name}) })
		return []string{fmt.Sprintf("it has %s, which its schema lacks; %s", pointerTo(path), hint)}
	case l.status == refused:
		return []string{fmt.Sprintf("it has %q at %s, which its schema lacks; %s", text, pointerTo(path), hintAmong(text, l.names, strconv.Quote))}
	}
	items, _ := value.([]any)
	for _, item := range items {
		all = append(all, misfitsIn(item, append(slices.Clip(path), jq.AnyItem), nil, find)...)
	}
	fields, _ := value.(map[string]any)
	for name, field := range fields {
		all = append(all, misfitsIn(field, append(slices.Clip(path), name), fields, find)...)
	}
	return all
}
