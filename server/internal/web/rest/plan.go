package rest

import (
	"cmp"
	"context"

	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const planExamples = 5

// Get the `firn apply` plan for one file, without changing anything.
//
// Requires the `define` permission, or `read` on all streams.
func checkPlan(ctx context.Context, c *Call, r *jsonapi.PlanRequest) (*deploy.Report, error) {
	options, end, err := c.beginCheck(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	o := deploy.Options{Sample: !r.All, Examples: planExamples, Workers: options.Workers, OneNode: options.OneNode}
	plan, err := c.Guard.Plan(ctx, deploy.File{Path: "source", Text: []byte(r.Source)}, o)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return new(plan.Report()), nil
}
