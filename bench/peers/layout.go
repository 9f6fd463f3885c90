package main

import (
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	eventType   = "OrderPlaced" // that package bench expects
	shapeSAlive = 10_000
	fillClients = 16
)

// layout is the order in which the events to be read are written, the same for every system.
// Each stream gets bench.StreamEvents events.
type layout struct {
	streams int
	alive   int // streams that are written to at once; 1: each is written in one append
}

func streamName(n int) string { return "order-" + strconv.Itoa(n) }

func (l layout) names() []string {
	names := make([]string, l.streams)
	for i := range names {
		names[i] = streamName(i)
	}
	return names
}

// order yields the number of each event's stream, which is drawn from those that are alive, and
// the event's revision. A finished stream makes room for the next one.
func (l layout) order() iter.Seq2[int, firn.Revision] {
	return func(yield func(int, firn.Revision) bool) {
		random := rand.New(rand.NewPCG(3, 0))
		revisions := make([]firn.Revision, l.streams)
		var alive []int
		for begun := 0; begun < l.streams || len(alive) > 0; {
			for ; begun < l.streams && len(alive) < l.alive; begun++ {
				alive = append(alive, begun)
			}
			i := random.IntN(len(alive))
			stream := alive[i]
			if !yield(stream, revisions[stream]) {
				return
			}
			if revisions[stream]++; revisions[stream] == bench.StreamEvents {
				alive = slices.Delete(alive, i, i+1)
			}
		}
	}
}

func (l layout) events(size int) iter.Seq[firn.Event] {
	return func(yield func(firn.Event) bool) {
		data, names := bench.NewSamples(size), l.names()
		for stream, revision := range l.order() {
			if !yield(firn.Event{Stream: names[stream], Revision: revision, ID: firn.NewID(), Time: time.Now(), Type: eventType, Data: data.Next()}) {
				return
			}
		}
	}
}

// fill writes the events, in the system's own way for many events if it has one.
func (c *checked) fill(ctx context.Context, l layout, size int) error {
	switch {
	case c.program != nil:
		return c.program.fill(ctx, l)
	case c.bulk != nil:
		return c.bulk(ctx, l.events(size))
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	batches := make(chan []firn.Event)
	var clients sync.WaitGroup
	for range fillClients {
		clients.Go(func() {
			for batch := range batches {
				if _, err := c.Append(ctx, writesOf(batch, l.alive > 1)...); err != nil {
					cancel(fmt.Errorf("write the streams to read: %w", err))
				}
			}
		})
	}
	var batch []firn.Event
	for e := range l.events(size) {
		if batch = append(batch, e); len(batch) == bench.StreamEvents {
			batches <- batch
			if batch = nil; ctx.Err() != nil {
				break
			}
		}
	}
	close(batches)
	clients.Wait()
	return context.Cause(ctx)
}

// writesOf makes one write of each stream's events. Batches overtake each other, so
// interleaved ones expect no revision.
func writesOf(batch []firn.Event, interleaved bool) (writes []firn.Write) {
	expect := firn.None
	if interleaved {
		expect = firn.Any
	}
	for _, e := range batch {
		i := slices.IndexFunc(writes, func(w firn.Write) bool { return w.Stream == e.Stream })
		if i < 0 {
			i, writes = len(writes), append(writes, firn.To(e.Stream, expect))
		}
		writes[i].Drafts = append(writes[i].Drafts, firn.Draft{ID: e.ID, Type: e.Type, Data: e.Data})
	}
	return writes
}
