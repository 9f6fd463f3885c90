package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

func (f *flow) term(t *gojq.Term, in parts, s *scope) parts {
	v := f.termWithoutSuffixes(t, in, s)
	for _, suffix := range t.SuffixList {
		if suffix.Iter {
			v = f.items(v)
		} else if suffix.Index != nil {
			v = f.index(v, suffix.Index, in, s)
		}
	}
	if t.Type == gojq.TermTypeIndex || len(t.SuffixList) > 0 {
		f.mentions.read(v)
	}
	if slices.ContainsFunc(t.SuffixList, func(suffix *gojq.Suffix) bool { return suffix.Optional }) {
		f.mentions.optional(v)
	}
	return v
}

func (f *flow) termWithoutSuffixes(t *gojq.Term, in parts, s *scope) parts {
	switch t.Type {
	case gojq.TermTypeNull, gojq.TermTypeTrue, gojq.TermTypeFalse, gojq.TermTypeNumber, gojq.TermTypeBreak:
	case gojq.TermTypeIdentity:
		return in
	case gojq.TermTypeRecurse:
		return f.descendants(in)
	case gojq.TermTypeIndex:
		return f.index(in, t.Index, in, s)
	case gojq.TermTypeFunc:
		return f.call(t.Func, in, s)
	case gojq.TermTypeObject:
		return f.object(t.Object, in, s)
	case gojq.TermTypeArray:
		return f.under(f.query(t.Array.Query, in, s), anyKey)
	case gojq.TermTypeUnary:
		f.read(f.term(t.Unary.Term, in, s), itsAll)
	case gojq.TermTypeString, gojq.TermTypeFormat:
		if t.Str == nil { // as in @json
			f.read(in, itsAll)
		} else {
			f.stringKey(t.Str, in, s)
			return f.mentions.literal(t.Str)
		}
	case gojq.TermTypeIf:
		return f.conditional(t.If, in, s)
	case gojq.TermTypeTry:
		return f.union(f.query(t.Try.Body, in, s), f.query(t.Try.Catch, nil, s))
	case gojq.TermTypeReduce:
		r := t.Reduce
		return f.loop(f.query(r.Start, in, s), r.Update, f.bind(r.Patterns, f.query(r.Query, in, s), s))
	case gojq.TermTypeForeach:
		r := t.Foreach
		inner := f.bind(r.Patterns, f.query(r.Query, in, s), s)
		states := f.loop(f.query(r.Start, in, s), r.Update, inner)
		if r.Extract == nil {
			return states
		}
		return f.query(r.Extract, states, inner)
	case gojq.TermTypeLabel:
		return f.query(t.Label.Body, in, s)
	case gojq.TermTypeQuery:
		return f.query(t.Query, in, s)
	default: // of a later gojq
		f.reads[spot{}] = itsAll
	}
	return nil
}

func (f *flow) descendants(v parts) (all parts) {
	for ; len(v) > 0; v = f.items(v) {
		all = f.union(all, v)
	}
	return all
}

// index selects from v. A computed key gets the input of the whole term.
func (f *flow) index(v parts, x *gojq.Index, in parts, s *scope) parts {
	switch {
	case x.Name != "":
		return f.at(v, x.Name)
	case x.Str != nil:
		return f.at(v, f.stringKey(x.Str, in, s))
	case x.IsSlice:
		f.read(f.union(f.query(x.Start, in, s), f.query(x.End, in, s)), itsAll)
		if f.mentions != nil { // a slice of a text is another text
			return nil
		}
		return v
	}
	key, computed := f.key(x.Start, in, s)
	f.mentions.lookUp(v, computed)
	return f.at(v, key)
}

// key returns the name that a query spells out, or else anyKey and the query's value.
func (f *flow) key(q *gojq.Query, in parts, s *scope) (name string, computed parts) {
	if t := q.Term; t != nil && t.Type == gojq.TermTypeString && len(t.SuffixList) == 0 && len(q.FuncDefs) == 0 {
		return f.stringKey(t.Str, in, s), nil
	}
	computed = f.query(q, in, s)
	f.read(computed, itsAll)
	return anyKey, computed
}

func (f *flow) stringKey(text *gojq.String, in parts, s *scope) string {
	if text.Queries == nil {
		return text.Str
	}
	for _, q := range text.Queries {
		f.read(f.query(q, in, s), itsAll)
	}
	return anyKey
}

func (f *flow) object(o *gojq.Object, in parts, s *scope) (built parts) {
	for _, field := range o.KeyVals {
		key, value := field.Key, f.query(field.Val, in, s)
		name, isVariable := strings.CutPrefix(key, "$")
		switch {
		case isVariable && field.Val == nil:
			key, value = name, f.call(&gojq.Func{Name: key}, in, s)
		case isVariable:
			f.read(f.call(&gojq.Func{Name: key}, in, s), itsAll)
			key = anyKey
		case field.KeyString != nil:
			key = f.stringKey(field.KeyString, in, s)
		case field.KeyQuery != nil:
			key, _ = f.key(field.KeyQuery, in, s)
		}
		if field.Val == nil && !isVariable {
			value = f.at(in, key)
			f.mentions.read(value)
		}
		if len(value) == 0 {
			value = f.mentions.computed()
		}
		built = f.union(built, f.under(value, key))
	}
	return built
}

func (f *flow) conditional(c *gojq.If, in parts, s *scope) (results parts) {
	for _, branch := range append([]*gojq.IfElif{{Cond: c.Cond, Then: c.Then}}, c.Elif...) {
		condition := f.query(branch.Cond, in, s)
		f.read(condition, itsType)
		f.mentions.optional(condition)
		results = f.union(results, f.guarded(branch.Cond, true, branch.Then, in, s))
	}
	if c.Else == nil {
		return f.union(results, in)
	}
	return f.union(results, f.guarded(c.Cond, false, c.Else, in, s))
}

// bind gives the variables of some alternative patterns their parts of a value.
func (f *flow) bind(patterns []*gojq.Pattern, v parts, s *scope) *scope {
	bound := map[string]parts{}
	for _, p := range patterns {
		f.destructure(p, v, s, bound)
	}
	return s.withVariables(bound)
}

func (f *flow) destructure(p *gojq.Pattern, v parts, s *scope, bound map[string]parts) {
	if p.Name != "" {
		bound[p.Name] = f.union(bound[p.Name], v)
	}
	for _, item := range p.Array {
		f.destructure(item, f.at(v, anyKey), s, bound)
	}
	for _, field := range p.Object {
		key, isVariable := strings.CutPrefix(field.Key, "$")
		if field.KeyString != nil {
			key = f.stringKey(field.KeyString, v, s.withVariables(bound))
		} else if field.KeyQuery != nil {
			key, _ = f.key(field.KeyQuery, v, s.withVariables(bound))
		}
		f.mentions.read(f.at(v, key))
		if isVariable {
			bound[field.Key] = f.union(bound[field.Key], f.at(v, key))
		}
		if field.Val != nil {
			f.destructure(field.Val, f.at(v, key), s, bound)
		}
	}
}
