package jq

import (
	"strings"

	"github.com/itchyny/gojq"
)

// fragment is a part of an expression that gojq runs for a shortcut. So one function without a
// shortcut, as in .city = ($event.data.city | ascii_downcase), does not slow down the whole rule.
type fragment struct {
	query     *gojq.Query // a node of the program's, which the rewriter changes in place
	variables []string
	uses      []bool // by variable; false only if the fragment cannot see it
}

// fragmentsMax bounds the code of a machine, because each fragment has all definitions.
const fragmentsMax = 32

func (s *shortener) fragment(q *gojq.Query) shortcut {
	if s.inlining || len(s.fragments) == fragmentsMax || s.parts*partSteps > StepsMax {
		return s.none()
	}
	text := q.String()
	s.parts += 1 + len(text)/partSteps // see rewriter.entered
	s.forks++
	if !s.decimal && strings.Contains(text, "|") { // the fault in miscompiled.go reaches beyond its pipe
		return s.none()
	}
	f, index := fragment{query: q, variables: s.variables}, len(s.fragments)
	for _, name := range s.variables {
		f.uses = append(f.uses, strings.Contains(text, name) || strings.Contains(s.defsText, name))
	}
	s.fragments = append(s.fragments, f)
	return func(m *machine, input any, values []any) (any, bool) { return m.runFragment(index, input, values) }
}

func (m *machine) runFragment(index int, input any, values []any) (any, bool) {
	f := &m.program.fragments[index]
	if m.fragments[index] == nil {
		query := &gojq.Query{FuncDefs: m.program.query.FuncDefs, Term: term(f.query)}
		code, err := gojq.Compile(query, append(m.functions(), gojq.WithVariables(f.variables))...)
		if err != nil {
			return nil, false
		}
		m.fragments[index] = code
	}
	used := make([]any, len(values))
	for i, v := range values {
		if f.uses[i] {
			used[i] = forced(v)
		}
	}
	outputs := m.fragments[index].RunWithContext(&m.budget, forced(input), used...)
	result, ok := outputs.Next()
	if !ok {
		return noValue{}, false
	}
	if _, failed := result.(error); failed {
		return nil, false
	}
	_, more := outputs.Next()
	return result, !more
}
