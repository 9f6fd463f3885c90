//go:build integration

package engine_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// A store that exceeds its cache reads past it. Every answer must be the one that Pebble gives.
func TestDirectReads(t *testing.T) {
	t.Parallel()
	const streams, events = 800, 8000
	random := rand.New(rand.NewPCG(1, 2))
	s := &scheduling{t: t, now: time.Now()}
	s.Store = newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1200}, CacheBytes: 1 << 20}))
	name := func(i int) string { return fmt.Sprint("order-", i) }
	for range events / streams {
		var writes []firn.Write
		for _, i := range random.Perm(streams) {
			writes = append(writes, firn.To(name(i), firn.Any, firn.Draft{Type: "Noted", Data: fmt.Appendf(nil, `{"n":"%0200d"}`, random.Int())}))
		}
		s.accept(s.item(writes...))
	}
	queries := []firn.Query{{All: true}}
	for i := range 40 {
		at := firn.PositionPoint(firn.Position(streams + random.IntN(events-streams)))
		queries = append(queries,
			firn.Query{Stream: name(i)},
			firn.Query{Stream: name(i), Bound: at},
			firn.Query{Stream: name(i), From: at, Limit: 3},
			firn.Query{All: true, From: at, Limit: 20, Backwards: i%2 == 0})
	}
	answers := func() (all [][]firn.Event) {
		for _, q := range queries {
			s.Engine().ForgetLayers()
			all = append(all, readAll(t, s.Engine(), q))
		}
		return all
	}
	compare := func(when string) {
		got := answers()
		s.Engine().DB() // ends direct reads
		for i, want := range answers() {
			if !reflect.DeepEqual(got[i], want) {
				t.Fatalf("%s, %+v: %d events, which are not Pebble's %d", when, queries[i], len(got[i]), len(want))
			}
		}
		s.Restart()
		answers() // opens the tables before the next change
	}
	s.Restart()
	compare("at first")

	s.life(name(1), firn.Truncate{Before: 5})
	s.accept(&command.Scavenge{ID: firn.NewID()})
	_, err := s.Engine().Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
	s.must(err)
	compare("after a scavenge")

	s.accept(s.eraseStep(withoutData(readAll(t, s.Engine(), firn.Query{Stream: name(2)})[7])))
	s.purge()
	compare("after a purge")
	compare("after a restart")
}
