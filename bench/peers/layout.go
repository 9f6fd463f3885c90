package main

import (
	"context"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

func streamName(n int) string { return "order-" + strconv.Itoa(n) }

// layoutOf returns the streams of a store, and the order in which every system gets their events.
func (o options) layoutOf(kind storeKind) (l bench.Layout, names []string) {
	l, streams := bench.Layout{Length: bench.StreamEvents}, 0
	switch kind {
	case smallStore:
		streams = o.streams
	case largeStore:
		l, streams = bench.Shapes["S"], o.events/bench.StreamEvents
	}
	for n := range streams {
		names = append(names, streamName(n))
	}
	return l, names
}

// fill writes the events, in the system's own way for many events if it has one.
func (s *server) fill(ctx context.Context, o options, kind storeKind) error {
	l, names := o.layoutOf(kind)
	data := bench.NewSamples(eventBytes)
	switch {
	case s.program != nil:
		return s.program.fill(ctx, l, len(names))
	case s.bulk == nil:
		return l.Fill(ctx, s, names, data, func(int) {})
	}
	return s.bulk(ctx, func(yield func(firn.Event) bool) {
		for stream, revision := range l.Order(len(names)) {
			if !yield(firn.Event{Stream: names[stream], Revision: revision, ID: firn.NewID(), Time: time.Now(), Type: bench.EventType, Data: data.Next()}) {
				return
			}
		}
	})
}
