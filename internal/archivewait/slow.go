package archivewait

import (
	"context"
	"sync"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// Patience is how long a loop lets the bucket delay work that does not need it.
const Patience = time.Second

// WhenSlow returns a context for reads. Their first wait for the bucket starts a timer. When it
// expires, slow runs on another goroutine, and may cancel the reads or work beside them. Reads of
// local events start neither a timer nor a goroutine.
//
// stop cancels the timer and the context of slow, and waits until slow has returned. The next wait
// starts a new timer, so the caller must call stop after its last read.
func WhenSlow(ctx context.Context, patience time.Duration, slow func(context.Context)) (reading context.Context, stop func()) {
	w := &watchdog{ctx: ctx, patience: patience, slow: slow}
	return Before(ctx, w.start), w.stop
}

type watchdog struct {
	ctx      context.Context
	patience time.Duration
	slow     func(context.Context)

	mu     sync.Mutex
	cancel context.CancelFunc // nil: not started
	done   chan struct{}
}

func (w *watchdog) start() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cancel != nil {
		return nil
	}
	ctx, cancel := context.WithCancel(w.ctx)
	done := make(chan struct{})
	w.cancel, w.done = cancel, done
	go func() {
		defer close(done)
		if sleep.For(ctx, w.patience) == nil {
			w.slow(ctx)
		}
	}()
	return nil
}

func (w *watchdog) stop() {
	w.mu.Lock()
	cancel, done := w.cancel, w.done
	w.cancel = nil
	w.mu.Unlock()
	if cancel != nil {
		cancel()
		<-done
	}
}
