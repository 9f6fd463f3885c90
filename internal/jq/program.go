package jq

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"sync"

	"github.com/itchyny/gojq"

	"github.com/firndb/firn"
)

// Version names what decides how an expression computes: the library, and the
// version of this package's own operations. Whatever keeps results of programs
// keeps it beside them.
const Version = "gojq v0.12.20, firn 1"

// Program is an expression that was found good. It may be run by many
// goroutines at once.
type Program struct {
	compiled
	columns   Columns
	inherited bool // see Program.ForColumns

	machines sync.Pool // of *machine: a gojq.Code is run by one goroutine at a time, see machine

	exactOnce sync.Once
	exactForm *Program // see forApproximations

	uncheckedOnce sync.Once
	uncheckedForm *Program
}

type compiled struct {
	text      string
	query     *gojq.Query // rewritten
	variables []string
	uses      map[string]bool
	reach     map[string]*Reach // by variable
	named     map[string]*Reach // likewise; see Program.Named
	shortcut  shortcut          // nil if it has none
	fragments []fragment        // of the shortcut
	decimal   bool
	exact     bool // see Program.Exact
	checked   bool // see Program.Checked
	mayRefuse bool // it is checked, and so may fail where it otherwise would not
	strict    bool // see Program.Strict
	computes  bool // its results may depend on exact
	splits    bool // it divides by what may be a string
	notes     []string

	conversions conversions
	others      []*Program // see Among
}

// Compile compiles an expression with decimal numbers, as [Program.Exact] returns it. The variables'
// names are given with their $, in the order in which Run takes their values. The error is an
// ErrInvalid that names the expression.
func Compile(text string, variables ...string) (*Program, error) {
	p, err := CompileWith(firn.DecimalNumbers, text, variables...)
	if err != nil {
		return nil, err
	}
	return p.Exact(), nil
}

// CompileWith is like Compile, but the program computes as in cluster version 5: with 15 digits if
// the numbers are decimal, and otherwise as gojq does. Snapshots depend on these results.
func CompileWith(numbers firn.Numbers, text string, variables ...string) (*Program, error) {
	return compile(compiled{text: text, variables: variables, decimal: numbers == firn.DecimalNumbers})
}

// Exact returns the program as it computes from cluster version 6 on: it keeps all digits, and compares
// timestamps as instants. It returns p itself if the numbers are binary, or if no result can differ.
func (p *Program) Exact() *Program {
	if !p.decimal || !p.computes || p.exact {
		return p
	}
	return p.compileExact()
}

// forApproximations returns the program for a state that has some. Even one that only copies must then
// be exact, to notice that they become text.
func (p *Program) forApproximations() *Program {
	if !p.decimal || p.exact {
		return p
	}
	p.exactOnce.Do(func() { p.exactForm = p.compileExact() })
	return p.exactForm
}

func (p *Program) compileExact() *Program {
	return p.recompile(compiled{exact: true, checked: p.checked})
}

// recompile returns the same expression in another mode.
func (p *Program) recompile(mode compiled) *Program {
	mode.text, mode.variables, mode.decimal = p.text, p.variables, p.decimal
	other, err := compile(mode)
	if err != nil {
		panic("jq: an expression compiles only in one mode: " + err.Error()) // all have the same functions
	}
	if mode.checked || mode.strict { // these are read from the shape of the expression, which the guards have changed
		other.reach, other.named, other.conversions, other.others = p.reach, p.named, p.conversions, p.others
		other.notes, other.computes, other.splits = p.notes, p.computes, p.splits
	}
	return other.ForColumns(p.columns, p.inherited)
}

