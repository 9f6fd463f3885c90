package dryrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/spelling"
	"github.com/firndb/firn/snapshot"
)

type operandKey struct {
	program *jq.Program
	path    string
	tested  bool
}

// operandCount is about one field that a rule computes with.
type operandCount struct {
	events, lacking uint64
	present         bool // in some event

	first instance
	typ   string // of the first event
	hint  string // at the fields that it has

	ofState       bool
	isList, isOwn bool // see [jq.Operand]
}

func (p *probe) addOperands(program *jq.Program, operands []jq.Operand) {
	role, isOwn := p.roles[program]
	if !isOwn || role == KeyRule && !p.hasRule(p.event) { // the key of such an event changes no column
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range operands {
		o := &operands[i]
		key := operandKey{program, o.Path, o.Tested}
		c := p.operands[key]
		if c == nil {
			c = &operandCount{ofState: o.Variable == "" && role != StepRule, isList: o.IsList, isOwn: o.IsOwn}
			p.operands[key] = c
		}
		if c.present = c.present || o.Present; !slices.Contains(p.counted, c) {
			c.events, p.counted = c.events+1, append(p.counted, c)
		}
		if !o.Lacks || slices.Contains(p.lacked, c) {
			continue
		}
		c.lacking, p.lacked = c.lacking+1, append(p.lacked, c)
		if isOptional := o.Tested && c.present; isOptional || c.first.precedes(p.event) {
			continue
		}
		// A field that is only tested may be optional, so only an event with a similar field shows a mistake.
		if hint := p.hintAtField(o, c.ofState); strings.HasSuffix(hint, "?") || !o.Tested || o.IsOwn {
			c.first.take(p.event, p.options)
			c.typ, c.hint = p.event.Type, hint
		}
	}
}

func (p *probe) hintAtField(o *jq.Operand, ofState bool) string {
	root := o.Root
	if o.Variable == "$event" {
		root, _ = snapshot.EventValue(p.event) // the rule has read it
	}
	var fields fieldList
	fields.add(o.Variable, root)
	parent, name := splitPath(o.Path)
	var siblings, names []string
	for _, path := range fields {
		otherParent, other := splitPath(path)
		if path == o.Path {
			return "" // it is null, or only some items lack it
		}
		if names = append(names, other); otherParent == parent {
			siblings = append(siblings, other)
		}
	}
	if near := spelling.Nearest(name, siblings); near != "" {
		return fmt.Sprintf("; did you mean %s.%s?", parent, near)
	}
	if o.IsList {
		return ""
	}
	if i := slices.Index(names, name); i >= 0 && !p.options.NoValues { // names on its way may be data
		return fmt.Sprintf("; did you mean %s?", fields[i])
	}
	const most = 8
	if len(siblings) == 0 || len(siblings) > most || p.options.NoValues { // names may be data
		return ""
	}
	if o.Variable == "$remembered" || ofState {
		return ", where there is only " + clip(strings.Join(siblings, ", "))
	}
	return ", which has " + clip(strings.Join(siblings, ", "))
}

// fieldList has the paths of a value's fields, as a rule writes them.
type fieldList []string

func (l *fieldList) add(path string, value any) {
	const most = 1000
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			if field := path + jq.FieldSuffix(name); len(*l) < most {
				*l = append(*l, field)
				l.add(field, value[name])
			}
		}
	case []any:
		if len(value) > 0 {
			l.add(cmp.Or(path, ".")+"[]", value[0])
		}
	}
}

func splitPath(path string) (parent, name string) {
	i := strings.LastIndexByte(path, '.')
	if strings.HasSuffix(path, `"`) {
		i = strings.LastIndex(path, `."`)
	}
	return path[:max(i, 0)], path[i+1:]
}

func (w *observer) operandNotes() (notes []string) {
	for key, c := range w.operands {
		computed := w.operands[operandKey{key.program, key.path, false}]
		isOptional := key.tested && c.present
		isUnsuspected := key.tested && !c.isOwn && !strings.HasSuffix(c.hint, "?") // no similar field exists
		isNoted := key.tested && computed != nil && computed.lacking > 0
		switch {
		case c.lacking == 0, isOptional, isUnsuspected, isNoted, w.schemaLacks(key.program, key.path):
			continue
		case c.isOwn:
			notes = append(notes, fmt.Sprintf("%s for %s compares the state's %s, which stays null in %s%s. In jq, null is less than any value, so give the field a default, as in (%[3]s // infinite)",
				w.roles[key.program], c.typ, clip(key.path), Count(c.lacking, "event"), &c.first))
			continue
		}
		w.notedOperands[operandKey{program: key.program, path: key.path}] = true
		parent, name := splitPath(key.path)
		written := key.path
		if strings.Contains(parent, "[]") || strings.Contains(key.path, "…") {
			written = "." + name
		}
		rule, advice := fmt.Sprintf("%s for %s computes with", w.roles[key.program], c.typ), "If it may be missing, give it a default, as in ("+written+" // 0)"
		switch w.roles[key.program] {
		case KeyRule:
			rule, advice = "the key uses", "Such events share a key with null in it, or have none. If it may be missing, give it a default, as in ("+written+` // "none"), or skip them with // empty`
		case ListRule:
			rule = "each or replace computes with"
		}
		if c.isList {
			advice = "If it may be missing, give it a default, as in (" + written + " // [])"
		}
		if c.ofState {
			rule += " the state's"
		}
		text := fmt.Sprintf("%s %s, which is missing or null in %d of %s%s%s", rule, clip(key.path), c.lacking, Count(c.events, "event"), &c.first, c.hint)
		if !strings.HasSuffix(text, "?") {
			text += "."
		}
		notes = append(notes, text+" "+advice)
	}
	return capped(notes)
}
