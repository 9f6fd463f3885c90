package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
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

// noteFindings says what to do about each finding, unless the erasure's error does.
func (s *session) noteFindings(e *firn.Erasure) {
	if e.Err() != nil {
		return
	}
	for _, f := range e.Findings {
		fmt.Fprintf(s.err, "warning: %s\n", escape.Line(f.String()))
	}
}

func foundNoEvents(e *firn.Erasure) bool {
	return slices.ContainsFunc(e.Findings, func(f firn.ErasureFinding) bool { return f.Kind == firn.FindingNoEvents })
}
