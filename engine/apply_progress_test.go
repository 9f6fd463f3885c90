//go:build integration

package engine_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
)

// loopTurns is how often each of longLoops runs.
const loopTurns = 64

// longLoops has a case for each loop without a fixed limit in docs/internals/apply-loops.md. It fills
// a store, and returns an item for which the loop runs loopTurns times. Layers have two events.
var longLoops = map[string]func(s *scheduling) command.Item{
	"hidden matches": func(s *scheduling) command.Item {
		s.repeat(func(i int) firn.Write { return orderEvent(fmt.Sprint("old-", i), "A", "a") })
		s.life(firn.CategoriesStream, firn.Limits{Category: "old", MaxAge: time.Minute})
		s.now = s.now.Add(time.Hour)
		return s.indexed(firn.Unless(firn.Match{{Tags: []string{"a"}}}))
	},
	"matches in other streams": func(s *scheduling) command.Item {
		s.repeat(func(int) firn.Write { return orderEvent("order-1", "A", "a") })
		return s.indexed(firn.Unless(firn.Match{{Tags: []string{"a"}}}).InCategory("cart"))
	},
	"tags that never meet": func(s *scheduling) command.Item {
		s.repeat(func(i int) firn.Write { return orderEvent("order-1", "A", fmt.Sprint("side:", i%2)) })
		return s.indexed(firn.Unless(firn.Match{{Tags: []string{"side:0", "side:1"}}}))
	},
	"tag and type that never meet": func(s *scheduling) command.Item {
		s.repeat(func(int) firn.Write { return orderEvent("order-1", "A", "a") })
		return s.indexed(firn.Unless(firn.Match{{Types: []string{"B"}, Tags: []string{"a"}}}))
	},
	"one stream": func(s *scheduling) command.Item {
		s.repeat(func(i int) firn.Write { return orderEvent(fmt.Sprint("order-", i%2), fmt.Sprint("T", i%2)) })
		return s.indexed(firn.UnlessHas("order-0", "T1"))
	},
	"layers without an index": func(s *scheduling) command.Item {
		s.sealLayers()
		return s.item(firn.Unless(firn.Match{{Tags: []string{"none"}}}))
	},
	"retry before the window": func(s *scheduling) command.Item {
		s.sealLayers()
		early := firn.Draft{ID: firn.ID{1}, Type: "A"} // no UUIDv7, so any layer may have it
		return s.indexed(firn.To("order-1", firn.Any, early), firn.Unless(firn.Match{{Tags: []string{"none"}}}))
	},
	"scavenges": func(s *scheduling) command.Item {
		s.do(s.item(orderEvent("order-1", "A")))
		for i := range loopTurns {
			s.life(firn.CategoriesStream, firn.Limits{Category: "order", MaxCount: uint64(i + 1)})
			s.do(&command.Scavenge{ID: firn.NewID()})
		}
		return &command.Change{ID: firn.NewID(), Stream: []byte("order-1"), Life: firn.Limits{MaxCount: 1}}
	},
	"schedules": func(s *scheduling) command.Item {
		s.upcast("tags: [{type: A, key: order, value: /order}]")
		s.repeat(func(i int) firn.Write { return firn.ScheduleIn(fmt.Sprint(i), time.Hour, dueEvent("order-1", "")) })
		return &command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u")}
	},
	"changed streams": func(s *scheduling) command.Item {
		for i := range loopTurns {
			s.life(fmt.Sprint("order-", i), firn.Metadata{Data: []byte("{}")})
		}
		return &command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("f"), Body: []byte(`{"category":"order","permanent":true}`)}
	},
	"archived layers": func(s *scheduling) command.Item {
		s.sealLayers()
		s.Archive()
		return &command.ReleaseArchive{}
	},
}

func (s *scheduling) repeat(write func(i int) firn.Write) {
	for i := range loopTurns {
		s.do(s.item(write(i)))
	}
}

// sealLayers leaves loopTurns layers that are neither recent nor in the retry window.
func (s *scheduling) sealLayers() {
	for range loopTurns + 8 {
		s.do(s.item(orderEvent("order-1", "A"), orderEvent("order-2", "A")))
	}
}

