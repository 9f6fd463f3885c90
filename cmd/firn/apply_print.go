package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

// planPrinter prints a plan for people before it is applied, and as JSON together with the outcome.
type planPrinter struct {
	*session
	plan *deploy.Plan
}

var actionSigns = map[deploy.Action]string{deploy.Create: "+", deploy.Update: "~", deploy.Delete: "-", deploy.Adopt: "=", deploy.Move: "~"}

func (p planPrinter) line(format string, args ...any) {
	fmt.Fprintln(p.print.W, escape.Line(fmt.Sprintf(format, args...)))
}

// begin prints the plan, and the names of what review has left open.
func (p planPrinter) begin(review *deploy.Review, dryRun bool) error {
	defer p.printUnused(review)
	if p.print.Format == "json" {
		return nil
	}
	for _, c := range p.plan.Changes {
		p.printChange(c)
	}
	if len(p.plan.Changes) > 0 {
		p.line("")
	}
	p.printNames("views to build", p.plan.Rebuilt)
	p.printNames("folds to compute again", p.plan.Refolded)
	for _, f := range p.plan.Findings {
		sign := "  "
		if f.Harmful {
			sign = "! "
		}
		for line := range strings.Lines(findingText(sign, &f)) {
			p.printWrapped(strings.TrimSuffix(line, "\n"))
		}
	}
	if p.plan.Sampled {
		p.line("note: a sample can miss a change; --all reads every event")
	}
	report := p.plan.Report()
	for _, note := range report.Notes {
		p.printWrapped("note: " + escape.Line(note))
	}
	p.printNames("in no file, and left alone", report.Unlisted)
	if names := slices.Concat(review.Harms, review.Warnings); len(names) > 0 {
		p.line("to accept by name:")
		for _, name := range slices.Compact(names) {
			p.line("    --accept %s", name)
		}
	}
	if dryRun && report.Fingerprint != "" {
		p.line("to apply only this plan: --plan %s", report.Fingerprint)
	}
	return p.print.W.Flush()
}

func (p planPrinter) printUnused(review *deploy.Review) {
	for _, unused := range review.Unused {
		p.printNotes([]string{"warning: " + unused})
	}
}

// planWidth is that of a plan in a log.
const planWidth = 120

func (p planPrinter) printWrapped(line string) {
	for _, part := range wrapPlanLine(line, cmp.Or(p.print.Width, planWidth)) {
		_, _ = fmt.Fprintln(p.print.W, part) // Flush reports the error
	}
}

func (p planPrinter) printChange(c *deploy.Change) {
	p.line("%s %s %s (%s)", actionSigns[c.Action], c.Action, c.Item, c.Place())
	if c.Drift != "" {
		p.line("    drift: %s", c.Drift)
	}
	if c.Action == deploy.Update {
		printDiff(p.print, c.Diff())
	}
}

// printDiff prints the hunks of a difference, indented.
func printDiff(p *output.Printer, diff string) {
	for line := range strings.Lines(diff) {
		text := "    " + escape.Line(strings.TrimSuffix(line, "\n"))
		if colour := colours[line[0]]; colour != "" && p.Colour {
			p.Coloured(colour, text)
		} else {
			fmt.Fprintln(p.W, text)
		}
	}
}

func (p planPrinter) printNames(what string, names []string) {
	const most = 20
	if len(names) > most {
		names = append(names[:most:most], fmt.Sprintf("and %d more", len(names)-most))
	}
	if len(names) > 0 {
		p.printWrapped(what + ": " + escape.Line(strings.Join(names, ", ")))
	}
}

// end prints the outcome. switched is 0 if no definition or group has changed.
func (p planPrinter) end(applied bool, switched firn.Position) error {
	changes := plural(uint64(len(p.plan.Changes)), "change")
	switch {
	case p.print.Format == "json":
		return p.printJSON(applied, switched)
	case len(p.plan.Changes) == 0:
		p.line("no changes; the store has all %d as the files do", p.plan.Unchanged)
	case applied && switched > 0:
		p.line("applied %s at position %d; %d unchanged", changes, switched, p.plan.Unchanged)
	case applied:
		p.line("applied %s; %d unchanged", changes, p.plan.Unchanged)
	default:
		p.line("planned %s; %d unchanged", changes, p.plan.Unchanged)
	}
	return p.print.W.Flush()
}

func (p planPrinter) printJSON(applied bool, switched firn.Position) error {
	return p.printJSONLine(struct {
		Applied  bool          `json:"applied"`
		Position firn.Position `json:"position,omitzero"`
		deploy.Report
	}{applied, switched, p.plan.Report()})
}

func (s *session) printJSONLine(value any) error {
	e := json.NewEncoder(s.print.W)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		return err
	}
	return s.print.W.Flush()
}
