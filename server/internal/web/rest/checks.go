package rest

import (
	"cmp"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/upcaster"
)

const failuresMax = 100

// checking admits one dry run in a process, and a second one of another user. Each has one
// worker, which leaves the other cores to the store.
var checking = fair.NewSemaphore(1, 1)

// beginCheck waits for its turn, and returns the options of the dry run.
func (c *Call) beginCheck(ctx context.Context) (o dryrun.Options, end func(), err error) {
	head, _, err := c.Guard.Head(ctx, firn.Consistency{})
	if err != nil {
		return o, nil, err
	}
	place, err := checking.Acquire(ctx, fair.Of(ctx))
	if err != nil {
		return o, nil, firn.Errorf(firn.ErrBusy, "this node is busy with another dry run; try again later, or use another node")
	}
	o = dryrun.Options{Head: head, OneNode: true, Workers: 1, Failures: failuresMax, ParseView: service.ParseView}
	o.Definitions = func(class firn.DefinitionClass) ([]firn.Definition, error) {
		return c.Guard.Definitions(ctx, class, firn.Point{}, firn.Consistency{})
	}
	return o, place.Release, nil
}

func failureAt(e *firn.Event, reason string) jsonapi.CheckFailure {
	return jsonapi.CheckFailure{Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: reason}
}

// Dry-run an upcaster on all stored events.
func checkUpcaster(ctx context.Context, c *Call, r *jsonapi.CheckRequest) (*jsonapi.UpcasterCheck, error) {
	options, end, err := c.beginCheck(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	if err := deploy.CheckCost([]byte(r.Source)); err != nil {
		return nil, err
	}
	u, err := upcaster.Parse([]byte(r.Source), firn.DecimalNumbers)
	if err != nil {
		return nil, err
	}
	change, err := c.upcasterChange(ctx, u.Name, []byte(r.Source))
	if err != nil {
		return nil, err
	}
	report, err := dryrun.Upcaster(ctx, c.Guard, []byte(r.Source), change.InForce, options)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	size := 0
	samples := slices.DeleteFunc(report.Samples, func(s upcaster.Sample) bool {
		size += len(s.Before.Data) + len(s.After.Data) + 2*len(s.Before.Metadata)
		return size > pageBytes
	})
	failures := append(
		mapped(report.Failures, func(f *upcaster.Failure) jsonapi.CheckFailure { return failureAt(&f.Event, f.Err.Error()) }),
		mapped(report.Erasure.Failures, func(f *dryrun.ErasureFailure) jsonapi.CheckFailure { return failureAt(&f.Event, f.Reason()) })...,
	)
	return &jsonapi.UpcasterCheck{
		Events: report.Events, Changed: report.Changed, Failed: report.Failed + report.Erasure.Failed, Affected: c.affectedBy(ctx, change),
		Erasable: report.Erasure.Erasable, Groups: report.Groups, Notes: append(report.Notes, report.Remarks...),
		Types:    mapped(report.Counts, func(n *upcaster.Count) jsonapi.TypeCount { return jsonapi.TypeCount(*n) }),
		Failures: failures[:min(len(failures), failuresMax)],
		Samples: mapped(samples, func(s *upcaster.Sample) jsonapi.Sample {
			return jsonapi.Sample{Before: jsonapi.Event{Event: s.Before}, After: jsonapi.Event{Event: s.After}}
		}),
	}, nil
}

// Dry-run a fold on every stream in its category.
func checkFold(ctx context.Context, c *Call, r *jsonapi.CheckRequest) (*jsonapi.FoldCheck, error) {
	options, end, err := c.beginCheck(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	if err := deploy.CheckCost([]byte(r.Source)); err != nil {
		return nil, err
	}
	report, err := dryrun.Fold(ctx, c.Guard, []byte(r.Source), options)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return &jsonapi.FoldCheck{
		Streams: report.Streams, Events: report.Events, Failed: report.Failed, Notes: report.Notes,
		Failures: mapped(report.Failures, func(f *dryrun.Failure) jsonapi.CheckFailure { return jsonapi.CheckFailure(*f) }),
	}, nil
}
