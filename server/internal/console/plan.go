package console

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// plan is what firn apply would do with the editor's text.
type plan struct {
	deploy.Report
	Asks bool // each harmful finding and likely mistake has a checkbox
}

func (e *editor) plan(v *visit) (*plan, error) {
	request := jsonapi.PlanRequest{Source: e.Source}
	if fields, isObject := strings.CutPrefix(strings.TrimSpace(e.Source), "{"); e.Kind == "schemas" && e.Name != "" && isObject {
		name, _ := json.Marshal(e.Name) // a string always can be
		request.Source = `{"name":` + string(name) + "," + fields
	}
	report, err := post[deploy.Report](v, "/v1/checks/plan", request)
	if err != nil {
		return nil, err
	}
	return &plan{Report: report}, nil
}

// noBasis is the plan of a text that changes nothing but, at most, its layout.
const noBasis = "unchanged"

// Basis is the part of the fingerprint that identifies the text and the definitions, and accepts nothing.
func (p *plan) Basis() string {
	if len(p.Changes) == 0 || p.Changes[0].Action == deploy.Adopt || p.Changes[0].Action == deploy.Move {
		return noBasis // only firn apply does that; saving would change the layout
	}
	basis, _, _ := strings.Cut(p.Fingerprint, "-")
	return basis
}

// withoutRepeats returns the notes of a check that the page shows above the plan, and removes them
// from the plan's own, which also name the definition. A finding stays in the plan.
func (p *plan) withoutRepeats(notes []string) (kept []string) {
	for _, note := range notes {
		if !p.hasFinding(note) && !slices.Contains(kept, note) {
			kept = append(kept, note)
		}
		p.Notes = slices.DeleteFunc(p.Notes, func(own string) bool { return strings.Contains(own, note) })
	}
	return kept
}

func (p *plan) hasFinding(text string) bool {
	for i := range p.Findings {
		if strings.Contains(p.Findings[i].Text, text) {
			return true
		}
	}
	return false
}

// Harms counts the harmful findings.
func (p *plan) Harms() (n int) {
	for i := range p.Findings {
		if p.Findings[i].Harmful {
			n++
		}
	}
	return n
}

// Changed leaves out adoptions, which change no text: they mark a definition as managed by firn apply.
func (p *plan) Changed() (changes []planChange) {
	for _, c := range p.Changes {
		if c.Action != deploy.Adopt {
			changes = append(changes, planChange{c})
		}
	}
	return changes
}

type planChange struct{ deploy.ReportedChange }

type diffLine struct{ Class, Text string }

var diffClasses = map[byte]string{'+': "added", '-': "removed", '@': "muted"}

// Lines returns the difference from the version in force; nothing for a new definition.
func (c planChange) Lines() (lines []diffLine) {
	if c.Action != deploy.Update {
		return nil
	}
	for line := range strings.Lines(c.Diff) {
		if line[0] != '\\' { // "No newline at end of file"
			lines = append(lines, diffLine{diffClasses[line[0]], strings.TrimSuffix(line, "\n")})
		}
	}
	return lines
}
