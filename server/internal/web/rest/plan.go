package rest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const planExamples = 5

// Get the `firn apply` plan for one file, without changing anything.
//
// Requires the `define` permission, or `read` on all streams.
//
//   - Firn-Progress
func checkPlan(ctx context.Context, c *Call, r *jsonapi.PlanRequest) (*deploy.Report, error) {
	if err := c.awaitMajority(ctx); err != nil {
		return nil, err
	}
	o, end, err := c.beginPlan(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	o.Sample, o.Examples = r.Sample, planExamples
	plan, err := c.Guard.Plan(ctx, deploy.File{Path: "source", Text: []byte(r.Source)}, o)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return new(plan.Report()), nil
}

// beginPlan waits for its turn, and returns the options of a plan over all events. It has no examples,
// because the refusal of a change ends up in the log of an application or a pipeline.
func (c *Call) beginPlan(ctx context.Context) (_ deploy.Options, end func(), err error) {
	c.SetProgress("waiting for another dry run")
	options, end, err := c.beginCheck(ctx)
	c.SetProgress("")
	working := func(subject string) func(done, total uint64) {
		return func(done, total uint64) {
			c.SetProgress(fmt.Sprintf("%s: %d%%", subject, min(100, 100*done/max(total, 1))))
		}
	}
	return deploy.Options{Workers: options.Workers, OneNode: options.OneNode, Working: working}, end, err
}

// requireAccepted refuses a plan with anything that is not accepted. A name that the plan lacks does
// no harm: an application sends the same ones to every store.
func requireAccepted(plan *deploy.Plan, a deploy.Acceptance) error {
	review := plan.Review(a)
	switch {
	case review.Err() == nil:
		return nil
	case review.IsOtherPlan:
		return firn.Errorf(firn.ErrConflict, "nothing was changed: the source or a definition has changed since the plan %.80s; review the new plan", a.Fingerprint)
	}
	refusal, lines := &jsonapi.UnacceptedError{}, ""
	add := func(name, text string) {
		if slices.Contains(review.Names(), name) {
			text = strings.ReplaceAll(text, "only --examples", "only POST /v1/checks/plan")
			refusal.Unaccepted, lines = append(refusal.Unaccepted, jsonapi.Unaccepted{Name: name, Text: text}), lines+"\n  "+name+" ("+text+")"
		}
	}
	for i := range plan.Findings {
		if f := &plan.Findings[i]; f.Harmful {
			add(f.AcceptName(), f.String())
		}
	}
	for _, note := range plan.Warnings {
		add(dryrun.NoteName(note), note)
	}
	refusal.Err = invalid("nothing was changed, because the plan has %s; correct the definition, or list these names in accept:%s", review, lines)
	return refusal
}
