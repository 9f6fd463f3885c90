package erasure

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// amounts notices a subject's erasure that would change a number which a fold with constraints reads.
// No constraint checks an erasure, so that would make or destroy money for good.
type amounts struct {
	folds     map[string]*snapshot.Declared // by category
	upcasters *upcaster.Registry            // nil: they cannot be run
	refusal   error                         // for the first such change
}

// newAmounts leaves out folds that cannot be read. Their streams take no appends.
func (t *target) newAmounts() *amounts {
	a := &amounts{folds: map[string]*snapshot.Declared{}}
	protections, _ := t.engine.Protections()
	for category, p := range protections {
		var body struct{ Source string }
		if d, found := t.engine.Definition(command.ClassFold, p.Constrained); !found || json.Unmarshal(d.Body, &body) != nil {
			continue
		}
		if fold, err := snapshot.ParseWith([]byte(body.Source), firn.DecimalNumbers); err == nil {
			a.folds[category] = fold
		}
	}
	if len(a.folds) > 0 {
		a.upcasters = t.registry()
	}
	return a
}

func (a *amounts) compare(ctx context.Context, c *change) {
	fold := a.folds[firn.Category(c.Stream)]
	if fold == nil || a.refusal != nil || slices.Equal(a.readBy(ctx, fold, *c.original), a.readBy(ctx, fold, c.Event)) {
		return
	}
	err := firn.Errorf(firn.ErrConflict, "nothing was erased: the rules for personal fields would change a number that the fold %s reads from events of the type %q, as in stream %q, and its constraints cannot check that. "+
		"Let the rules name only fields that no balance depends on, or force the erasure", fold.Name(), c.Type, c.Stream)
	err.Stream, a.refusal = c.Stream, err
}

// readBy returns the numbers that a fold's rule can see in an event, sorted. An event that cannot be
// upcast is compared as it is stored.
func (a *amounts) readBy(ctx context.Context, fold *snapshot.Declared, e firn.Event) []string {
	if a.upcasters != nil {
		_, _ = a.upcasters.Upcast(ctx, &e)
	}
	if !fold.HasRule(&e) {
		return nil
	}
	reach, withDigits := &jq.Reach{Members: []jq.Member{{Name: "data", Reach: jq.Reach{Whole: true}}}}, false // of merge
	if p := fold.Program(&e); p != nil {
		reach, withDigits = p.Reach("$event"), strings.Contains(p.String(), "tonumber")
	}
	event, _ := snapshot.EventValue(&e) // nil has no numbers
	return slices.Sorted(slices.Values(appendNumbers(nil, event, reach, withDigits)))
}

// appendNumbers counts strings that are numbers only if withDigits.
func appendNumbers(numbers []string, value any, reach *jq.Reach, withDigits bool) []string {
	switch value := value.(type) {
	case json.Number:
		return append(numbers, value.String())
	case string:
		if _, err := json.Number(value).Float64(); withDigits && err == nil {
			return append(numbers, value)
		}
	case []any:
		for _, item := range value {
			numbers = appendNumbers(numbers, item, reach, withDigits)
		}
	case map[string]any:
		for name, field := range value {
			if within := reach.Member(name); within != nil {
				numbers = appendNumbers(numbers, field, within, withDigits)
			}
		}
	}
	return numbers
}