func compile(c compiled) (*Program, error) {
	p, text, variables := &Program{compiled: c}, c.text, c.variables
	if len(text) > ExpressionBytes {
		return nil, p.invalid(fmt.Errorf("it is %d bytes; the limit is %d", len(text), ExpressionBytes))
	}
	query, err := gojq.Parse(text)
	if err != nil {
		if at, ok := errors.AsType[*gojq.ParseError](err); ok {
			return nil, newSyntaxError(text, at)
		}
		return nil, p.invalid(err)
	}
	if p.checked {
		p.mayRefuse = guardOperands(query, p.strict)
	} else if p.strict {
		insertGuards(query)
	}
	p.shortcut, p.fragments = shorten(query, variables, p.decimal, p.exact)
	p.reach, p.named = map[string]*Reach{}, map[string]*Reach{}
	for _, name := range variables {
		p.reach[name], p.named[name] = &Reach{}, &Reach{}
	}
	r := rewriter{decimal: p.decimal, exact: p.exact, checked: p.checked, guarded: p.checked || p.strict, conversions: newConversions(), uses: map[string]bool{}, reach: p.reach, named: p.named}
	if err := r.program(query); err != nil {
		return nil, p.invalid(err)
	}
	p.query, p.uses, p.notes, p.splits = query, r.uses, r.notes, r.splits
	p.computes, p.conversions = r.computes, r.conversions
	p.mayRefuse = p.mayRefuse || p.checked && p.computes
	m, err := newMachine(p)
	if err != nil {
		return nil, p.invalid(err)
	}
	p.machines.Put(m)
	return p, nil
}

// String returns the expression as it was written.
func (p *Program) String() string { return p.text }

// Variant names what decides the program's results besides its text and [Version]. It is empty
// for binary numbers, so that the hashes of earlier releases stay. [Program.Checked] changes no result.
func (p *Program) Variant() (variant string) {
	if p.decimal {
		variant += ", decimal"
	}
	if p.exact {
		variant += ", exact"
	}
	if p.columns != nil {
		variant += ", columns"
	}
	if p.inherited {
		variant += ", lenient"
	}
	return variant
}

// InexactVariant returns the Variant that the program had before [Program.Exact].
func (p *Program) InexactVariant() string {
	inexact := Program{compiled: compiled{decimal: p.decimal}, columns: p.columns, inherited: p.inherited}
	return inexact.Variant()
}

// ForColumns returns the same program for a view. See [Columns]. An inherited program keeps what may
// have been right with binary numbers: % drops fractions, and strings of digits fail only if they
// are joined into a number.
func (p *Program) ForColumns(columns Columns, inherited bool) *Program {
	return &Program{compiled: p.compiled, columns: columns, inherited: inherited}
}

// Notes says what in the expression may give wrong results, in sentences.
func (p *Program) Notes() (notes []string) {
	for _, note := range p.notes {
		notes = append(notes, "in "+p.quoted()+", "+note)
	}
	return notes
}

// Uses reports whether the expression mentions a variable. Where it does not,
// any value may be given for it.
func (p *Program) Uses(variable string) bool { return p.uses[variable] }

// MaySlice reports whether a result may have a part of a string or an array, as in .text[:10]. Such a
// part keeps the memory of the whole alive.
func (p *Program) MaySlice() bool { return p.shortcut == nil || len(p.fragments) > 0 || p.splits }

// Reach returns the part of a variable's value that the expression can see. It must not
// be changed. It is nil for a name that Compile was not given.
func (p *Program) Reach(variable string) *Reach { return p.reach[variable] }

// Named is like Reach, but has only what the expression selects. The reach is wider in a path or a
// function, where the text of an error may quote the first bytes of the variable.
func (p *Program) Named(variable string) *Reach { return p.named[variable] }

// Computes reports whether a result may depend on the kind of numbers.
func (p *Program) Computes() bool { return p.computes || len(p.notes) > 0 }

// ComputesInBinary reports whether the program has arithmetic, and its numbers are binary.
func (p *Program) ComputesInBinary() bool { return !p.decimal && p.Computes() }

// Run runs the program on an input, with a value for each variable, and returns
// its one result; none and several are errors. The error is an ErrProgram that
// names the expression, an ErrUnavailable where the machine was too slow, or the
// context's own. The value of a variable may be a [Record].
func (p *Program) Run(ctx context.Context, input any, values ...any) (any, error) {
	return p.run(ctx, input, values, (*machine).settled)
}

