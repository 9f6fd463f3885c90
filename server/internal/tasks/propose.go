package tasks

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/constraints"
)

// searchesMax is how often an item is searched for and proposed. A result is stale if a layer has
// moved or an archived event was hidden in between, which seldom happens many times in a row.
const searchesMax = 8

// clearingsMax is how many of these attempts search the events that are not archived. If retention
// policies are loosened faster than that search ends, Apply has to make it.
const clearingsMax = searchesMax - 2

// Proposer prepares items, so that apply needs neither the bucket nor jq, and replicates them.
type Proposer struct {
	Engine  *engine.Engine
	Log     *replication.Node
	Checker *constraints.Checker
}

// Propose replicates an item together with the results of a search for its conditions, so that other
// items do not wait for that. It waits for the bucket only if an archived event may decide about the
// item. stale is the result of [Stale] for an attempt that the caller has made, or nil.
func (p Proposer) Propose(ctx context.Context, item command.Item, stale error) (command.Result, error) {
	for attempt := range searchesMax {
		searched, err := search(ctx, p.Engine, p.Log, item, stale, attempt < clearingsMax)
		if err != nil {
			return command.Result{}, err
		}
		result, err := p.Checker.Propose(ctx, searched)
		if stale = Stale(&result); err != nil || stale == nil {
			return result, err
		}
	}
	return command.Result{}, firn.Errorf(firn.ErrBusy, "the archive kept changing during the search; nothing was stored, try again")
}

// Stale returns the refusal of an item whose search or check must be repeated, or else nil.
func Stale(result *command.Result) error {
	if result.Err != nil && (engine.IsStale(result.Err) || command.IsUnchecked(result.Err)) {
		return result.Err
	}
	return nil
}

// Search returns an item as [Proposer.Propose] would first search it.
func Search(ctx context.Context, e *engine.Engine, log *replication.Node, item command.Item) (command.Item, error) {
	return search(ctx, e, log, item, nil, true)
}

// SearchCheaply is [Search] for a caller that cannot wait. ok is false if an append needs the archive
// or a long search.
func SearchCheaply(ctx context.Context, e *engine.Engine, log *replication.Node, item command.Item) (_ command.Item, ok bool) {
	if !mayHaveConditions(item) {
		return item, true
	}
	if ReachesArchive(e, command.WritesOf(item)) {
		return nil, false
	}
	cleared, ok := e.SearchCheapConditions(ctx, item, clockOf(log))
	return command.WithCleared(item, cleared), ok
}

func search(ctx context.Context, e *engine.Engine, log *replication.Node, item command.Item, stale error, clears bool) (command.Item, error) {
	clears = clears && mayHaveConditions(item)
	if e.SearchedThrough() == 0 && !clears {
		return item, nil
	}
	if _, _, err := log.Leadership(); err != nil {
		return nil, err
	}
	now := clockOf(log)
	searched, err := e.SearchArchive(ctx, item, now(), stale)
	if err != nil || !clears {
		return searched, err
	}
	cleared, err := e.SearchConditions(ctx, item, now)
	if errors.Is(err, context.DeadlineExceeded) {
		err = firn.Errorf(firn.ErrTimeout, "the search for events that match a condition timed out; nothing was stored, try again")
	}
	return command.WithCleared(searched, cleared), err
}

// clockOf returns a clock that is never after the time of the next entry.
func clockOf(log *replication.Node) func() time.Time {
	return func() time.Time {
		now, _ := log.AgreedTime()
		return now
	}
}

func mayHaveConditions(item command.Item) bool {
	switch item.(type) {
	case *command.Fire, *command.ReviewSchedules:
		return true
	}
	return slices.ContainsFunc(command.WritesOf(item), func(w command.Write) bool { return w.Condition != nil || w.Schedule != nil })
}

// ReachesArchive reports whether an append would probably be refused without a search of the archive.
func ReachesArchive(e *engine.Engine, writes []command.Write) bool {
	through := e.SearchedThrough()
	return through > 0 && slices.ContainsFunc(writes, func(w command.Write) bool {
		return w.Schedule != nil || w.Condition != nil && w.Condition.After < through
	})
}
