package deploy

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/shell"
)

// Preview is the plan of a single change: its effects, and how to undo it.
type Preview struct {
	Findings []dryrun.Finding
	Notes    []string
	Warnings []string // the likely mistakes in a definition
	Undo     string   // a sentence; "": nothing changes, or it is not known
	Version  uint64   // of the definition that is changed

	// Refusal is why the store would refuse the change, as far as that is known. It is for a dry run.
	// A real change leaves the decision to the store.
	Refusal error

	Protected bool // a fold is the reason for Refusal, so nothing else was computed

	isDeployment bool              // it is of a fold, view, upcaster or schema
	inForce      []firn.Definition // those of these classes that it has seen
}

// PreviewStore is what a [Previewer] reads.
type PreviewStore interface {
	Store

	Stream(ctx context.Context, name string, at firn.Point) (firn.StreamInfo, error)
	Rewind(ctx context.Context, name string, to firn.Point, dryRun bool) (firn.Rewound, error)
	Outstanding(ctx context.Context, q firn.OutstandingQuery) (firn.Outstanding, error)
}

// Previewer plans single changes. It changes nothing, and never fails: an effect that it cannot
// compute becomes a finding that says so.
type Previewer struct {
	Store   PreviewStore
	Parsers Parsers
	Options Options
	Now     time.Time
	Timeout time.Duration // for each of the few steps of a preview, except the comparison of definitions
	Quick   bool          // nobody decides by the preview, so it must not hold up the change
}

// step runs a part of a preview in limited time.
func (v *Previewer) step(ctx context.Context, p *Preview, subject string, do func(context.Context) error) {
	ctx, cancel := context.WithTimeout(ctx, v.Timeout)
	defer cancel()
	if err := do(ctx); err != nil {
		p.add(dryrun.Unknown(subject, err))
	}
}

func (p *Preview) add(findings ...dryrun.Finding) { p.Findings = append(p.Findings, findings...) }

func (p *Preview) note(format string, args ...any) {
	p.Notes = append(p.Notes, fmt.Sprintf(format, args...))
}

func (p *Preview) addEffects(e *dryrun.Effects) {
	p.add(e.Findings...)
	p.Notes = append(p.Notes, e.Notes...)
}

// refuse keeps the first reason.
func (p *Preview) refuse(kind firn.Kind, format string, args ...any) {
	if p.Refusal == nil {
		p.Refusal = firn.Errorf(kind, format, args...)
	}
}

// expect checks an expectation. number is the revision or version that the subject has, if it exists.
func (p *Preview) expect(e firn.Expectation, subject string, exists bool, number uint64) {
	switch {
	case e == firn.Any:
	case !exists && e != firn.None:
		p.refuse(firn.ErrConflict, "%s: expected %s, but it does not exist", subject, e)
	case exists && e != firn.Exists && e != firn.At(firn.Revision(number)):
		p.refuse(firn.ErrConflict, "%s: expected %s, but it is at %d", subject, e, number)
	}
}

// Review is like [Plan.Review]. Only the change of a fold, view, upcaster or schema needs to be accepted.
func (p *Preview) Review(a Acceptance) Review {
	if !p.isDeployment {
		return Review{}
	}
	return a.Review(p.Findings, p.Warnings)
}

// Harmful reports whether any finding is.
func (p *Preview) Harmful() bool {
	return slices.ContainsFunc(p.Findings, func(f dryrun.Finding) bool { return f.Harmful })
}

const (
	toUndo     = "to undo it: "
	cannotUndo = "it cannot be undone"
)

// commandLine writes a command for a shell. The first argument may begin with a dash.
func commandLine(command string, args []string, flags ...string) string {
	if len(args) > 0 && strings.HasPrefix(args[0], "-") {
		return shell.Command(slices.Concat(strings.Fields(command), flags, []string{"--"}, args))
	}
	return shell.Command(slices.Concat(strings.Fields(command), args, flags))
}
