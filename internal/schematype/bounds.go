package schematype

import (
	"cmp"
	"math/big"
	"regexp"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// Bounds are some of a schema's limits. Each concerns only the values of its kind, and nil is no limit.
type Bounds struct {
	Minimum, ExclusiveMinimum, Maximum, ExclusiveMaximum, MultipleOf *big.Rat

	MinLength, MaxLength, MinItems, MaxItems *big.Rat
	Pattern                                  string
}

func boundsOf(s *jsonschema.Schema) Bounds {
	count := func(n *int) *big.Rat {
		if n == nil {
			return nil
		}
		return big.NewRat(int64(*n), 1)
	}
	b := Bounds{
		Minimum: s.Minimum, ExclusiveMinimum: s.ExclusiveMinimum, Maximum: s.Maximum, ExclusiveMaximum: s.ExclusiveMaximum, MultipleOf: s.MultipleOf,
		MinLength: count(s.MinLength), MaxLength: count(s.MaxLength), MinItems: count(s.MinItems), MaxItems: count(s.MaxItems),
	}
	if s.Pattern != nil {
		b.Pattern = s.Pattern.String()
	}
	return b
}

// and returns the tighter of each two limits. Of two patterns or multiples it keeps the first.
func (b Bounds) and(other Bounds) Bounds {
	const lower, upper = -1, 1
	tighter := func(x, y *big.Rat, side int) *big.Rat {
		if x == nil || y != nil && x.Cmp(y) == side {
			return y
		}
		return x
	}
	return Bounds{
		Minimum: tighter(b.Minimum, other.Minimum, lower), ExclusiveMinimum: tighter(b.ExclusiveMinimum, other.ExclusiveMinimum, lower),
		Maximum: tighter(b.Maximum, other.Maximum, upper), ExclusiveMaximum: tighter(b.ExclusiveMaximum, other.ExclusiveMaximum, upper),
		MinLength: tighter(b.MinLength, other.MinLength, lower), MaxLength: tighter(b.MaxLength, other.MaxLength, upper),
		MinItems: tighter(b.MinItems, other.MinItems, lower), MaxItems: tighter(b.MaxItems, other.MaxItems, upper),
		MultipleOf: cmp.Or(b.MultipleOf, other.MultipleOf), Pattern: cmp.Or(b.Pattern, other.Pattern),
	}
}

func (r *reducer) bounded(t *Type, b Bounds) *Type {
	switch {
	case b == Bounds{} || t.Kind == Object:
		return t
	case t.Kind == Union:
		return r.eachOption(t, func(option *Type) *Type { return r.bounded(option, b) })
	}
	result := *t
	result.Bounds = t.Bounds.and(b)
	return &result
}

// pattern is compiled only if it is run, which few are.
type pattern struct {
	text     string
	compiled func() (*regexp.Regexp, error)
}

func newPattern(text string) *pattern {
	return &pattern{text, sync.OnceValues(func() (*regexp.Regexp, error) { return regexp.Compile(text) })}
}

func (p *pattern) String() string { return p.text }

func (p *pattern) MatchString(s string) bool {
	compiled, err := p.compiled()
	return err == nil && compiled.MatchString(s)
}
