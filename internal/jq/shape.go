package jq

import (
	"maps"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// Shape lists the fields and the texts that some values have.
type Shape struct {
	Fields map[string]*Shape // [AnyItem] has the items of arrays
	Texts  []string

	Open    bool // it may be anything, at any depth
	NotNull bool // a value other than null was added
	AnyText bool // there may be other texts here

	// Copies has the parts of $event and $item that the value may be, or be merged with.
	Copies []Mention
}

// IsOpen reports whether there may be fields and texts that are not listed, at any depth.
func (s *Shape) IsOpen() bool { return s.Open || s.Copies != nil }

// Limits of what a shape lists of values. With more, the names or texts are data, such as ids.
const (
	shapeFieldsMax    = 200
	shapeTextsMax     = 50
	shapeTextBytesMax = 256
	shapeDepthMax     = 8
)

func (s *Shape) field(name string) *Shape {
	if s.Fields == nil {
		s.Fields = map[string]*Shape{}
	}
	if s.Fields[name] == nil {
		s.Fields[name] = &Shape{}
	}
	return s.Fields[name]
}

func (s *Shape) addText(text string) {
	if !slices.Contains(s.Texts, text) {
		s.Texts = append(s.Texts, text)
	}
}

// AddPath adds a field of which nothing more is known.
func (s *Shape) AddPath(path []string) {
	for _, name := range path {
		s = s.field(name)
	}
}

// AddValue adds a value as [Decode] returns it.
func (s *Shape) AddValue(v any) { s.addValue(v, shapeDepthMax) }

func (s *Shape) addValue(v any, depth int) {
	if depth == 0 {
		s.Open = true
		return
	}
	s.NotNull = s.NotNull || v != nil
	switch v := v.(type) {
	case string:
		if len(s.Texts) < shapeTextsMax && len(v) <= shapeTextBytesMax {
			s.addText(v)
		} else if !slices.Contains(s.Texts, v) {
			s.AnyText = true
		}
	case []any:
		for _, item := range v {
			s.field(AnyItem).addValue(item, depth-1)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if s.Fields[name] != nil || len(s.Fields) < shapeFieldsMax {
				s.field(name).addValue(v[name], depth-1)
			} else {
				s.Open = true
			}
		}
	}
}

// AddResults adds all that a program can make of an input with this shape. What it cannot follow opens
// the shape, so a field that a closed shape lacks cannot occur.
func (s *Shape) AddResults(p *Program) {
	query, _ := gojq.Parse(p.text) // it was compiled; p.query is rewritten
	s.addQuery(query, true)
}

// addsNothing lists the functions whose result is their input, a part of it, or none.
var addsNothing = map[string]bool{"del": true, "select": true, "error": true, "empty": true}

// addQuery adds the results of a query. isOwn says that its input has this shape.
func (s *Shape) addQuery(q *gojq.Query, isOwn bool) {
	if slices.ContainsFunc(q.FuncDefs, func(def *gojq.FuncDef) bool { return addsNothing[def.Name] }) {
		s.Open = true
	}
	if q.Term != nil {
		s.addTerm(q.Term, isOwn)
		return
	}
	switch q.Op {
	case gojq.OpPipe:
		if len(q.Patterns) == 0 && isOwn {
			s.addQuery(q.Left, true)
		}
		s.addQuery(q.Right, isOwn)
	case gojq.OpComma, gojq.OpAlt, gojq.OpAdd, gojq.OpMul:
		s.addQuery(q.Left, isOwn)
		s.addQuery(q.Right, isOwn)
		if q.Op == gojq.OpAdd || q.Op == gojq.OpMul {
			s.AnyText = true
		}
	case gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe, gojq.OpAnd, gojq.OpOr:
	case gojq.OpAssign, gojq.OpUpdateAlt:
		s.target(q.Left, isOwn).addQuery(q.Right, false)
	case gojq.OpModify:
		s.target(q.Left, isOwn).addQuery(q.Right, true)
	case gojq.OpUpdateAdd, gojq.OpUpdateMul:
		target := s.target(q.Left, isOwn)
		target.AnyText = true
		target.addQuery(q.Right, false)
	case gojq.OpUpdateSub, gojq.OpUpdateDiv, gojq.OpUpdateMod:
		s.target(q.Left, isOwn).Open = true
	default:
		s.Open = true
	}
}

// target returns the shape of what an assignment sets.
func (s *Shape) target(path *gojq.Query, isOwn bool) *Shape {
	t := path.Term
	if !isOwn || t == nil || t.Type != gojq.TermTypeIndex && t.Type != gojq.TermTypeIdentity {
		s.Open = true
		return &Shape{}
	}
	suffixes := t.SuffixList
	if t.Index != nil {
		suffixes = slices.Concat([]*gojq.Suffix{{Index: t.Index}}, suffixes)
	}
	for _, suffix := range suffixes {
		name, isNamed := memberName(suffix.Index)
		if !isNamed {
			s.Open = true
			return &Shape{}
		}
		s = s.field(name)
	}
	return s
}

func (s *Shape) addTerm(t *gojq.Term, isOwn bool) {
	if t.Func != nil && (t.Func.Name == "$event" || t.Func.Name == "$item") {
		s.addCopy(t)
		return
	}
	if len(t.SuffixList) > 0 {
		s.Open = true
		return
	}
	switch t.Type {
	case gojq.TermTypeNull, gojq.TermTypeTrue, gojq.TermTypeFalse, gojq.TermTypeNumber:
	case gojq.TermTypeIdentity:
		s.Open = s.Open || !isOwn
	case gojq.TermTypeFunc:
		isEnd := t.Func.Name == "error" || t.Func.Name == "empty"
		s.Open = s.Open || !addsNothing[t.Func.Name] || !isOwn && !isEnd
	case gojq.TermTypeString:
		if s.AnyText = s.AnyText || t.Str.Queries != nil; t.Str.Queries == nil {
			s.addText(t.Str.Str)
		}
	case gojq.TermTypeArray:
		if t.Array.Query != nil {
			s.field(AnyItem).addQuery(t.Array.Query, false)
		}
	case gojq.TermTypeObject:
		s.addObject(t.Object)
	case gojq.TermTypeIf:
		s.addBranches(t.If, isOwn)
	case gojq.TermTypeReduce:
		s.addQuery(t.Reduce.Start, isOwn)
		s.addQuery(t.Reduce.Update, true)
	case gojq.TermTypeQuery:
		s.addQuery(t.Query, isOwn)
	default:
		s.Open = true
	}
}

func (s *Shape) addCopy(t *gojq.Term) {
	copied := Mention{Variable: t.Func.Name}
	for _, suffix := range t.SuffixList {
		name, isNamed := memberName(suffix.Index)
		s.Open, copied.Path = s.Open || !isNamed, append(copied.Path, name)
	}
	s.Copies = append(s.Copies, copied)
}

func (s *Shape) addObject(o *gojq.Object) {
	for _, kv := range o.KeyVals {
		name, isNamed := keyName(strings.TrimPrefix(kv.Key, "$"), kv.KeyString)
		switch isComputed := !isNamed || kv.Val != nil && strings.HasPrefix(kv.Key, "$"); {
		case isComputed:
			s.Open = true
		case kv.Val == nil:
			s.field(name).Open = true
		default:
			s.field(name).addQuery(kv.Val, false)
		}
	}
}

// keyName returns the name of a key that is not computed.
func keyName(plain string, quoted *gojq.String) (string, bool) {
	if quoted != nil {
		return quoted.Str, quoted.Queries == nil
	}
	return plain, plain != ""
}

func (s *Shape) addBranches(e *gojq.If, isOwn bool) {
	s.addQuery(e.Then, isOwn)
	for _, branch := range e.Elif {
		s.addQuery(branch.Then, isOwn)
	}
	if e.Else != nil {
		s.addQuery(e.Else, isOwn)
	} else if !isOwn {
		s.Open = true
	}
}
