package kurrent

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

const (
	batchBytes = 1 << 20
	unsavedMax = 100_000 // skipped events after which the progress is stored by itself
)

// batch is what the next copy stores.
type batch struct {
	parts []wire.CopyPart
	bytes int
	sent  bool // it ends with the progress, and may be stored
}

func (b *batch) add(p wire.CopyPart) {
	b.parts = append(b.parts, p)
	b.bytes += len(p.Record) + stepBytes(p.Steps)
}

func stepBytes(steps []wire.CopyStep) (n int) {
	for _, step := range steps {
		m, _ := step.Life.(firn.Metadata)
		n += len(m.Data) + len(step.Metadata)
	}
	return n
}

func (r *run) flushIfFull(ctx context.Context) error {
	most := min(r.Batch, firn.AppendEventsMax-2) // room for the progress, and for the second part of a repair
	if r.Rate > 0 {
		most = int(min(uint64(most), r.Rate/10+1))
	}
	if len(r.batch.parts) < most && r.batch.bytes < batchBytes {
		return nil
	}
	return r.flush(ctx)
}

// flush stores the batch together with the progress. After an error, nothing may be added
// until a further call has succeeded.
func (r *run) flush(ctx context.Context) error {
	if len(r.batch.parts) == 0 && r.progress.Read-r.stored.Read < unsavedMax {
		return nil
	}
	if r.DryRun {
		r.batch = batch{}
		return nil
	}
	if !r.batch.sent {
		r.batch.add(r.ownEvent(r.progressStream(), r.revision, progressType, r.progress))
		r.batch.sent = true
	}
	storing, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.Timeout)
	defer cancel()
	at, err := r.copier.Copy(storing, r.batch.parts...)
	if err != nil {
		return r.explainRefusal(storing, err)
	}
	r.batch = batch{}
	r.progressStored(at)
	if r.Rate == 0 {
		return nil
	}
	due := r.began.Add(time.Duration(float64(r.taken) / float64(r.Rate) * float64(time.Second)))
	return sleep.For(ctx, time.Until(due))
}

func (r *run) explainRefusal(ctx context.Context, err error) error {
	if errors.Is(err, firn.ErrTooLarge) {
		return fmt.Errorf("%w; use a smaller --batch, or raise the node's limit", err)
	}
	conflict, ok := errors.AsType[*firn.ConflictError](err)
	if !ok {
		return err
	}
	if _, next, _ := r.lastEvent(ctx, r.progressStream()); next > r.revision || firn.IsSystem(conflict.Stream) {
		return firn.Errorf(firn.ErrConflict, "another import is running or has advanced in the meantime; let it finish")
	}
	return fmt.Errorf("%w (%v)", errOnBothSides(conflict.Stream), err)
}