// indexed returns an append that will find the tag index complete.
func (s *scheduling) indexed(writes ...firn.Write) command.Item {
	s.do(s.item(firn.Unless(firn.Match{{Tags: []string{"warm-up"}}})))
	return s.item(writes...)
}

func TestLongLoopsShowProgress(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/internals/apply-loops.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "## Loops without a fixed limit")
	table, _, _ = strings.Cut(table, "\n## ")
	rows := regexp.MustCompile("(?m)^\\| [A-Z].*\\| `?([^|`]+)`? \\|$").FindAllStringSubmatch(table, -1)[1:]
	if len(rows) != len(longLoops) {
		t.Errorf("the page lists %d loops without a limit, and there are %d cases", len(rows), len(longLoops))
	}
	for _, row := range rows {
		t.Run(row[1], func(t *testing.T) {
			t.Parallel()
			fill := longLoops[row[1]]
			if fill == nil {
				t.Fatal("longLoops has no such case")
			}
			s := &scheduling{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
			s.Store = newest(enginetest.Open(t, enginetest.Options{
				Settings: engine.Settings{LayerEvents: 2, Window: 2}, Bucket: new(enginetest.Bucket), Now: func() time.Time { return s.now },
			}))
			item := fill(s)
			_, _, err := s.Engine().Flush() // so that Pebble has nothing left to write, which counts too
			s.must(err)
			before := s.Engine().Progress()
			s.do(item)
			if steps := s.Engine().Progress() - before; steps < loopTurns {
				t.Errorf("%d turns of the loop show %d steps", loopTurns, steps)
			}
		})
	}
}

// A condition looks at the states of all streams that have a hidden match.
func TestConditionDoesNotKeepEveryStream(t *testing.T) {
	t.Parallel()
	const streams, cached = 2000, 64
	s, _ := expiredEvents(t, streams)
	s.Engine().ForgetStates()
	unless := firn.Unless(firn.Match{{Types: []string{"Old"}}})
	if err := applyCondition(s, unless); err != nil {
		t.Fatal(err)
	}
	if kept := s.Engine().UnpackedStates(); kept > 2*cached {
		t.Errorf("the states of %d streams were kept at once, in a cache for %d", kept, cached)
	}
}

// While Apply waits for a read that hangs, neither number moves, although others go on reading.
func TestHangingReadShowsNoProgress(t *testing.T) {
	t.Parallel()
	var armed atomic.Bool
	hangs, release := make(chan struct{}), make(chan struct{})
	fs := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileReadAt && armed.CompareAndSwap(true, false) {
			close(hangs)
			<-release
		}
		return nil
	}))
	e := openSmallLayers(t, fs, 1000, false)
	if _, err := e.Apply(entriesOf(1, 10)); err != nil {
		t.Fatal(err)
	}
	if _, _, err := e.Flush(); err != nil {
		t.Fatal(err)
	}
	if first := e.DiskProgress(); e.DiskProgress() != first {
		t.Error("the disk shows progress although Apply is not running")
	}
	e.ForgetStates()
	e.AwaitTableStats()
	armed.Store(true)
	applied := make(chan error)
	go func() {
		_, err := e.Apply(entriesOf(11, 20))
		applied <- err
	}()
	select {
	case <-hangs:
	case err := <-applied:
		t.Fatalf("Apply has read nothing: %v", err)
	}
	e.DiskProgress() // ends the period in which the read began
	steps, disk := e.Progress(), e.DiskProgress()
	for range 3 {
		if _, err := e.Schedule(engine.ScheduleCaller{}, "none"); err == nil {
			t.Error("a schedule was found")
		}
		if e.Progress() != steps || e.DiskProgress() != disk {
			t.Errorf("steps went from %d to %d, and the disk from %d to %d", steps, e.Progress(), disk, e.DiskProgress())
		}
	}
	close(release)
	if err := <-applied; err != nil {
		t.Error(err)
	}
}
