package jq

import (
	"context"
	"errors"
	"fmt"

	"github.com/itchyny/gojq"
)

// Strict returns a program that gives the same results as p, but fails where jq would hide a mistake:
//
//   - a field that it reads is missing or null, and the expression does not allow for that;
//   - a condition is neither true nor false;
//   - an operand of arithmetic is null, except the target of +=;
//   - it compares null or values of different types, except with the literal null.
//
// The expression cannot catch these failures, or it would give another result than p. The first two
// are found by guards (strictguards.go), and the others by the operators.
//
// p must be from [Compile] or [Program.Exact], with decimal numbers. In a binary program a guard
// could hide the fault in miscompiled.go, and so change a result.
func (p *Program) Strict() (*Program, error) {
	if !p.decimal {
		return nil, p.invalid(errors.New("strict evaluation needs decimal numbers"))
	}
	return p.recompile(compiled{exact: p.exact, checked: p.checked, strict: true}), nil
}

// refusesNull ends a strict run if an operand of arithmetic is null.
func (m *machine) refusesNull(l, r any) bool {
	if !m.strict || l != nil && r != nil {
		return false
	}
	_ = m.budget.stop("cannot compute with %s and %s; give the null a default, as in (… // 0)", kindOf(l), kindOf(r))
	return true
}

// requireSameType ends the run unless two values can be compared strictly.
func (m *machine) requireSameType(l, r any) {
	switch {
	case l == nil || r == nil:
		_ = m.budget.stop("cannot compare %s with %s; test for null with == null, or give it a default with //", kindOf(l), kindOf(r))
	case gojq.TypeOf(l) != gojq.TypeOf(r):
		_ = m.budget.stop("cannot compare %s with %s, because their types differ", kindOf(l), kindOf(r))
	}
}

// readOnlyState is a State that no shortcut edits.
type readOnlyState struct{ *State }

// Satisfies runs a program on the state, which it does not change. It fails as [Program.Run] does,
// and also if the result is neither true nor false, or if the run has lost digits.
func (s *State) Satisfies(ctx context.Context, p *Program, values ...any) (bool, error) {
	result, err := s.read(ctx, p, values, (*machine).verdict)
	return result == true, err
}

// Evaluate is like [State.Satisfies], for a program with any result.
func (s *State) Evaluate(ctx context.Context, p *Program) (any, error) {
	return s.read(ctx, p, nil, (*machine).exactResult)
}

func (s *State) read(ctx context.Context, p *Program, values []any, finish finisher) (any, error) {
	input := s.value
	if s.isSplit {
		input = readOnlyState{s}
	}
	result, _, err := p.onMachine(ctx, func(m *machine) (any, error) { return m.run(ctx, input, values, finish) })
	if s.isSplit {
		s.value = nil
	}
	return result, err
}

var errLostDigits = errors.New("its result depends on digits that were lost, as in 10 / 3; " + roundAdvice)

func (m *machine) exactResult(result any) (any, error) {
	result, err := m.settled(result)
	if err == nil && m.rounded {
		return nil, errLostDigits
	}
	return result, err
}

func (m *machine) verdict(result any) (any, error) {
	if _, isBool := result.(bool); !isBool {
		return nil, fmt.Errorf("it gives %s instead of true or false", kindOf(result))
	}
	if m.rounded {
		return nil, errLostDigits
	}
	return result, nil
}
