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
//
// It is the context that its code runs under: gojq calls Done before each
// instruction, which is where steps are counted.
type machine struct {
	code      *gojq.Code
	shortcut  shortcut
	program   *compiled
	fragments []*gojq.Code // those of the program; nil until one is run
	patterns  map[patternKey]*pattern
	decimal   bool
	exact     bool
	strict    bool // see Program.Strict
	lenient   bool // binary, or as for Program.ForColumns
	columns   Columns
	converted map[string]bool // nil until isConverted needs it

	hasTimeColumn bool
	measurements  measurements
	recording     approximations // the buffer of recordApproximations

	// of one run
	ctx        context.Context
	deadline   time.Time // zero until the first look
	input      any
	values     []any
	inShortcut bool
	journal    journal
	joins      map[stringID]join
	inexact    map[stringID]operand
	stored     approximations // of the state
	rounded    bool           // see WithRounding
	steps      int
	unpaid     int   // steps that searches may still take for nothing; see findNext
	stopped    error // why the run must end; nothing in the program can catch it
}

var closed = make(chan struct{})

func init() { close(closed) }

func newMachine(p *Program) (*machine, error) {
	m := &machine{shortcut: p.shortcut, decimal: p.decimal, exact: p.exact, strict: p.strict, lenient: p.lenient || !p.decimal, columns: p.columns, patterns: map[patternKey]*pattern{}}
	m.hasTimeColumn, m.measurements = p.columns.has(firn.TimeColumn), measurementsOf(p.columns)
	m.program, m.fragments = &p.compiled, make([]*gojq.Code, len(p.fragments))
	code, err := gojq.Compile(p.query, append(m.functions(), gojq.WithVariables(p.variables))...)
	m.code = code
	return m, err
}

// spent reports whether the machine should not be kept.
func (m *machine) spent() bool { return len(m.patterns) > patternsKept }

var errNoOutput = errors.New("it gives no value; exactly one is wanted (`empty` and a `select` that does not hold give none)")

var errSeveralOutputs = errors.New("it gives several values")

// finisher makes of a program's one output what the caller gets.
type finisher func(m *machine, output any) (any, error)

// enter begins a run, which leave must end.
func (m *machine) enter(ctx context.Context, values []any) {
	m.ctx, m.deadline, m.values = ctx, time.Time{}, append(m.values[:0], values...)
}

func (m *machine) leave() {
	m.ctx, m.input, m.joins = nil, nil, nil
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
	m.inShortcut, m.steps, m.unpaid, m.stopped, m.joins = inShortcut, StepsMax, unpaidMax, nil, nil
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
	if m.stopped != nil || len(m.joins) > 0 || m.unpaid == 0 {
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
	return m.code.RunWithContext(m, m.input, m.values...)
}

func (m *machine) interpret(input any, finish finisher) (any, error) {
	outputs := m.outputs(input)
	result, ok := outputs.Next()
	if m.stopped != nil {
		return nil, m.stopped
	}
	if !ok {
		return nil, errNoOutput
	}
	if err, ok := result.(error); ok {
		return nil, err
	}
	second, ok := outputs.Next()
	if m.stopped != nil {
		return nil, m.stopped
	}
	if err, bad := second.(error); bad {
		return nil, err
	}
	if ok {
		return nil, fmt.Errorf("%w, %s and %s; exactly one is wanted ([…] makes one of several)",
			errSeveralOutputs, gojq.Preview(result), gojq.Preview(second))
	}
	return finish(m, result)
}

// settled checks the size of a result, and returns it as it would be read after it was written.
func (m *machine) settled(result any) (any, error) {
	if err := m.deep(result); err != nil {
		return nil, err
	}
	if err := m.checkJoins(result); err != nil {
		return nil, err
	}
	if report, ok := m.ctx.Value(roundedKey{}).(func(string)); ok && m.exact {
		m.findStoredInexact(result, report)
	} else if ok {
		reportRounded(result, report)
	}
	m.rounded = m.rounded || m.storesInexact(result)
	return settle(result, 0)
}

// Done counts a step. Once the run must end it returns a closed channel, and
// gojq stops.
func (m *machine) Done() <-chan struct{} {
	m.steps--
	if m.steps&15 == 0 || m.steps < 0 || m.stopped != nil {
		m.look()
		if m.stopped != nil {
			return closed
		}
	}
	return nil
}

// errTooSlow says that the machine, not the program, is why a run was ended.
var errTooSlow = errors.New("it was ended for the time that it took")

const tooMuch = "does it loop, or is the value too large for it?"

// look sees whether the run must end.
func (m *machine) look() {
	now := time.Now()
	if m.deadline.IsZero() {
		m.deadline = now.Add(TimeMax)
	}
	switch {
	case m.stopped != nil:
	case m.steps < 0:
		m.stopped = fmt.Errorf("it was ended after %d steps; "+tooMuch, StepsMax)
	case m.ctx.Err() != nil:
		m.stopped = m.ctx.Err()
	case now.After(m.deadline):
		m.stopped = errTooSlow
	}
}

// lookSteps is how many steps are paid between two looks. Reading the clock takes longer than most operations.
const lookSteps = 4096

// pay takes steps for an operation that is about to be done. Where it returns
// an error, the run ends whatever the program does about it.
func (m *machine) pay(steps int) error {
	if steps < 0 || steps > m.steps { // negative: it overflowed
		steps = m.steps + 1
	}
	before := m.steps
	m.steps -= steps
	if m.steps < 0 || m.steps/lookSteps != before/lookSteps {
		m.look()
	}
	return m.stopped
}

// stop ends the run.
func (m *machine) stop(format string, args ...any) error {
	if m.stopped == nil {
		m.stopped = fmt.Errorf(format, args...)
	}
	return m.stopped
}

func (m *machine) Err() error                  { return m.stopped }
func (m *machine) Deadline() (time.Time, bool) { return m.deadline, !m.deadline.IsZero() }
func (m *machine) Value(any) any               { return nil }
