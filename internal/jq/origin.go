package jq

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
)

// origin says from which fields of an event a value may come. It is immutable. nil: from none.
type origin struct {
	paths  []fieldPath
	items  *origin            // of an array that the expression has built
	fields map[string]*origin // that the expression has set; they hide those under paths
	texts  []string           // strings in the expression that it may be; only for mentions
}

// fieldPath leads from a variable, or from the input, to a field.
type fieldPath struct {
	variable   string // "": the input
	steps      []pathStep
	text       string // as in $event.data.lines[].price
	hasDefault bool   // // replaces it if it is null
	isOwn      bool   // see Operand.IsOwn
}

type pathStep struct {
	kind  stepKind
	name  string // of a field; the expression of a computed step
	index int
}

type stepKind uint8

const (
	fieldStep    stepKind = iota // .name
	indexStep                    // [0]
	everyStep                    // []
	computedStep                 // [$key]
)

var plainName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// FieldSuffix returns how an expression selects a field: .name, or ."unit price".
func FieldSuffix(name string) string {
	if plainName.MatchString(name) {
		return "." + name
	}
	return "." + strconv.Quote(name)
}

func (p fieldPath) then(s pathStep) fieldPath {
	text := p.text
	switch {
	case s.kind == fieldStep:
		text += FieldSuffix(s.name)
	case s.kind == indexStep:
		text += "[" + strconv.Itoa(s.index) + "]"
	default:
		text += "[" + s.name + "]"
	}
	if text[0] == '[' {
		text = "." + text
	}
	return fieldPath{variable: p.variable, steps: append(slices.Clip(p.steps), s), text: text}
}

// find reports whether the steps lead to null in a value, and whether they lead to anything else.
func find(v any, steps []pathStep) (null, present bool) {
	if len(steps) == 0 {
		return v == nil, v != nil
	}
	switch s := steps[0]; s.kind {
	case fieldStep:
		if field, _, ok := fieldOf(v, s.name); ok {
			return find(field, steps[1:])
		}
	case indexStep:
		items, _ := v.([]any)
		if s.index >= len(items) {
			return true, false
		}
		return find(items[s.index], steps[1:])
	case everyStep:
		for _, part := range partsOf(forced(v)) {
			n, p := find(part, steps[1:])
			null, present = null || n, present || p
		}
	case computedStep:
		return true, true
	}
	return null, present
}

func partsOf(v any) []any {
	if object, ok := v.(map[string]any); ok {
		return slices.Collect(maps.Values(object))
	}
	items, _ := v.([]any)
	return items
}

// originWork bounds the search for operands: origins and functions can nest exponentially.
type originWork struct{ spent int }

const (
	originWorkMax = 200_000
	textsPerStep  = 8 // that are copied
	pathStepsMax  = 64
	pathBytesMax  = 1024
)

// workFor allows a short expression less, so that the work for a definition follows its size.
func workFor(text string) originWork {
	return originWork{spent: max(0, originWorkMax-2000-32*len(text))}
}

func (w *originWork) exhausted() bool {
	w.spent++
	return w.spent > originWorkMax
}

// either returns the origin of a value that has one of two.
func (w *originWork) either(a, b *origin) *origin {
	if a == nil {
		return b
	}
	if b == nil || a == b || w.exhausted() {
		return a
	}
	both := &origin{paths: slices.Clone(a.paths), items: w.either(a.items, b.items), fields: map[string]*origin{}}
	for _, p := range b.paths {
		isSame := func(q fieldPath) bool { return q.text == p.text && q.hasDefault == p.hasDefault }
		if w.spent += len(both.paths); !w.exhausted() && !slices.ContainsFunc(both.paths, isSame) {
			both.paths = append(both.paths, p)
		}
	}
	both.texts, w.spent = slices.Concat(a.texts, b.texts), w.spent+(len(a.texts)+len(b.texts))/textsPerStep
	maps.Copy(both.fields, a.fields)
	for name, field := range b.fields {
		both.fields[name] = w.either(a.fields[name], field)
	}
	return both
}

// part returns the origin of what a step selects.
func (w *originWork) part(o *origin, s pathStep) *origin {
	if o == nil {
		return nil
	}
	if field, isSet := o.fields[s.name]; isSet && s.kind == fieldStep {
		return field
	}
	part := &origin{}
	for i := 0; i < len(o.paths) && !w.exhausted(); i++ {
		w.spent += len(o.paths[i].steps) + len(o.paths[i].text)/32
		if len(o.paths[i].steps) == pathStepsMax || len(o.paths[i].text)+len(s.name) > pathBytesMax {
			w.spent = originWorkMax
			break
		}
		part.paths = append(part.paths, o.paths[i].then(s))
	}
	if s.kind == fieldStep {
		return part
	}
	part = w.either(part, o.items)
	for _, name := range slices.Sorted(maps.Keys(o.fields)) {
		part = w.either(part, o.fields[name])
	}
	return part
}

func (w *originWork) itemsOf(o *origin) *origin { return w.part(o, pathStep{kind: everyStep}) }

// with returns the origin of a value in which the part at some steps is replaced.
func (w *originWork) with(o *origin, steps []pathStep, value *origin) *origin {
	if len(steps) == 0 {
		return value
	}
	changed := &origin{}
	if o != nil {
		*changed = *o
	}
	if part := w.with(w.part(o, steps[0]), steps[1:], value); steps[0].kind == fieldStep {
		changed.fields = map[string]*origin{}
		if o != nil {
			maps.Copy(changed.fields, o.fields)
		}
		changed.fields[steps[0].name] = part
	} else {
		changed.items = part
	}
	return changed
}

// built returns the origin of a value together with those of all that the expression has put into it.
func (w *originWork) built(o *origin) *origin {
	if o == nil || w.exhausted() {
		return nil
	}
	all := w.either(&origin{paths: o.paths}, w.built(o.items))
	for _, name := range slices.Sorted(maps.Keys(o.fields)) {
		all = w.either(all, w.built(o.fields[name]))
	}
	return all
}

// withDefault returns the origin of the left side of //.
func withDefault(o *origin) *origin {
	if o == nil {
		return nil
	}
	changed := &origin{paths: slices.Clone(o.paths), items: o.items, fields: o.fields, texts: o.texts}
	for i := range changed.paths {
		changed.paths[i].hasDefault = true
	}
	return changed
}
