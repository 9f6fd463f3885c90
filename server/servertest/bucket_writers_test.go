//go:build integration

package servertest_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// pacedWriters append until they are stopped. Unlike servertest.Load they note when each append
// was acknowledged, keep up with 20,000 events a second, and do not mind if the cluster vanishes.
type pacedWriters struct {
	stop func()

	mu           sync.Mutex
	acknowledged []acknowledgement
}

type acknowledgement struct {
	reached
	ids []firn.ID // the last is at the position
}

// startWriters appends rate events a second in all; with 0, as many as the store takes.
func startWriters(t testing.TB, db firn.Store, writers, batch, rate int) *pacedWriters {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	w := &pacedWriters{stop: func() { cancel(); running.Wait() }}
	t.Cleanup(w.stop)
	var pause time.Duration
	if rate > 0 {
		pause = time.Duration(writers*batch) * time.Second / time.Duration(rate)
	}
	for writer := range writers {
		running.Go(func() {
			random := rand.New(rand.NewPCG(1, uint64(writer)))
			due := time.Now().Add(pause * time.Duration(writer) / time.Duration(writers))
			for n := 0; ctx.Err() == nil; n++ {
				time.Sleep(time.Until(due))
				due = due.Add(pause)
				w.append(ctx, db, fmt.Sprintf("order-%d-%d", writer, n*batch/100), batch, random)
			}
		})
	}
	return w
}

func (w *pacedWriters) append(ctx context.Context, db firn.Store, stream string, events int, random *rand.Rand) {
	drafts, ids := make([]firn.Draft, events), make([]firn.ID, events)
	for i := range drafts {
		data := make([]byte, 256)
		for j := range data {
			data[j] = 'a' + byte(random.Uint32()%26)
		}
		data[0], data[255], ids[i] = '"', '"', firn.NewID()
		drafts[i] = firn.Draft{ID: ids[i], Type: "Placed", Data: data}
	}
	if told, err := db.Append(ctx, firn.To(stream, firn.Any, drafts...)); err == nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.acknowledged = append(w.acknowledged, acknowledgement{reached{told.Position, time.Now()}, ids})
	}
}

// all returns the acknowledgements so far, in the order of their times.
func (w *pacedWriters) all() []acknowledgement {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clip(w.acknowledged)
}
