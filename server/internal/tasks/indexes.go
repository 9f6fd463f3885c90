package tasks

import (
	"context"
	"time"

	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

const (
	indexEvery  = 5 * time.Second
	indexRetry  = time.Minute
	indexRest   = 9  // on a node in use, indexes get a tenth of a core,
	indexLagMax = 16 // unless more layers are missing: then searches cost more than the index
)

// IndexIDs keeps this node's index of ids up to date.
func (r *Replica) IndexIDs() task.Task {
	// Replica task: Indexes event ids. If it fails: Lookups by id are slower.
	return task.Task{
		Name: "index-ids", Step: task.Every(indexEvery, r.indexIDs), Delay: indexEvery, Retry: sleep.Constant(indexRetry),
		Warning: "the index of ids was not updated; searches are slower until it is",
	}
}

func (r *Replica) indexIDs(ctx context.Context) error {
	share := sleep.Share{Context: ctx, Activity: r.Engine.Activity}
	return r.Engine.UpdateIndexes(ctx, func(int) error {
		share.Rest = indexRest
		if r.Engine.UnindexedLayers() > indexLagMax {
			share.Rest = 0
		}
		return share.Step()
	})
}

// IndexTags keeps this node's index of types and tags up to date.
// It is not paced: Apply has to do what it leaves undone.
func (r *Replica) IndexTags() task.Task {
	// Replica task: Indexes types and tags. If it fails: Queries by type and tag are slower.
	return task.Task{
		Name: "index-tags", Step: r.indexTags, Retry: sleep.Constant(indexRetry),
		Warning: "the index of types and tags was not updated; queries are slower until it is",
	}
}

func (r *Replica) indexTags(ctx context.Context) (task.Next, error) {
	defined, err := r.Engine.IndexTags(ctx)
	if err != nil {
		return task.Next{}, err
	}
	r.Log.SetIndexed(defined)
	return task.On(r.Engine.TagsDue()), nil
}
