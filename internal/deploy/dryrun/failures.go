package dryrun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// failingRulesMax bounds the text of a finding.
const failingRulesMax = 100

// failures has what a finding says of its errors: the first one, and each other rule that fails.
type failures struct {
	firstAt firn.Position
	first   error // nil: there is none

	mu    sync.Mutex
	rules map[string]bool // their errors, without values
}

func (f *failures) add(at firn.Position, err error) {
	if f.first == nil || at < f.firstAt || at == f.firstAt && err.Error() < f.first.Error() {
		f.firstAt, f.first = at, err
	}
	f.addRule(err)
}

// addRule may be called by any goroutine.
func (f *failures) addRule(err error) {
	text := jq.WithoutValues(err.Error())
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.rules == nil {
		f.rules = map[string]bool{}
	}
	if text != "" && len(f.rules) < failingRulesMax {
		f.rules[text] = true
	}
}

// stepPast gives a row an event at or after its failure, so that later rules are tried too. It reports
// whether the row can take more. f may be nil.
func (f *failures) stepPast(ctx context.Context, state Row, e *Event, input any) bool {
	return f != nil && state != nil && e.Fault == nil && state.Step(jq.WithRefusals(ctx, f.addRule), e, input) == nil
}

// describe returns the end of the finding's text.
func (f *failures) describe(withValues bool) string {
	if f.first == nil {
		return ""
	}
	text, rule := f.first.Error(), jq.WithoutValues(f.first.Error())
	if !withValues {
		column, _, isMisfit := strings.Cut(text, ", and the state has ")
		text = "it may quote stored values, so only --examples shows it"
		if isMisfit && strings.HasPrefix(column, "the column ") {
			text = column + ", and the state has another kind of value; only --examples shows it"
		} else if rule != "" {
			text = strings.Replace(rule, "` fails", "` fails; only --examples shows why, which may quote stored values", 1)
		}
	}
	text = fmt.Sprintf("; the first error is at @%d: %s", f.firstAt, text)
	for _, other := range slices.Sorted(maps.Keys(f.rules)) {
		if other != rule {
			text += ". Also, " + other
		}
	}
	return text
}
