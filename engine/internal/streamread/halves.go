package streamread

import (
	"context"
	"runtime"

	"github.com/firndb/firn/engine/internal/lookup"
)

// Each layer that contains a stream costs a seek, which takes long if the data
// is not in memory. So a stream in many layers is read by several goroutines,
// as long as cores are idle: each takes the later half of another's remaining
// work.

// runsHalved is the minimum number of runs for which another goroutine is
// worthwhile.
const runsHalved = 8

// Fill returns the next events.
func (src *Source) Fill(ctx context.Context, l *lookup.Reader, want int) ([]lookup.Event, error) {
	if src.done {
		return nil, nil
	}
	last := src.last
	later, err := src.halve(l, want)
	if err != nil {
		return nil, err
	}
	if later == nil {
		return src.read(l, want)
	}
	var rest []lookup.Event
	var late error
	read := make(chan struct{})
	l.Readers.Add(1)
	go func() {
		defer close(read)
		defer l.Readers.Add(-1)
		own := lookup.Reader{DB: l.DB, State: l.State, Readers: l.Readers, Direct: l.Direct}
		defer own.Close()
		rest, late = later.Fill(ctx, &own, want)
	}()
	events, err := src.Fill(ctx, l, want)
	<-read
	if err == nil && src.done {
		err = late
	}
	if err != nil {
		return nil, err
	}
	if !src.done {
		// The events are so large that the first half alone exceeds a batch. The
		// later half will be read again when its turn comes.
		src.last, src.runs, src.alone = last, nil, true
		return events, nil
	}
	*src = *later
	return append(events, rest...), nil
}

// halve moves the later half of the runs to a new source and returns it. It
// returns nil if another goroutine would not help.
func (src *Source) halve(l *lookup.Reader, want int) (*Source, error) {
	if src.backwards || src.alone || l.IsCold(0) && src.startsCold(l) || l.Readers == nil || src.last-src.next >= uint64(want) || int(l.Readers.Load()) >= runtime.GOMAXPROCS(0) {
		return nil, nil
	}
	it, err := l.Iterator()
	if err == nil {
		_, err = src.run(l, it)
	}
	n := len(src.runs) - 1
	if err != nil || n < runsHalved || src.runs[n].First <= src.last {
		return nil, err
	}
	later := &Source{stream: src.stream, next: src.runs[n/2].First, last: src.last, runs: src.runs[n/2:]}
	src.last, src.runs = later.next-1, src.runs[:n/2+1]
	return later, nil
}
