package jq

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"math/bits"
	"regexp"
	"time"

	"github.com/itchyny/gojq"
)

// functions returns what the rewritten expressions and the prelude call. Those
// that only pay return their input itself.
func (m *machine) functions() []gojq.CompilerOption {
	var all []gojq.CompilerOption
	add := func(name string, from, to int, f func(v any, args []any) any) {
		all = append(all, gojq.WithFunction(name, from, to, f))
	}
	pays := func(name string, args int, f func(v any, args []any) error) {
		add(name, args, args, func(v any, args []any) any {
			if err := f(v, args); err != nil {
				return err
			}
			return v
		})
	}
	pays("__shallow", 0, func(v any, _ []any) error { return m.budget.shallow(v) })
	pays("__deep", 0, func(v any, _ []any) error { return m.budget.deep(v) })
	pays("__each", 0, func(v any, _ []any) error { return m.budget.each(v) })
	pays("__enter", 1, func(_ any, args []any) error { return m.budget.pay(args[0].(int)) })
	pays("__exploded", 0, func(v any, _ []any) error { return m.budget.exploded(v) })
	pays("__numeral", 0, func(v any, _ []any) error {
		if err := m.checkConverted(v); err != nil {
			return err
		}
		return numeralFits(v)
	})
	pays("__parsed", 0, func(v any, _ []any) error {
		if err := m.checkConverted(v); err != nil {
			return err
		}
		return m.budget.exploded(v)
	})
	pays("__least", 0, func(v any, _ []any) error { return m.checkExtreme(v, -1) })
	pays("__greatest", 0, func(v any, _ []any) error { return m.checkExtreme(v, 1) })
	pays(barrier, 0, func(any, []any) error { return nil })
	pays("__key", 0, func(v any, _ []any) error { return keyFits(v) })
	pays("__place", 0, func(v any, _ []any) error { return m.budget.place(v) })
	pays("__format", 0, func(v any, _ []any) error { return m.budget.format(v) })
	pays("__zoneless", 0, func(v any, _ []any) error { return m.budget.zoneless(v) })
	pays("__apart", 2, func(_ any, args []any) error { return m.budget.apart(args[0], args[1]) })
	pays("__product", 1, func(v any, args []any) error { return m.budget.product(v, args[0]) })
	pays("__summed", 0, func(v any, _ []any) error { return m.budget.summed(v) })
	pays("__joined", 1, func(v any, args []any) error { return m.budget.joined(v, args[0]) })
	add("__ordered", 0, 1, func(v any, args []any) any {
		keys := v
		if len(args) == 1 {
			keys = args[0]
		}
		if err := m.budget.ordered(keys); err != nil {
			return err
		}
		return v
	})
	all = append(all, m.comparisons()...)
	all = append(all, m.arithmetic()...)
	all = append(all, m.decimalFunctions()...)
	if m.exact {
		all = append(all, m.exactOptions()...)
	}
	if m.checked || m.strict {
		all = append(all, m.guardFunctions()...)
	}
	all = append(all, m.updates()...)
	all = append(all, m.matches()...)
	all = append(all, m.unicodeOptions()...)
	add("__plain", 2, 2, func(_ any, args []any) any { return m.plain(args[0], args[1]) })
	add("__merged", 2, 2, func(_ any, args []any) any { return m.merged(args[0], args[1], 0) })
	return all
}

// budget has the steps and the time that one run may still take. It is the context that the run's
// code has: gojq calls Done before each instruction, which is where steps are counted.
type budget struct {
	ctx      context.Context
	deadline time.Time // zero until the first look
	steps    int
	unpaid   int   // steps that searches may still take for nothing; see findNext
	stopped  error // why the run must end; nothing in the program can catch it
}

var closed = make(chan struct{})

func init() { close(closed) }

// Done counts a step. Once the run must end it returns a closed channel, and
// gojq stops.
func (b *budget) Done() <-chan struct{} {
	b.steps--
	if b.steps&15 == 0 || b.steps < 0 || b.stopped != nil {
		b.look()
		if b.stopped != nil {
			return closed
		}
	}
	return nil
}

// errTooSlow says that the machine, not the program, is why a run was ended.
var errTooSlow = errors.New("it was ended for the time that it took")

const tooMuch = "does it loop, or is the value too large for it?"

