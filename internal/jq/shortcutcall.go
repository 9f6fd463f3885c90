package jq

import (
	"encoding/json"
	"math"
	"slices"
	"unicode/utf8"

	"github.com/itchyny/gojq"
)

// call returns the shortcut for a variable, or for one of the functions that are common in rules.
func (s *shortener) call(f *gojq.Func, a access) shortcut {
	if i := slices.Index(s.variables, f.Name); i >= 0 {
		return func(_ *machine, _ any, values []any) (any, bool) { return values[i], true }
	}
	if i := s.definition(f); i >= 0 {
		return s.inline(i)
	}
	if g := guards[f.Name]; g != nil {
		return g.shortcut
	}
	switch signature(f.Name, len(f.Args)) {
	case "empty/0":
		return nothing
	case "not/0":
		return chosen(identity, fixed(false), fixed(true))
	case "select/1":
		return chosen(s.query(f.Args[0], readOnly), identity, nothing)
	case "values/0":
		return filtered(func(v any) bool { return v != nil })
	case "objects/0":
		return filtered(func(v any) bool { return typeOf(v) == "object" })
	case "finites/0":
		return finites
	case "type/0":
		return func(_ *machine, v any, _ []any) (any, bool) { return typeOf(v), true }
	case "length/0":
		return length
	case "has/1":
		return combined(identity, s.value(f.Args[0]), has)
	case "tostring/0":
		return interpolated([]shortcut{force})
	case "tonumber/0":
		return toNumber
	case "round/0":
		if s.decimal {
			return func(m *machine, v any, _ []any) (any, bool) { return succeeded(m.round(forced(v), nil)) }
		}
	case "round/1":
		return combined(force, s.value(f.Args[0]), func(m *machine, v, places any) (any, bool) { return succeeded(m.round(v, []any{places})) })
	case "del/1":
		return s.deletion(commaList(f.Args[0]), a)
	}
	return s.none()
}

// definition returns which of the program's own functions is called, or -1.
func (s *shortener) definition(f *gojq.Func) int {
	for i, def := range slices.Backward(s.defs) {
		if def.Name == f.Name && len(def.Args) == len(f.Args) {
			return i
		}
	}
	return -1
}

func (s *shortener) inline(i int) shortcut {
	defs, inlining := s.defs, s.inlining
	if recurses := inlining && i == len(defs)-1; recurses || len(defs[i].Args) > 0 {
		return s.none()
	}
	s.defs, s.inlining = defs[:i+1], true
	body := s.query(defs[i].Body, readOnly)
	s.defs, s.inlining = defs, inlining
	return body
}

func nothing(*machine, any, []any) (any, bool) { return noValue{}, false }

func force(_ *machine, v any, _ []any) (any, bool) { return forced(v), true }

func filtered(keeps func(any) bool) shortcut {
	return func(_ *machine, v any, _ []any) (any, bool) {
		if keeps(v) {
			return v, true
		}
		return noValue{}, false
	}
}

func typeOf(v any) string {
	if _, isLazy := v.(lazyObject); isLazy {
		return "object"
	}
	return gojq.TypeOf(v)
}

func finites(_ *machine, v any, _ []any) (any, bool) {
	n, ok := numberOf(v)
	return v, ok && math.Abs(n.float) <= math.MaxFloat64
}

func length(_ *machine, v any, _ []any) (any, bool) {
	switch v := forced(v).(type) {
	case string:
		return utf8.RuneCountInString(v), true
	case []any:
		return len(v), true
	case map[string]any:
		return len(v), true
	}
	return 0, v == nil
}

func has(_ *machine, v, key any) (any, bool) {
	name, isString := key.(string)
	_, exists, ok := fieldOf(v, name)
	return exists, ok && isString
}

func toNumber(m *machine, v any, _ []any) (any, bool) {
	switch text := v.(type) {
	case json.Number, int, float64:
		return v, true
	case string:
		if isAmount(v) && m.checkConverted(v) == nil {
			return m.computedNumber(text)
		}
	}
	return nil, false
}

// computedNumber leaves a number to gojq that is not valid, or too large for a float64.
func (m *machine) computedNumber(text string) (any, bool) {
	n, ok := computedNumber(text)
	if f, isFloat := n.(float64); ok && isFloat && m.exact && !textFitsFloat(text, f) {
		return m.parse(text), true
	}
	return n, ok
}

// isOptionalNumber reports whether a term is "tonumber?".
func (s *shortener) isOptionalNumber(t *gojq.Term) bool {
	isOptional := len(t.SuffixList) == 1 && *t.SuffixList[0] == gojq.Suffix{Optional: true}
	isToNumber := t.Type == gojq.TermTypeFunc && t.Func.Name == "tonumber"
	return isOptional && isToNumber && s.definition(t.Func) < 0
}

func optionalNumber(m *machine, v any, _ []any) (any, bool) {
	if v == nil || v == "" {
		return noValue{}, false
	}
	return toNumber(m, v, nil)
}
