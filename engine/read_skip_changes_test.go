//go:build integration

package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/testing/testenv"
)

// wearSoftly makes only changes that leave the past as it was.
func (s *wornStore) wearSoftly() {
	for range 4 {
		s.add(fmt.Sprint([]string{"a-", "b-"}[s.IntN(2)], len(s.events)/40+s.IntN(2)), 1+s.IntN(3))
	}
	stream := s.events[s.IntN(len(s.events))].Stream
	age, count := time.Duration(s.IntN(5)*10)*time.Second, uint64(s.IntN(4)/3)
	switch s.IntN(4) {
	case 0:
		s.change(stream, firn.Delete{})
	case 1:
		s.change(stream, firn.Limits{MaxAge: 8 * age, MaxCount: count})
	default:
		s.change(firn.CategoriesStream, firn.Limits{Category: firn.Category(stream), MaxAge: age, MaxCount: count})
	}
}

// Readers of older and newer states share what the node remembers about hidden events.
func TestWornStoreChangesDuringReads(t *testing.T) {
	t.Parallel()
	s := newWornStore(t, testenv.Seed(t), 24, nil)
	e := s.Engine()
	for range testenv.Rounds(30, 100) {
		s.wearSoftly()
		queries, now := slices.Repeat(wornQueries, 2), s.now
		got, errs := make([][]firn.Position, len(queries)), make([]error, len(queries))
		var readers sync.WaitGroup
		changed := make(chan struct{})
		for i := range queries {
			queries[i].Mark, queries[i].Backwards = new(firn.Mark), s.IntN(2) == 0
			pauses := s.IntN(2) == 0
			readers.Go(func() {
				for event, err := range e.Read(t.Context(), queries[i], now) {
					got[i], errs[i] = append(got[i], event.Position), err
					if pauses {
						<-changed
					}
				}
			})
		}
		s.wearSoftly()
		close(changed)
		readers.Wait()
		s.must(nil, errors.Join(errs...))
		for i, q := range queries {
			if q.Backwards {
				slices.Reverse(got[i])
			}
			if want := s.visible(&q, q.Mark.At, now); !slices.Equal(got[i], want) {
				t.Fatalf("%+v at %d:\n got %v\nwant %v", q, q.Mark.At, got[i], want)
			}
		}
	}
}

// A store opens although it cannot read all lives, and does not take their streams for unchanged.
func TestCorruptLifeShowsNoDeletedEvent(t *testing.T) {
	t.Parallel()
	s := newWornStore(t, 1, 8, nil)
	s.add("a-1", 20)
	s.change("a-1", firn.Delete{})
	s.Restart()
	fs := s.FS().CrashClone(vfs.CrashCloneCfg{})
	e, err := engine.Open(enginetest.Dir, engine.Options{FS: fs})
	s.must(nil, err)
	s.must(nil, e.DB().Set(keys.AppendLifeKey(nil, "a-1", s.head()), []byte{0xff}))
	s.must(nil, e.Close())

	e, err = engine.Open(enginetest.Dir, engine.Options{FS: fs})
	s.must(nil, err)
	defer e.Close()
	for _, q := range []firn.Query{{Stream: "a-1"}, {Category: "a"}, {All: true, Match: room}} {
		var last error
		for _, last = range e.Read(t.Context(), q, s.now) {
			break
		}
		if !errors.Is(last, firn.ErrDamaged) {
			t.Errorf("%+v: %v, want corruption", q, last)
		}
	}
}
