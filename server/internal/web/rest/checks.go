package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/httpapi"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

const failuresMax = 100

// checking has an element while a dry run is at work. One at a time in a process, with one
// worker, leaves the other cores to the store.
var checking = make(chan struct{}, 1)

// beginCheck waits for its turn, and returns the past that the dry run is about. It reads
// with the rights of its caller.
func (c *Call) beginCheck(ctx context.Context) (bound firn.Point, end func(), err error) {
	head, _, err := c.Guard.Head(ctx, firn.Consistency{})
	if err != nil {
		return bound, nil, err
	}
	if head > 0 {
		bound = firn.PositionPoint(head)
	}
	select {
	case checking <- struct{}{}:
		return bound, func() { <-checking }, nil
	case <-ctx.Done():
		return bound, nil, firn.Errorf(firn.ErrBusy, "this node is busy with another dry run; try again later, or ask another node")
	}
}

func failureAt(e *firn.Event, reason string) httpapi.CheckFailure {
	return httpapi.CheckFailure{Stream: e.Stream, Revision: e.Revision, Position: e.Position, Type: e.Type, Reason: reason}
}

func checkUpcaster(ctx context.Context, c *Call, r *httpapi.CheckRequest) (any, error) {
	bound, end, err := c.beginCheck(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	u, err := upcaster.Parse([]byte(r.Source))
	if err != nil {
		return nil, err
	}
	change, err := c.upcasterChange(ctx, u.Name, []byte(r.Source))
	if err != nil {
		return nil, err
	}
	registry, category, err := registryWith(change.InForce, u)
	if err != nil {
		return nil, err
	}
	events := c.Guard.Read(ctx, firn.Query{All: category == "", Category: category, Bound: bound, Raw: true})
	report, err := upcaster.Check(ctx, registry, upcaster.CheckOptions{Failures: failuresMax, Workers: 1}, events)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	size := 0
	samples := slices.DeleteFunc(report.Samples, func(s upcaster.Sample) bool {
		size += len(s.Before.Data) + len(s.After.Data) + 2*len(s.Before.Metadata)
		return size > pageBytes
	})
	return httpapi.UpcasterCheck{
		Events: report.Events, Changed: report.Changed, Failed: report.Failed, Affected: c.affectedBy(ctx, change),
		Types:    mapped(report.Counts, func(n *upcaster.Count) httpapi.TypeCount { return httpapi.TypeCount(*n) }),
		Failures: mapped(report.Failures, func(f *upcaster.Failure) httpapi.CheckFailure { return failureAt(&f.Event, f.Err.Error()) }),
		Samples: mapped(samples, func(s *upcaster.Sample) httpapi.Sample {
			return httpapi.Sample{Before: httpapi.Event{Event: s.Before}, After: httpapi.Event{Event: s.After}}
		}),
	}, nil
}

// registryWith returns the upcasters that would be in force with one more, and the
// category whose events that can change; "": all.
func registryWith(defined []firn.Definition, u *upcaster.Definition) (_ *upcaster.Registry, category string, err error) {
	all, category := []*upcaster.Definition{u}, u.Category
	for _, d := range defined {
		switch other, err := upcaster.Parse(d.Source); {
		case d.Name != u.Name && err != nil:
			return nil, "", fmt.Errorf("the upcaster %s, which is in force: %w", d.Name, err)
		case d.Name != u.Name:
			all = append(all, other)
		case err != nil || other.Category != u.Category: // its events lose it
			category = ""
		}
	}
	registry, err := upcaster.NewRegistry(all...)
	return registry, category, err
}

func checkFold(ctx context.Context, c *Call, r *httpapi.CheckRequest) (any, error) {
	bound, end, err := c.beginCheck(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	fold, err := snapshot.Parse([]byte(r.Source))
	if err != nil {
		return nil, err
	}
	report := httpapi.FoldCheck{Failures: []httpapi.CheckFailure{}}
	for info, err := range c.Guard.Streams(ctx, firn.StreamQuery{Category: fold.Category(), Bound: bound}) {
		if err == nil && info.State == firn.Live && info.Events > 0 {
			q := firn.Query{Stream: info.Name, Bound: bound, Consistency: firn.Consistency{Local: true}}
			err = tryFold(ctx, fold, c.Guard.Read(ctx, q), &report)
		}
		if err != nil && !errors.Is(err, firn.ErrTombstoned) {
			return nil, err
		}
	}
	return report, nil
}

// tryFold adds a stream to the report. The error is never the fold's.
func tryFold(ctx context.Context, fold *snapshot.Declared, events iter.Seq2[firn.Event, error], report *httpapi.FoldCheck) (unread error) {
	var last firn.Event
	_, failed := snapshot.Compute(ctx, fold, nil, func(yield func(firn.Event, error) bool) {
		for e, err := range events {
			last, unread = e, err
			report.Events++
			if e.Fault != nil {
				err = e.Fault
			}
			if !yield(e, err) {
				return
			}
		}
	})
	if err := cmp.Or(ctx.Err(), unread); err != nil || errors.Is(failed, firn.ErrUnavailable) {
		return cmp.Or(err, failed)
	}
	report.Streams++
	if failed != nil {
		if report.Failed++; report.Failed <= failuresMax {
			report.Failures = append(report.Failures, failureAt(&last, snapshot.Reason(fold, &last, failed)))
		}
	}
	return nil
}
