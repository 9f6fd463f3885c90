package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lastmatch"
	"github.com/firndb/firn/engine/internal/presearch"
)

// SearchConditions searches this node's events for the conditions of an item, so that Apply need not
// and other items do not wait. The proposer adds the result with [command.WithCleared]. now must not be
// ahead of the clock that dates entries.
func (e *Engine) SearchConditions(ctx context.Context, item command.Item, now func() time.Time) (command.Cleared, error) {
	return e.clearer.Clear(ctx, item, now)
}

// SearchCheapConditions is SearchConditions for an append that cannot wait. ok is false if the
// search is not short.
func (e *Engine) SearchCheapConditions(ctx context.Context, item command.Item, now func() time.Time) (_ command.Cleared, ok bool) {
	if presearch.AllRecent(e.store.State(), command.WritesOf(item)) {
		return command.Cleared{}, true
	}
	return e.clearer.Quickly(ctx, item, now)
}

// LastCheck is the result of [Engine.CheckLast].
type LastCheck struct {
	Receipts  []firn.ID // which the append must leave for later checks
	Unchecked string    // see [firn.Appended].LastUnchecked
}

// CheckLast returns an ErrProgram if the last event that ever matched a condition is hidden, or may
// have been removed; see [firn.Command].Last. writes are those of the append.
func (e *Engine) CheckLast(ctx context.Context, c *firn.Condition, writes []command.Write, now time.Time) (check LastCheck, err error) {
	checker := lastmatch.Checker{Store: e.store, Reads: e, IsHidden: func(stream string, revision uint64, now time.Time) (bool, error) {
		hidden, err := e.Hidden([]Place{{Stream: stream, Revision: revision}}, now)
		return hidden[0], err
	}}
	check.Receipts, check.Unchecked, err = checker.Check(ctx, c, writes, now)
	if check.Unchecked == "" {
		check.Unchecked = e.store.State().Definitions.Rules().MissedByOldName(c)
	}
	return check, err
}
