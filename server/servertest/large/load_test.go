//go:build integration && large

package large

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/sleep"
)

// A batch appends to several streams. The live streams are written in turns, and then
// replaced by new ones.
const (
	writers      = 16
	batchStreams = 25
	writeEvents  = 4
	batchEvents  = batchStreams * writeEvents
	liveStreams  = 60_000
	streamWrites = 8
)

// load appends to a store. Any failed append fails the test.
type load struct {
	t       *testing.T
	db      *client.Client
	batches atomic.Int64 // that were begun

	mu      sync.Mutex
	singles []time.Duration // of the single appends since the last call of percentiles
}

func streamName(n int64) string { return fmt.Sprintf("category%d-%d", n%7, n) }

func correlation(write int64) string { return fmt.Sprint("request-", write) }

func (l *load) events() int64 { return l.batches.Load() * batchEvents }

func (l *load) append(writes ...firn.Write) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := l.db.Append(ctx, writes...); err != nil {
		l.t.Errorf("append: %v", err)
	}
}

func (l *load) appendBatch() {
	writes, first := make([]firn.Write, batchStreams), (l.batches.Add(1)-1)*batchStreams
	for i := range writes {
		n := first + int64(i)
		drafts := make([]firn.Draft, writeEvents)
		for j := range drafts {
			data := fmt.Appendf(make([]byte, 0, 192), `{"customer":"%x","article":"%x","cents":%d,"currency":"EUR","channel":"web","note":"leave the parcel at the front desk, please"}`,
				rand.Uint64(), rand.Uint64(), rand.IntN(100_000))
			drafts[j] = firn.Draft{Type: "ItemAdded", CorrelationID: correlation(n), Data: data}
		}
		writes[i] = firn.To(streamName(n/(liveStreams*streamWrites)*liveStreams+n%liveStreams), firn.Any, drafts...)
	}
	l.append(writes...)
}

// fill appends as fast as it can, up to a number of events.
func (l *load) fill(events int64) {
	parallel(writers, func(int) {
		for l.events() < events {
			l.appendBatch()
		}
	})
}

// steady appends a number of events a second until stop is called.
func (l *load) steady(rate int) (stop func()) {
	return l.background(writers, func(ctx context.Context, writer int) {
		every := time.Second * batchEvents / time.Duration(rate)
		for due := time.Now().Add(every * time.Duration(writer)); sleep.For(ctx, time.Until(due)) == nil; due = due.Add(every * writers) {
			l.appendBatch()
			if time.Since(due) > time.Second {
				due = time.Now()
			}
		}
	})
}

// probe times a single append every 10 ms until stop is called.
func (l *load) probe() (stop func()) {
	return l.background(1, func(ctx context.Context, _ int) {
		for sleep.For(ctx, 10*time.Millisecond) == nil {
			began := time.Now()
			l.append(firn.To("probe-1", firn.Any, firn.Draft{Type: "Probed"}))
			l.mu.Lock()
			l.singles = append(l.singles, time.Since(began))
			l.mu.Unlock()
		}
	})
}

func (l *load) percentiles() (p50, p99 time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	times := l.singles
	l.singles = nil
	return percentile(times, 50), percentile(times, 99)
}

func percentile(times []time.Duration, percent int) time.Duration {
	if len(times) == 0 {
		return 0
	}
	slices.Sort(times)
	return times[len(times)*percent/100].Round(10 * time.Microsecond)
}

func (l *load) background(workers int, work func(ctx context.Context, worker int)) (stop func()) {
	ctx, cancel := context.WithCancel(l.t.Context())
	var running sync.WaitGroup
	running.Go(func() { parallel(workers, func(i int) { work(ctx, i) }) })
	stop = func() { cancel(); running.Wait() }
	l.t.Cleanup(stop)
	return stop
}

func parallel(workers int, work func(worker int)) {
	var running sync.WaitGroup
	for i := range workers {
		running.Go(func() { work(i) })
	}
	running.Wait()
}
