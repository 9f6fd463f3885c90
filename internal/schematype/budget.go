package schematype

import "slices"

// stepsMax bounds the work for one schema, which allOf within anyOf can make exponential. A step is an
// option, a field or a value that is combined, and allocates a few hundred bytes at most.
const stepsMax = 300_000

// TooComplex is the Unknown of a schema that takes more steps.
var TooComplex = &Type{}

// spend reports whether the work may continue.
func (r *reducer) spend(steps int) bool {
	r.stepsLeft -= steps
	return r.stepsLeft >= 0
}

func (r *reducer) spendOn(texts ...string) bool {
	return !slices.ContainsFunc(texts, func(text string) bool { return !r.spend(1 + len(text)/64) })
}

// result gives up the whole type if the steps have run out. A part of it would lack fields that the
// schema declares.
func (r *reducer) result(t *Type) *Type {
	if r.visit(t, map[*Type]bool{}); r.stepsLeft < 0 {
		return TooComplex
	}
	return t
}

// visit pays for the text of a type, which repeats each shared part except an object that has a name.
func (r *reducer) visit(t *Type, named map[*Type]bool) {
	if t == nil || !r.spend(1+len(t.Values)/4) || named[t] {
		return
	}
	if t.Name != "" && t.Kind == Object {
		named[t] = true
	}
	r.visit(t.Items, named)
	r.visit(t.Others, named)
	for _, option := range t.Options {
		r.visit(option, named)
	}
	for _, f := range t.Fields {
		r.spend((len(f.Name) + len(f.Description)) / 64)
		r.visit(f.Type, named)
	}
}