// look sees whether the run must end.
func (b *budget) look() {
	now := time.Now()
	if b.deadline.IsZero() {
		b.deadline = now.Add(TimeMax)
	}
	switch {
	case b.stopped != nil:
	case b.steps < 0:
		b.stopped = fmt.Errorf("it was ended after %d steps; "+tooMuch, StepsMax)
	case b.ctx.Err() != nil:
		b.stopped = b.ctx.Err()
	case now.After(b.deadline):
		b.stopped = errTooSlow
	}
}

// lookSteps is how many steps are paid between two looks. Reading the clock takes longer than most operations.
const lookSteps = 4096

// pay takes steps for an operation that is about to be done. Where it returns
// an error, the run ends whatever the program does about it.
func (b *budget) pay(steps int) error {
	if steps < 0 || steps > b.steps { // negative: it overflowed
		steps = b.steps + 1
	}
	before := b.steps
	b.steps -= steps
	if b.steps < 0 || b.steps/lookSteps != before/lookSteps {
		b.look()
	}
	return b.stopped
}

// stop ends the run.
func (b *budget) stop(format string, args ...any) error {
	if b.stopped == nil {
		b.stopped = fmt.Errorf(format, args...)
	}
	return b.stopped
}

func (b *budget) Err() error                  { return b.stopped }
func (b *budget) Deadline() (time.Time, bool) { return b.deadline, !b.deadline.IsZero() }
func (b *budget) Value(any) any               { return nil }

// shallow pays for a copy of the value's first level, and holds it against the
// limits on strings and integers.
func (b *budget) shallow(v any) error {
	switch v := v.(type) {
	case string:
		if len(v) > ValueBytes {
			return b.stop("a string of %d bytes; at most %d are allowed", len(v), ValueBytes)
		}
		return b.pay(len(v) / 16)
	case []any:
		return b.pay(len(v))
	case map[string]any:
		return b.pay(len(v))
	case *big.Int:
		if v.BitLen() > numberBits {
			return fmt.Errorf("an integer of %d bits; at most %d are allowed", v.BitLen(), numberBits)
		}
	}
	return nil
}

// shortNumberBytes is more than an int or a float64 takes, so settling them changes no extent.
const shortNumberBytes = 32

// extent is what a value holds.
type extent struct {
	parts, bytes int
	digits       int // of long numbers; no limit counts them
}

func (e extent) steps() int { return e.parts + e.bytes/16 }

func (e extent) plus(o extent) extent {
	return extent{e.parts + o.parts, e.bytes + o.bytes, e.digits + o.digits}
}
func (e extent) minus(o extent) extent {
	return extent{e.parts - o.parts, e.bytes - o.bytes, e.digits - o.digits}
}
func (e extent) fits() bool { return e.parts <= ValueParts && e.bytes <= ValueBytes }

// extentOf measures a value that is known to be within the limits.
func extentOf(v any) (e extent) {
	if text, ok := v.(string); ok {
		return extent{parts: 1, bytes: len(text)}
	}
	_ = e.measure(v, 0)
	return e
}

// measure adds up what a value holds, wherever it stands in it, and holds it
// against the limits. The error names the limit.
func (e *extent) measure(v any, depth int) error {
	e.parts++
	if depth > walkDepth {
		return fmt.Errorf("a value nested deeper than %d", walkDepth)
	}
	switch v := v.(type) {
	case string:
		e.bytes += len(v)
	case json.Number:
		if len(v) > shortNumberBytes {
			e.digits += len(v)
		}
		if len(v) > NumberBytes {
			return fmt.Errorf("a number of %d bytes; at most %d are allowed", len(v), NumberBytes)
		}
	case []any:
		for _, w := range v {
			if err := e.measure(w, depth+1); err != nil {
				return err
			}
		}
	case map[string]any:
		for k, w := range v {
			e.bytes += len(k)
			if err := e.measure(w, depth+1); err != nil {
				return err
			}
		}
	}
	switch {
	case e.parts > ValueParts:
		return fmt.Errorf("a value with more than %d parts", ValueParts)
	case e.bytes > ValueBytes:
		return fmt.Errorf("a value with more than %d bytes of text", ValueBytes)
	}
	return nil
}

// size measures a value and pays for that.
func (b *budget) size(v any) (int, error) {
	var e extent
	if err := e.measure(v, 0); err != nil {
		return 0, b.stop("%w", err)
	}
	return e.steps(), b.pay(e.steps())
}

