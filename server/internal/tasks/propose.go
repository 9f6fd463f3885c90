package tasks

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
)

// searchesMax is how often an item is searched for and proposed. A result is stale if a layer has
// moved or an archived event was hidden in between, which seldom happens many times in a row.
const searchesMax = 8

// Propose replicates an item together with what it needs to know of the archive, which Apply does
// not read. It waits for the bucket only if an archived event may decide about the item. stale is
// the result of [Stale] for an attempt that the caller has made, or nil.
func Propose(ctx context.Context, e *engine.Engine, log *replication.Node, item command.Item, stale error) (command.Result, error) {
	for range searchesMax {
		searched, err := search(ctx, e, log, item, stale)
		if err != nil {
			return command.Result{}, err
		}
		result, err := log.Propose(ctx, command.AppendItem(nil, searched))
		if stale = Stale(&result); err != nil || stale == nil {
			return result, err
		}
	}
	return command.Result{}, firn.Errorf(firn.ErrBusy, "the archive keeps changing while it is searched; nothing was done, try again")
}

// Stale returns the refusal of an item for which the archive must be searched again, or else nil.
func Stale(result *command.Result) error {
	if result.Err != nil && engine.IsStale(result.Err) {
		return result.Err
	}
	return nil
}

func search(ctx context.Context, e *engine.Engine, log *replication.Node, item command.Item, stale error) (command.Item, error) {
	if e.SearchedThrough() == 0 {
		return item, nil
	}
	if _, _, err := log.Leadership(); err != nil {
		return nil, err
	}
	now, _ := log.AgreedTime() // it is never after the entry's time
	return e.SearchArchive(ctx, item, now, stale)
}
