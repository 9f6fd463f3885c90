package engine

import (
	"runtime"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// readAhead reads the layer after s into the cache while s is sent, if a core
// is idle. Both take about the same time. It does nothing at the first layer,
// because the reader may not need a second one.
func (src *scanSource) readAhead(l *lookup.Reader, s *keys.Layer) {
	if !src.begun {
		src.begun = true
		return
	}
	next := int(s.Number) + 1
	if src.backwards {
		next = int(s.Number) - 1
	}
	over := !src.follows && src.left.From > src.left.To // a follower sets its range layer by layer
	if !src.dense || over || next < 0 || next >= len(l.State.Sealed) {
		return
	}
	e, wanted := src.engine, l.State.Sealed[next]
	busy := int(e.readers.Load()) >= runtime.GOMAXPROCS(0) && !l.IsCold(wanted.Number) // a request needs no core
	if busy || l.InMemory(wanted.Number) != nil || !e.store.Cache.ShouldPrefetch(&wanted) {
		return
	}
	e.readers.Add(1)
	go func() {
		defer e.readers.Add(-1)
		// The error is not kept, because a reader of this layer gets it again.
		_ = e.store.WithNewest(func(l *lookup.Reader) error {
			l.Direct = e.store.Direct
			_, err := l.Cached(e.store.Cache, &wanted)
			return err
		})
	}()
}
