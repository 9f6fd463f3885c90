package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server"
)

// previewFlags are those of every command that hides events or changes answers.
type previewFlags struct {
	dryRun, confirm, yes bool
	sample               bool
	accepted             deploy.Acceptance
	examples             int
	set                  *pflag.FlagSet
}

func (o *previewFlags) add(f *pflag.FlagSet) {
	o.addWithHelp(f, "show the effect and how to undo it, without changing anything")
}

func (o *previewFlags) addWithHelp(f *pflag.FlagSet, dryRun string) {
	o.set = f
	f.BoolVar(&o.dryRun, "dry-run", false, dryRun)
	f.BoolVar(&o.confirm, "confirm", false, "show the effect, and ask before making the change (environment: FIRN_CONFIRM=1)")
	f.BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
}

// addExamples is for commands whose effects may show stored values.
func (o *previewFlags) addExamples(f *pflag.FlagSet) {
	f.IntVar(&o.examples, "examples", 0, "number of example rows or events to show per effect; 0 shows no stored values (default: 3 on a terminal, otherwise 0)")
}

// chooseExamples checks --examples, or sets its default.
func (o *previewFlags) chooseExamples(isTerminal bool) error {
	const examplesMax = 1000
	if o.set == nil || !o.set.Changed("examples") {
		o.examples = examplesFor(isTerminal)
	}
	if o.examples < 0 || o.examples > examplesMax {
		return usage("--examples %d is out of range; use 0 to %d", o.examples, examplesMax)
	}
	return nil
}

// wantsQuestion takes any value of the variable that is not a clear no for a yes.
func (o *previewFlags) wantsQuestion(c *console) bool {
	if o.yes || o.dryRun {
		return false
	}
	if c.contexts.protecting != "" {
		return true
	}
	if o.set.Changed("confirm") {
		return o.confirm
	}
	return isOn(c.env("FIRN_CONFIRM"))
}

// isOn reads the value of an environment variable that is a switch.
func isOn(value string) bool {
	return !slices.Contains([]string{"", "0", "false", "no", "off"}, strings.ToLower(value))
}

// previewedChange is a change that shows its effect.
type previewedChange struct {
	preview       func(*deploy.Previewer) *deploy.Preview
	question      string         // asked on a terminal even without --confirm; "": none
	fields        []output.Field // what a dry run prints of the result
	commitsDryRun bool           // commit makes the dry run, and prints its result

	// commit makes the change, and prints the result. It may correct the preview by what it learns.
	commit func(*deploy.Preview) error
}

// change is the one rule for these commands. Unless it asks, it prints the effect only once the change
// is made, so that a refused change leaves nothing but its error on standard error.
func (s *session) change(o *previewFlags, c previewedChange) error {
	if err := o.chooseExamples(s.terminalErr && (s.terminalOut || !o.dryRun)); err != nil {
		return err
	}
	asksAnyway := c.question != "" && s.terminalIn && !o.yes
	asks := asksAnyway || o.wantsQuestion(s.console)
	v := &deploy.Previewer{
		Store: s.db, Parsers: server.Parsers(), Options: deploy.Options{Examples: o.examples, Sample: o.sample}, Now: s.storeNow(), Timeout: s.timeout,
		Quick: !asks && !o.dryRun,
	}
	s.patience.Rest()
	p := c.preview(v)
	s.patience.Moved()
	if err := s.ctx.Err(); err != nil {
		return err
	}
	if p.Protected {
		return p.Refusal
	}
	review := p.Review(o.accepted)
	s.printUnused(review)
	if o.dryRun && !c.commitsDryRun {
		if err := s.printDryRun(p, c.fields); err != nil {
			return err
		}
		return review.Err()
	}
	if stop := review.Err(); stop != nil {
		if p.Refusal != nil { // accepting it would not help
			return p.Refusal
		}
		if !o.mayConfirm(s.console) {
			s.printPreview(&deploy.Preview{Findings: p.Findings, Warnings: p.Warnings})
			return stop
		}
		asks, c.question = true, fmt.Sprintf("The change has %s. Continue?", review)
	}
	if asks {
		s.printPreview(p)
		if err := s.ask(cmp.Or(c.question, "Continue?")); err != nil {
			return err
		}
	}
	if isStale, err := v.IsStale(s.ctx, p); err != nil {
		return err
	} else if isStale {
		s.printNotes([]string{"definitions were changed meanwhile; computing the effect again"})
		c.question = ""
		return s.change(o, c)
	}
	err := c.commit(p)
	if err == nil && !asks {
		s.printPreview(p)
	}
	return err
}

func (s *session) printPreview(p *deploy.Preview) {
	_ = s.print.W.Flush() // the command's last flush reports the error
	for _, f := range p.Findings {
		prefix := "firn: warning: "
		if !f.Harmful {
			prefix, f.Examples = "firn: ", nil
		}
		_, _ = fmt.Fprint(s.err, findingText(prefix, &f))
	}
	s.printNotes(slices.Concat(p.Warnings, p.Notes))
	if p.Undo != "" {
		s.printNotes([]string{s.withTarget(p.Undo)})
	}
}

func (s *session) printDryRun(p *deploy.Preview, fields []output.Field) error {
	if p.Refusal != nil {
		return p.Refusal
	}
	s.printPreview(p)
	fields = append(fields, output.Bool("dry_run", true), output.Bool("harmful", p.Harmful()))
	if s.print.Format == "json" {
		findings, err := json.Marshal(append([]dryrun.Finding{}, p.Findings...))
		if err != nil {
			return err
		}
		fields = append(fields, output.JSON("findings", findings))
	}
	return s.print.Object(fields...)
}
