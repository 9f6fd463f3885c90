package rest

import (
	"cmp"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/planned"
)

// Erase a stream, all streams of a tenant, or the personal fields of a subject.
//
// After the response, only local reads can still show the values. An interrupted erasure finishes
// automatically, and repeating one is harmless. With `purge`, the request also waits until the nodes have
// cleaned their files. `purged` is false if any node has not.
//
// If personal data remains, or would in a dry run, the response is the problem `incomplete`, with the record in `erasure`.
//
//   - Idempotency-Key
func erase(ctx context.Context, c *Call, r *jsonapi.EraseRequest) (*jsonapi.Erasure, error) {
	if err := c.awaitMajority(ctx); err != nil {
		return nil, err
	}
	r.ID = cmp.Or(r.ID, c.changeID())
	ctx, plan := planned.With(ctx, r.Plan)
	e, err := c.Guard.Erase(ctx, r.EraseRequest, func(_, _ uint64) {})
	if err != nil && ctx.Err() != nil && !r.DryRun {
		return nil, c.Unknown()
	}
	shown := jsonapi.ErasureOf(&e)
	if r.DryRun {
		shown.Plan = plan.Found()
		if err != nil {
			return nil, &jsonapi.ErasureError{Err: err, Plan: shown.Plan}
		}
	}
	return &shown, err
}

// List erasures, oldest first.
//
//   - after {format: uuid}: Only erasures after the one with this id
func listErasures(ctx context.Context, c *Call) (*jsonapi.ErasurePage, error) {
	start, limit, consistency := c.ID("after"), c.limit(pageItemsDefault), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	page, begun := jsonapi.ErasurePage{Next: start}, start.IsZero()
	for e, err := range c.Guard.Erasures(ctx, consistency) {
		if err != nil {
			return nil, err
		}
		if !begun {
			begun = e.ID == start
			continue
		}
		if page.More = len(page.Erasures) == limit; page.More {
			break
		}
		page.Erasures, page.Next = append(page.Erasures, jsonapi.ErasureOf(&e)), e.ID
	}
	if !begun {
		return nil, firn.Errorf(firn.ErrNotFound, "after=%s is not an erasure in this store; list erasures from the beginning", start)
	}
	return &page, nil
}