// Holds is like Run, and reports whether the result is neither false nor null. It does not
// look into the result, so a large one costs no more than a small one.
func (p *Program) Holds(ctx context.Context, input any, values ...any) (bool, error) {
	holds, err := p.run(ctx, input, values, func(_ *machine, result any) (any, error) {
		number, isNumber := result.(float64)
		isNull := result == nil || isNumber && math.IsNaN(number) // as Run returns it
		return !isNull && result != false, nil
	})
	return holds == true, err
}

func (p *Program) run(ctx context.Context, input any, values []any, finish finisher) (any, error) {
	result, _, err := p.onMachine(ctx, func(m *machine) (any, error) { return m.run(ctx, input, values, finish) })
	return result, err
}

// onMachine does one run, and words its error.
func (p *Program) onMachine(ctx context.Context, run func(*machine) (any, error)) (result any, rounded bool, err error) {
	m, _ := p.machines.Get().(*machine)
	if m == nil {
		if m, err = newMachine(p); err != nil {
			return nil, false, p.invalid(err)
		}
	}
	defer func() {
		if r := recover(); r != nil { // the machine is not used again
			result, err = nil, p.failed(fmt.Sprintf("the jq library failed: %v", r))
			return
		}
		if len(m.patterns) <= patternsKept {
			p.machines.Put(m)
		}
	}()
	result, fault := run(m)
	if fault != nil {
		err := p.runError(ctx, fault)
		if report, ok := ctx.Value(refusalsKey{}).(func(error)); ok && p.mayRefuse && errors.Is(err, firn.ErrProgram) {
			report(err)
			return p.Unchecked().onMachine(ctx, run)
		}
		return nil, false, err
	}
	if m.rounded {
		noteRounding(ctx)
	}
	return result, m.rounded, nil
}

func (p *Program) runError(ctx context.Context, fault error) error {
	switch {
	case ctx.Err() != nil && errors.Is(fault, ctx.Err()):
		return ctx.Err()
	case errors.Is(fault, errNoOutput):
		return noValueError{p.failed(describe(fault))}
	case errors.Is(fault, errSeveralOutputs):
		return severalValuesError{p.failed(describe(fault))}
	case errors.Is(fault, errTooSlow):
		return firn.Errorf(firn.ErrUnavailable, "the jq expression %s timed out after %v, because the machine is too slow or too busy; try again", p.quoted(), TimeMax)
	}
	return p.failed(describe(fault))
}

type noValueError struct{ error }

func (e noValueError) Unwrap() error { return e.error }

// GaveNoValue reports whether a run has failed only because the program gave no value, as empty does.
func GaveNoValue(err error) bool {
	_, is := errors.AsType[noValueError](err)
	return is
}

type severalValuesError struct{ error }

func (e severalValuesError) Unwrap() error { return e.error }

// GaveSeveralValues reports whether a run has failed because the program gave more than one value.
func GaveSeveralValues(err error) bool {
	_, is := errors.AsType[severalValuesError](err)
	return is
}

func (p *Program) invalid(err error) error {
	return firn.Errorf(firn.ErrInvalid, "the jq expression %s: %s", p.quoted(), describe(err))
}

func (p *Program) failed(why string) error {
	return firn.Errorf(firn.ErrProgram, "the jq expression %s: %s", p.quoted(), why)
}

// quoted returns the expression for a message: on one line, and not all of it.
func (p *Program) quoted() string {
	const most = 80
	return "`" + keepStart([]rune(onOneLine(p.text)), most) + "`"
}

func onOneLine(text string) string {
	return strings.Join(strings.Fields(strings.ToValidUTF8(text, "�")), " ")
}

// describe returns an error's text without ever writing a large value.
func describe(err error) string {
	var value gojq.ValueError
	if errors.As(err, &value) {
		if s, ok := value.Value().(string); ok {
			if len(s) > 300 {
				s = strings.ToValidUTF8(s[:300], "") + "…"
			}
			return s
		}
		return "error: " + gojq.Preview(value.Value())
	}
	return err.Error()
}
