package rest

import (
	"cmp"
	"context"

	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const planExamples = 5

func checkPlan(ctx context.Context, c *Call, r *jsonapi.PlanRequest) (any, error) {
	options, end, err := c.beginCheck(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	o := deploy.Options{All: r.All, Examples: planExamples, Workers: options.Workers, OneNode: options.OneNode}
	plan, err := c.Guard.Plan(ctx, deploy.File{Path: "source", Text: []byte(r.Source)}, o)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return plan.Report(), nil
}
