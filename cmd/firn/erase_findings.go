package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/server"
)

// isUnchecked reports whether the absence of findings means nothing. A stream keeps no content to check.
func isUnchecked(e *firn.Erasure) bool { return e.Subject != "" && !e.Checked }

// findingsField names the findings in one line.
func findingsField(e *firn.Erasure) output.Field {
	var names []string
	for _, f := range e.Findings {
		names = append(names, strings.TrimSpace(fmt.Sprintf("%s %s %s", f.Kind, f.Type, f.Path)))
	}
	switch {
	case len(names) > 0:
		return output.Text("findings", strings.Join(names, ", ")).SeparatedBy(", ")
	case isUnchecked(e):
		return output.Text("findings", "not checked")
	}
	return output.Text("findings", "none")
}

// noteFindings says what to do about each finding.
func (s *session) noteFindings(e *firn.Erasure) {
	for _, f := range e.Findings {
		if f.Kind != firn.FindingNoRule || len(e.Unruled) == 0 { // those have their own warning
			fmt.Fprintf(s.err, "warning: %s\n", escape.Line(f.String()))
		}
	}
}

// erasesOwnItemsOnly reports whether other subjects are known to keep their fields. A tenant gets no
// rules, and the types of scheduled events are not listed.
func erasesOwnItemsOnly(e *firn.Erasure) bool {
	rules, err := server.ErasureRules(e)
	if err != nil || e.Schedules > 0 {
		return false
	}
	return !slices.ContainsFunc(e.Types, func(t firn.ErasureType) bool { return !rules.ErasesOwnItemsOnly(t.Type) })
}

// checkStrict returns the error of --strict.
func (o *eraseOptions) checkStrict(e *firn.Erasure) error {
	switch count := plural(uint64(len(e.Findings)), "finding"); {
	case !o.strict:
		return nil
	case isUnchecked(e):
		return errors.New("--strict: the result was not checked, because an earlier release made this erasure; erase the subject again")
	case len(e.Findings) == 0:
		return nil
	case o.dryRun:
		return fmt.Errorf("--strict: the erasure would have %s; the warnings say what to do", count)
	default:
		return fmt.Errorf("--strict: the erasure is recorded, but has %s, so personal data may be left; the warnings say what to do", count)
	}
}

func hasFinding(e *firn.Erasure, kind firn.FindingKind) bool {
	return slices.ContainsFunc(e.Findings, func(f firn.ErasureFinding) bool { return f.Kind == kind })
}

func foundNoEvents(e *firn.Erasure) bool { return hasFinding(e, firn.FindingNoEvents) }

// checkFound fails for a subject or prefix that only backups can have, because a typo looks the same.
func (o *eraseOptions) checkFound(all []firn.Erasure) error {
	found := slices.DeleteFunc(slices.Clone(all), func(e firn.Erasure) bool { return foundNoEvents(&e) })
	var missing []string
	for i := range all {
		if e := &all[i]; foundNoEvents(e) && !valuesOccurIn(e.Request(), found) {
			missing = append(missing, e.Target())
		}
	}
	if len(missing) == 0 {
		return nil
	}
	recorded := "is recorded"
	if o.dryRun {
		recorded = "would be recorded"
	}
	return firn.Errorf(firn.ErrNotFound, "the store has no events for the %s; check the spelling. Backups may have some, so the erasure %s, and a restore reapplies it", strings.Join(missing, " or the "), recorded)
}
