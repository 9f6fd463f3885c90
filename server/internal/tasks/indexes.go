package tasks

import (
	"context"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

const (
	indexEvery  = 5 * time.Second
	indexRetry  = time.Minute
	indexRest   = 9  // on a node in use, indexes get a tenth of a core,
	indexLagMax = 16 // unless more layers are missing: then searches cost more than the index
)

// IndexIDs keeps this node's index of ids up to date.
func (r *Replica) IndexIDs(ctx context.Context) {
	e := r.Engine
	for pause := indexEvery; sleep.For(ctx, pause) == nil; {
		pause = indexEvery
		share := sleep.Share{Context: ctx, Rest: indexRest, Activity: e.Activity}
		err := e.UpdateIndexes(ctx, func(int) error {
			if share.Rest = indexRest; e.UnindexedLayers() > indexLagMax {
				share.Rest = 0
			}
			return share.Step()
		})
		if err != nil && ctx.Err() == nil {
			r.Logger.Warn("the index of ids was not updated; searches are slower until it is", "error", err)
			pause = indexRetry
		}
	}
}

// IndexTags keeps this node's index of types and tags up to date.
// It is not paced: Apply has to do what it leaves undone.
func (r *Replica) IndexTags(ctx context.Context) {
	e := r.Engine
	for ctx.Err() == nil {
		defined, err := e.IndexTags(ctx)
		if err == nil {
			r.Log.SetIndexed(defined)
			select {
			case <-e.TagsDue():
			case <-ctx.Done():
			}
		} else if ctx.Err() == nil {
			r.Logger.Warn("the index of types and tags was not updated; queries are slower until it is", "error", err)
			_ = sleep.For(ctx, indexRetry)
		}
	}
}

// ShortenTags converts what this node's index of tags has from before cluster version 4.
func (r *Replica) ShortenTags(ctx context.Context) {
	for pause := indexEvery; sleep.For(ctx, pause) == nil; {
		pause = indexEvery
		share := sleep.Share{Context: ctx, Rest: indexRest, Activity: r.Engine.Activity}
		if err := r.Engine.ShortenTags(ctx, share.Step); err != nil && ctx.Err() == nil {
			r.Logger.Warn("the index of types and tags was not converted; it takes more space until it is", "error", err)
			pause = indexRetry
		}
	}
}
