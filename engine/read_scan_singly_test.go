//go:build integration

package engine_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/testing/testenv"
)

const pagedLayerEvents = 16_384

// interleaved returns a store with two sealed layers on its disk, and its visible events. The
// category "rare" and the type "Rare" have a hundredth of them each. "clump" has a quarter of the
// first layer, all at its end.
func interleaved(t *testing.T) (*enginetest.Store, []firn.Event) {
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: pagedLayerEvents}, CacheBytes: 64 << 20})
	s.Apply(&command.Version{To: command.VersionNow})
	data := bytes.Repeat([]byte("x"), 500)
	for n := 0; n < 2*pagedLayerEvents+256; {
		var writes []firn.Write
		for ; len(writes) < 128; n++ {
			category, typ := "most", "Common"
			switch {
			case n%100 == 7:
				category = "rare"
			case n/(pagedLayerEvents/4) == 3:
				category = "clump"
			}
			if n%101 == 3 {
				typ = "Rare"
			}
			writes = append(writes, firn.To(fmt.Sprint(category, "-", n%500), firn.Any, firn.Draft{Type: typ, ContentType: "text/plain", Data: data}))
		}
		if _, err := s.Append(t.Context(), writes...); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Change(t.Context(), "most-5", firn.Any, firn.Delete{}); err != nil {
		t.Fatal(err)
	}
	var all []firn.Event
	for e, err := range s.Read(t.Context(), firn.Query{All: true}) { // from memory
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, e)
	}
	if _, err := s.Engine().IndexTags(t.Context()); err != nil {
		t.Fatal(err)
	}
	s.Restart()
	return s, all
}

// firstOf returns the positions of up to n events of a read or a subscription.
func firstOf(t *testing.T, e *engine.Engine, q firn.Query, follow bool, n int) (found []firn.Position, err error) {
	if !follow {
		for r, err := range e.Records(t.Context(), q, time.Now()) {
			if err != nil || len(found) == n {
				return found, err
			}
			found = append(found, r.Position)
		}
		return found, nil
	}
	f, err := e.Follow(q)
	defer f.Rest()
	for b := (engine.Batch{}); err == nil && !b.Head && len(found) < n; {
		b, err = f.Next(t.Context(), time.Now())
		for _, event := range b.Events {
			if !event.Change {
				found = append(found, event.Position)
			}
		}
	}
	return found[:min(n, len(found))], err
}

func TestScansOfUncachedLayers(t *testing.T) {
	t.Parallel()
	s, all := interleaved(t)

	// A reader that decodes a layer, or most of it, meets the damaged key.
	t.Run("a page decodes no layer", func(t *testing.T) {
		e := s.Engine()
		for _, stream := range []string{"most-x", "clump-x"} {
			key := keys.AppendEventKey(nil, 0, stream, 0)
			if err := e.DB().Set(key, []byte("no record")); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() {
				if err := e.DB().Delete(key); err != nil {
					t.Error(err)
				}
			})
		}
		from := firn.PositionPoint(5000)
		for _, q := range []firn.Query{
			{All: true, From: from},
			{All: true, From: from, Limit: 700},
			{All: true, From: from, Backwards: true},
			{All: true, From: firn.MomentPoint(all[5000].Time)},
			{Category: "most", From: from},
			{Category: "rare", From: from},
			{Category: "clump", From: from},
			{All: true, Types: []string{"Rare"}},
			{Category: "most", Types: []string{"Common"}, From: from},
		} {
			for _, follow := range []bool{false, true} {
				if follow && (q.Backwards || q.Limit > 0) {
					continue
				}
				n := max(100, int(q.Limit))
				if found, err := firstOf(t, e, q, follow, n); err != nil || len(found) != n {
					t.Errorf("%+v, following %t: %d events, %v", q, follow, len(found), err)
				}
			}
		}
		if _, err := firstOf(t, e, firn.Query{All: true}, false, len(all)); err == nil {
			t.Error("a long read has not decoded the layer")
		}
	})

	t.Run("only consecutive pages bring a layer into the cache", func(t *testing.T) {
		s.Restart()
		page := func(from int) {
			q := firn.Query{All: true, From: firn.PositionPoint(firn.Position(from)), Limit: 100}
			if _, err := firstOf(t, s.Engine(), q, false, 100); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 {
			for from := 1; from < pagedLayerEvents; from += 2000 {
				page(from)
			}
		}
		for from := pagedLayerEvents + 1; from < pagedLayerEvents+3000; from += 100 {
			page(from)
		}
		if scattered, consecutive := s.Engine().Cached(0), s.Engine().Cached(1); scattered || !consecutive {
			t.Errorf("cached after scattered pages: %t, after consecutive ones: %t", scattered, consecutive)
		}
	})

	t.Run("the same events as from memory", func(t *testing.T) {
		random := rand.New(rand.NewPCG(testenv.Seed(t), 0))
		for range 60 {
			s.Engine().ForgetLayers()
			from, n, follow := firn.Position(1+random.IntN(len(all))), 1<<random.IntN(15), random.IntN(3) == 0
			q := firn.Query{
				Category: []string{"", "most", "rare", "clump"}[random.IntN(4)], Types: [][]string{nil, {"Rare"}, {"Common"}}[random.IntN(3)],
				From: firn.PositionPoint(from), Backwards: !follow && random.IntN(2) == 0,
			}
			if q.All = q.Category == ""; !follow && random.IntN(2) == 0 {
				q.Limit = uint64(n)
			}
			var want []firn.Position
			for i := range all {
				e := &all[i]
				ahead := e.Position == from || e.Position < from == q.Backwards
				if ahead && q.WantsEvent(e) && (q.All || firn.Category(e.Stream) == q.Category) {
					want = append(want, e.Position)
				}
			}
			if q.Backwards {
				slices.Reverse(want)
			}
			want = want[:min(n, len(want))]
			if found, err := firstOf(t, s.Engine(), q, follow, n); err != nil || !slices.Equal(found, want) {
				t.Fatalf("%+v, following %t: %d events instead of %d, %v", q, follow, len(found), len(want), err)
			}
		}
	})
}
