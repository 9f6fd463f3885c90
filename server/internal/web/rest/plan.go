package rest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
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
	o.All, o.Examples = !r.Sample, planExamples
	plan, err := c.Guard.Plan(ctx, deploy.File{Path: "source", Text: []byte(r.Source)}, o)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return new(plan.Report()), nil
}

// beginPlan waits for its turn, and returns the options of a plan over all events.
func (c *Call) beginPlan(ctx context.Context) (_ deploy.Options, end func(), err error) {
	c.SetProgress("waiting for another dry run")
	options, end, err := c.beginCheck(ctx)
	c.SetProgress("")
	working := func(subject string) func(done, total uint64) {
		return func(done, total uint64) {
			c.SetProgress(fmt.Sprintf("%s: %d%%", subject, min(100, 100*done/max(total, 1))))
		}
	}
	return deploy.Options{All: true, Workers: options.Workers, OneNode: options.OneNode, Working: working}, end, err
}

// requireAccepted refuses a plan with anything that is not accepted. A name that the plan lacks does
// no harm: an application sends the same ones to every store.
func requireAccepted(plan *deploy.Plan, a deploy.Acceptance) error {
	review := plan.Review(a)
	if review.IsOtherPlan {
		return firn.Errorf(firn.ErrConflict, "nothing was changed: the source or a definition has changed since the plan %.80s; review the new plan", a.Fingerprint)
	}
	var open []jsonapi.Unaccepted
	var lines strings.Builder
	for name, text := range plan.Named() {
		if slices.Contains(review.Harms, name) || slices.Contains(review.Warnings, name) {
			open = append(open, jsonapi.Unaccepted{Name: name, Text: text})
			fmt.Fprintf(&lines, "\n  %s\n    accept: %s", text, name)
		}
	}
	if open == nil {
		return nil
	}
	err := invalid("nothing was changed, because the plan has a harmful effect or a likely mistake; correct the definition, or pass each name in accept:%s", &lines)
	return &jsonapi.UnacceptedError{Err: err, Unaccepted: open}
}
