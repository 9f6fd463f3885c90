package engine

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/rewrite"
)

// Swept is what a sweep has removed, or would remove.
type Swept struct {
	Layers uint64 // layers that were searched
	Of     uint64 // number of all layers
	Events uint64
	Bytes  uint64 // size of the events' records
}

// Scavenged returns the position of the newest scavenge, or 0 if there is none.
// swept reports whether this node has removed all events that are gone by it.
func (e *Engine) Scavenged() (p firn.Position, swept bool) {
	return e.rewriter.Scavenged()
}

// Sweep removes the bytes of all events that are gone by the newest scavenge, layer by
// layer, and the reasons that groups hold for them. It may be interrupted at any time, and
// the next call removes the rest. Each layer is changed in one batch, and readers notice
// nothing. Results of Apply do not depend on it, because remnants keep what they need of each
// event. Sweep calls pace after each layer and each compaction, with the total so far and
// the bytes that this step has removed or written. An error of pace ends the sweep.
func (e *Engine) Sweep(ctx context.Context, pace func(ctx context.Context, done Swept, bytes uint64) error) (Swept, error) {
	done, err := e.rewriter.Sweep(ctx, paceOf(pace))
	return Swept(done), err
}

// Sweepable counts what each node could remove after a scavenge now. now is the
// caller's clock, and kept may be nil. It reads the whole store.
func (e *Engine) Sweepable(ctx context.Context, now int64, kept *command.Kept, pace func(ctx context.Context, done Swept, bytes uint64) error) (Swept, error) {
	done, err := e.rewriter.Sweepable(ctx, now, kept, paceOf(pace))
	return Swept(done), err
}

// EstimateSweepable is like Sweepable, but in a large store it reads only a few events of
// each layer.
func (e *Engine) EstimateSweepable(ctx context.Context, now int64, kept *command.Kept, pace func(ctx context.Context, done Swept, bytes uint64) error) (Swept, error) {
	done, err := e.rewriter.EstimateSweepable(ctx, now, kept, paceOf(pace))
	return Swept(done), err
}

func paceOf(pace func(context.Context, Swept, uint64) error) rewrite.Pace {
	return func(ctx context.Context, done rewrite.Swept, bytes uint64) error {
		return pace(ctx, Swept(done), bytes)
	}
}

// Purge makes sure that no file of the store holds what was erased, or what Sweep has
// removed, so it is called after it.
//
// It makes no request to the bucket (see [Engine.AwaitArchive]), but waits for a layer that is being
// brought back.
func (e *Engine) Purge(ctx context.Context) error {
	return e.rewriter.Purge(ctx)
}
