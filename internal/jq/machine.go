package jq

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// machine is a compiled program with what one run counts. gojq compiles
// constant objects into the code and may write to them while it runs
// (deleteEmpty), and keeps every regular expression it has seen; so a machine
// is one goroutine's at a time, and its regular expressions are its own.
type machine struct {
	code      *gojq.Code
	shortcut  shortcut
	program   *compiled
	fragments []*gojq.Code // those of the program; nil until one is run
	patterns  map[patternKey]*pattern
	decimal   bool
	exact     bool
	checked   bool // see Program.Checked
	strict    bool // see Program.Strict
	inherited bool // binary, or as for Program.ForColumns
	columns   Columns
	converted map[string]bool // nil until isConverted needs it

	hasTimeColumn bool
	measurements  measurements
	recording     approximations // the buffer of recordApproximations

	// of one run
	budget     budget
	input      any
	values     []any
	inShortcut bool // for tests
	journal    journal
	joins      map[stringID]join
	inexact    map[stringID]operand
	stored     approximations // of the state
	rounded    bool           // see WithRounding
}

func newMachine(p *Program) (*machine, error) {
	m := &machine{shortcut: p.shortcut, decimal: p.decimal, exact: p.exact, checked: p.checked, strict: p.strict, inherited: p.inherited || !p.decimal, columns: p.columns, patterns: map[patternKey]*pattern{}}
	m.hasTimeColumn, m.measurements = p.columns.has(firn.TimeColumn), measurementsOf(p.columns)
	m.program, m.fragments = &p.compiled, make([]*gojq.Code, len(p.fragments))
	code, err := gojq.Compile(p.query, append(m.functions(), gojq.WithVariables(p.variables))...)
	m.code = code
	return m, err
}

var errNoOutput = errors.New("it gives no value; exactly one is wanted (`empty` and a `select` that does not hold give none)")

var errSeveralOutputs = errors.New("it gives several values")

// finisher makes of a program's one output what the caller gets.
type finisher func(m *machine, output any) (any, error)

// enter begins a run, which leave must end.
func (m *machine) enter(ctx context.Context, values []any) {
	m.budget.ctx, m.budget.deadline, m.values = ctx, time.Time{}, append(m.values[:0], values...)
}

func (m *machine) leave() {
	m.budget.ctx, m.input, m.joins = nil, nil, nil
	clear(m.values[:cap(m.values)])
}

func (m *machine) run(ctx context.Context, input any, values []any, finish finisher) (any, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	m.enter(ctx, values)
	defer m.leave()
	if m.shortcut != nil {
		if result, ok := m.tryShortcut(input, finish); ok {
			return result, nil
		} else if result == (noValue{}) {
			return nil, errNoOutput
		}
	}
	return m.interpret(input, finish)
}

// start begins an attempt at a run.
func (m *machine) start(inShortcut bool) {
	m.inShortcut, m.budget.steps, m.budget.unpaid, m.budget.stopped, m.joins = inShortcut, StepsMax, unpaidMax, nil, nil
	m.rounded = false
	m.forgetInexact()
}

// tryShortcut returns what the shortcut does, with the result finished. If it reports false, the
// input is unchanged.
func (m *machine) tryShortcut(input any, finish finisher) (any, bool) {
	m.start(true)
	defer m.journal.rollBack(input)
	result, ok := m.shortcut(m, input, m.values)
	// Joins, and the price of searches that are not free, depend on the order of evaluation.
	if m.budget.stopped != nil || len(m.joins) > 0 || m.budget.unpaid == 0 {
		return nil, false
	}
	if !ok {
		return result, false
	}
	if s, isState := result.(*State); !isState || !m.commit(s) {
		var err error
		if result, err = finish(m, forced(result)); err != nil {
			return nil, false
		}
	}
	if m.checked && m.rounded { // gojq finds the field for the error
		return nil, false
	}
	m.journal.reset()
	return result, true
}

// outputs starts gojq.
func (m *machine) outputs(input any) gojq.Iter {
	m.start(false)
	m.input = forced(input)
	for i, v := range m.values {
		m.values[i] = forced(v)
	}
	return m.code.RunWithContext(&m.budget, m.input, m.values...)
}

func (m *machine) interpret(input any, finish finisher) (any, error) {
	outputs := m.outputs(input)
	result, ok := outputs.Next()
	if m.budget.stopped != nil {
		return nil, m.budget.stopped
	}
	if !ok {
		return nil, errNoOutput
	}
	if err, ok := result.(error); ok {
		return nil, err
	}
	second, ok := outputs.Next()
	if m.budget.stopped != nil {
		return nil, m.budget.stopped
	}
	if err, bad := second.(error); bad {
		return nil, err
	}
	if ok {
		return nil, fmt.Errorf("%w, %s and %s; exactly one is wanted ([…] makes one of several)",
			errSeveralOutputs, gojq.Preview(result), gojq.Preview(second))
	}
	finished, err := finish(m, result)
	if err == nil {
		err = m.checkDigits(result)
	}
	return finished, err
}

// settled checks the size of a result, and returns it as it would be read after it was written.
func (m *machine) settled(result any) (any, error) {
	if err := m.budget.deep(result); err != nil {
		return nil, err
	}
	if err := m.checkJoins(result); err != nil {
		return nil, err
	}
	if report, ok := m.budget.ctx.Value(roundedKey{}).(func(string)); ok && m.exact {
		m.findStoredInexact(result, report)
	} else if ok {
		reportRounded(result, report)
	}
	m.rounded = m.rounded || m.storesInexact(result)
	return settle(result, 0)
}
