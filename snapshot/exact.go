package snapshot

// Exact reports whether the fold keeps all digits and compares timestamps as instants, and so may
// give other states than in cluster version 5. It is false for binary numbers, and for rules that
// only copy values.
func (d *Declared) Exact() bool { return d.exact }

// withRules returns a copy in which each jq rule is replaced.
func (d *Declared) withRules(replace func(rule) rule) *Declared {
	changed := *d
	changed.rules = make(map[string]rule, len(d.rules))
	for typ, r := range d.rules {
		if r.program != nil {
			r = replace(r)
		}
		changed.rules[typ] = r
	}
	if d.rest.program != nil {
		changed.rest = replace(d.rest)
	}
	return &changed
}

// roundingMark is the part of a state that remembers a loss of digits. It is not in the state's JSON.
type roundingMark struct{ rounded bool }

func (m *roundingMark) hasRounded() bool { return m.rounded }

// Rounded reports whether a [State] or a [Row] has lost digits since it was started: in a rule, or
// in the upcaster of an event that it has used.
func Rounded(state any) bool {
	marked, ok := state.(interface{ hasRounded() bool })
	return ok && marked.hasRounded()
}

// Approximated reports whether a step of a row has stored an approximation, as a real column allows.
func Approximated(r Row) bool {
	s, ok := r.(*valueState)
	return ok && s.value.Inexact()
}

// TakeRounded is like [Rounded], and clears the mark.
func TakeRounded(r Row) (rounded bool) {
	switch r := r.(type) {
	case *treeState:
		rounded, r.rounded = r.rounded, false
	case *valueState:
		rounded, r.rounded = r.rounded, false
		r.value.SetRounded(false)
	}
	return rounded
}
