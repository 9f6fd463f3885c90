package query

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// warningsOfKindMax keeps an answer short whose every row gives cause for a warning.
const warningsOfKindMax = 10

// warn adds a warning to the answer, unless it has that one already.
func (r *run) warn(w firn.SQLWarning) {
	ofKind := 0
	for _, known := range r.warnings {
		if known.Kind == w.Kind {
			ofKind++
		}
	}
	if ofKind < warningsOfKindMax && !slices.Contains(r.warnings, w) {
		r.warnings = append(r.warnings, w)
	}
}

// finalWarnings returns the warnings of the answer, or the error that the query wants instead.
func (r *run) finalWarnings() ([]firn.SQLWarning, error) {
	if !r.FailOnWarning || !slices.ContainsFunc(r.warnings, firn.SQLWarning.Fails) {
		return r.warnings, nil
	}
	var messages []string
	for _, w := range r.warnings {
		if w.Fails() {
			messages = append(messages, w.Message)
		}
	}
	return nil, firn.Errorf(firn.ErrProgram, "the query is set to fail on a warning: %s", strings.Join(messages, ". Also, "))
}