// deep pays for a walk over the whole value. A value may hold another one many
// times, so it can be far larger than the memory that it takes.
func (b *budget) deep(v any) error {
	_, err := b.size(v)
	return err
}

// each pays for the list that .[] makes of the value.
func (b *budget) each(v any) error {
	switch v := v.(type) {
	case []any:
		return b.pay(len(v))
	case map[string]any:
		return b.pay(2 * len(v)) // it is sorted
	}
	return nil
}

// exploded pays for a value for each of a string's characters.
func (b *budget) exploded(v any) error {
	if s, ok := v.(string); ok {
		if err := b.shallow(s); err != nil {
			return err
		}
		return b.pay(len(s))
	}
	return nil
}

func numeralFits(v any) error {
	if s, ok := v.(string); ok && len(s) > NumberBytes {
		return fmt.Errorf("a number of %d bytes; at most %d are allowed", len(s), NumberBytes)
	}
	return nil
}

var errArrayKey = errors.New("an array cannot be an index here; use indices(…) to look for one in another")

func keyFits(v any) error {
	if _, ok := v.([]any); ok {
		return errArrayKey
	}
	return nil
}

// place pays for a path.
func (b *budget) place(v any) error {
	path, _ := v.([]any)
	if len(path) > walkDepth {
		return fmt.Errorf("a path of %d steps; at most %d are allowed", len(path), walkDepth)
	}
	for _, key := range path {
		if err := keyFits(key); err != nil {
			return err
		}
	}
	return b.pay(len(path))
}

// format pays for the use of a format of a time, whose fields may each be 1,024
// bytes wide.
func (b *budget) format(v any) error {
	if s, ok := v.(string); ok {
		return b.pay(16 * len(s))
	}
	return nil
}

var zone = regexp.MustCompile(`%[-_^#0-9:]*[Z+]`)

func (b *budget) zoneless(v any) error {
	if s, ok := v.(string); ok && zone.MatchString(s) {
		return fmt.Errorf("strptime with %s would depend on the node's time zone; use %%z", zone.FindString(s))
	}
	return b.format(v)
}

// ordered pays for the sorting of the parts of an array.
func (b *budget) ordered(v any) error {
	list, _ := v.([]any)
	size, err := b.size(v)
	if err != nil {
		return err
	}
	return b.pay(size * bits.Len(uint(len(list))) / 8)
}

// product pays for a search for one value in another, part by part.
func (b *budget) product(v, x any) error {
	if s, ok := v.(string); ok {
		t, _ := x.(string)
		return b.pay(len(s)/4 + len(s)*len(t)/64)
	}
	whole, err := b.size(v)
	if err != nil {
		return err
	}
	sought, err := b.size(x)
	if err != nil {
		return err
	}
	return b.pay(whole * sought / 4)
}

// apart pays for l - r.
func (b *budget) apart(l, r any) error {
	if _, ok := l.([]any); !ok {
		return nil
	}
	return b.product(l, r)
}

// summed pays for add.
func (b *budget) summed(v any) error {
	text := 0
	for w := range children(v) {
		if s, ok := w.(string); ok {
			text += len(s)
		} else if err := b.shallow(w); err != nil {
			return err
		}
	}
	return b.text(text)
}

// joined pays for join.
func (b *budget) joined(v, separator any) error {
	text, between := 0, 0
	if s, ok := separator.(string); ok {
		between = len(s)
	}
	for w := range children(v) {
		text += between
		if s, ok := w.(string); ok {
			text += len(s)
		} else {
			text += 32 // or a number that is longer, but not by much
		}
	}
	return b.text(text)
}

// text pays for a string of n bytes that is about to be made.
func (b *budget) text(n int) error {
	if n < 0 || n > ValueBytes {
		return b.stop("a string of %d bytes; at most %d are allowed", n, ValueBytes)
	}
	return b.pay(n / 16)
}

// children yields the values in an array or object.
func children(v any) func(func(any) bool) {
	return func(yield func(any) bool) {
		switch v := v.(type) {
		case []any:
			for _, w := range v {
				if !yield(w) {
					return
				}
			}
		case map[string]any:
			for _, w := range v {
				if !yield(w) {
					return
				}
			}
		}
	}
}
