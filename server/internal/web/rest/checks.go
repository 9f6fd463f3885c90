package rest

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/snapshot"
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

func checkFailure(f *dryrun.Failure) jsonapi.CheckFailure {
	e := &f.Event
	return jsonapi.CheckFailure{Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: f.Reason}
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
	next := firn.Definition{Class: firn.UpcasterDefinition, Name: u.Name, Source: []byte(r.Source)}
	change, err := c.upcasterChange(ctx, u.Name, next.Source)
	if err != nil {
		return nil, err
	}
	effects, err := c.Guard.DryRun(ctx, next, options)
	if err != nil {
		return nil, err
	}
	groups, err := c.Guard.Groups(ctx)
	if err != nil {
		return nil, err
	}
	report, size := &effects.Report.Upcast, 0
	samples := slices.DeleteFunc(report.Samples, func(s upcaster.Sample) bool {
		size += len(s.Before.Data) + len(s.After.Data) + 2*len(s.Before.Metadata)
		return size > pageBytes
	})
	failed, failures := effects.Report.AllFailures(failuresMax)
	return &jsonapi.UpcasterCheck{
		Events: report.Events, Changed: report.Changed, Failed: failed, Affected: c.affectedBy(ctx, change),
		Erasable: effects.Report.Erasure.Erasable, Groups: dryrun.AffectedGroups(groups, u), Notes: effects.NotesOn(&next),
		Types:    mapped(report.Counts, func(n *upcaster.Count) jsonapi.TypeCount { return jsonapi.TypeCount(*n) }),
		Failures: mapped(failures, checkFailure),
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
	fold, err := snapshot.Parse([]byte(r.Source), firn.DecimalNumbers)
	if err != nil {
		return nil, err
	}
	next := firn.Definition{Class: firn.FoldDefinition, Name: fold.Name(), Source: []byte(r.Source)}
	effects, err := c.Guard.DryRun(ctx, next, options)
	if err != nil {
		return nil, err
	}
	report := &effects.Report
	failed, failures := report.AllFailures(failuresMax)
	return &jsonapi.FoldCheck{Streams: report.Streams, Events: report.Events, Failed: failed, Notes: effects.NotesOn(&next), Failures: mapped(failures, checkFailure)}, nil
}
