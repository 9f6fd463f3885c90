package erasure

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// balances refuses a subject's erasure that would change what a fold's constraints protect. No
// constraint checks an erasure, so it would make or destroy money for good. Names may change.
type balances struct {
	folds     map[string]*snapshot.Declared // by category
	upcasters *upcaster.Registry            // nil: they cannot be run
	toReplay  map[string]*replay            // by stream
}

// newBalances leaves out folds that cannot be read. Their streams take no appends.
func (t *target) newBalances() *balances {
	b := &balances{folds: map[string]*snapshot.Declared{}, toReplay: map[string]*replay{}}
	protections, _ := t.engine.Protections()
	for category, p := range protections {
		var body struct{ Source string }
		if d, found := t.engine.Definition(command.ClassFold, p.Constrained); !found || json.Unmarshal(d.Body, &body) != nil {
			continue
		}
		if fold, err := snapshot.ParseWith([]byte(body.Source), firn.DecimalNumbers); err == nil {
			b.folds[category] = fold
		}
	}
	if len(b.folds) > 0 {
		b.upcasters = t.registry()
	}
	return b
}

// compare refuses the change of a stored or scheduled event if a rule sees other numbers in it. If the
// rule sees any other difference, only the stream's state can tell, so that is left to checkStates.
func (b *balances) compare(ctx context.Context, c *change, scheduled bool) error {
	fold := b.folds[firn.Category(c.Stream)]
	if fold == nil {
		return nil
	}
	before, after := b.upcast(ctx, *c.original), b.upcast(ctx, c.Event)
	was, wasNumbers := readBy(fold, &before)
	is, isNumbers := readBy(fold, &after)
	if !slices.Equal(wasNumbers, isNumbers) {
		return errChangesBalance(c.Stream, "would change a number that the fold %s reads from events of the type %q", fold.Name(), c.Type)
	}
	if reflect.DeepEqual(was, is) && after.Fault == nil {
		return nil
	}
	r := b.toReplay[c.Stream]
	if r == nil {
		r = &replay{stream: c.Stream, fold: fold, changed: map[firn.Revision]bool{}}
		b.toReplay[c.Stream] = r
	}
	if scheduled {
		r.scheduled = append(r.scheduled, eventPair{before, after})
	} else {
		r.changed[c.Revision] = true
	}
	return nil
}

func errChangesBalance(stream, format string, args ...any) error {
	err := firn.Errorf(firn.ErrConflict, "nothing was erased: in stream %q, the rules for personal fields %s. No constraint can check an erasure, "+
		"so let the rules name only fields that no balance depends on, or force the erasure", stream, fmt.Sprintf(format, args...))
	err.Stream = stream
	return err
}

// upcast returns the event as it is stored, with a Fault, if a step fails.
func (b *balances) upcast(ctx context.Context, e firn.Event) firn.Event {
	if b.upcasters == nil {
		return e
	}
	if _, err := b.upcasters.Upcast(ctx, &e); err != nil && !errors.As(err, &e.Fault) {
		e.Fault = firn.Errorf(firn.ErrProgram, "%v", err)
	}
	return e
}

// readBy returns what a fold's rule can see of an event, and the numbers in that, sorted.
func readBy(fold *snapshot.Declared, e *firn.Event) (seen any, numbers []string) {
	if !fold.HasRule(e) {
		return nil, nil
	}
	reach, withDigits := &jq.Reach{Members: []jq.Member{{Name: "data", Reach: jq.Reach{Whole: true}}}}, false // of merge
	if p := fold.Program(e); p != nil {
		reach, withDigits = p.Named("$event"), strings.Contains(p.String(), "tonumber")
	}
	seen, _ = snapshot.EventValue(e) // nil has no numbers
	dropUnreached(seen, reach)
	return seen, slices.Sorted(slices.Values(appendNumbers(nil, seen, withDigits)))
}

func dropUnreached(value any, reach *jq.Reach) {
	fields, _ := value.(map[string]any)
	for name, field := range fields {
		if within := reach.Member(name); within == nil {
			delete(fields, name)
		} else {
			dropUnreached(field, within)
		}
	}
}

// appendNumbers counts strings that are numbers only if withDigits.
func appendNumbers(numbers []string, value any, withDigits bool) []string {
	switch value := value.(type) {
	case json.Number:
		return append(numbers, value.String())
	case string:
		if _, err := json.Number(value).Float64(); withDigits && err == nil {
			return append(numbers, value)
		}
	case []any:
		for _, item := range value {
			numbers = appendNumbers(numbers, item, withDigits)
		}
	case map[string]any:
		for _, field := range value {
			numbers = appendNumbers(numbers, field, withDigits)
		}
	}
	return numbers
}
