//go:build integration

package tagindex_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/enginetest"
)

const benchEvents = 1 << 20

// fill appends events, and logs which time the index takes beside the appends.
func fill(b *testing.B, tags func(n int) []string) store {
	s := open(b, enginetest.Options{CacheBytes: 256 << 20})
	start, indexing := time.Now(), time.Duration(0)
	for n := 0; n < benchEvents; {
		w := firn.To(fmt.Sprint("s-", n), firn.Any)
		for ; len(w.Drafts) < 128; n++ {
			w.Drafts = append(w.Drafts, firn.Draft{Type: "A", Data: make([]byte, 100), Tags: tags(n)})
		}
		s.ok(s.Append(b.Context(), w))
		before := time.Now()
		s.index()
		indexing += time.Since(before)
	}
	b.Logf("an event: %v to append, %v to index", (time.Since(start)-indexing)/benchEvents, indexing/benchEvents)
	s.Restart()
	return s
}

func BenchmarkUntagged(b *testing.B) {
	for b.Loop() {
		fill(b, func(int) []string { return nil })
	}
}

func BenchmarkQueries(b *testing.B) {
	s := fill(b, func(n int) []string { return []string{"busy", fmt.Sprint("idle:", n%(benchEvents/100))} })
	b.Run("read 100 events of a tag", func(b *testing.B) {
		for n := 0; b.Loop(); n++ {
			s.positions(firn.Query{Match: firn.Match{{Tags: []string{fmt.Sprint("idle:", n%10)}}}})
		}
	})
	for _, item := range []firn.MatchItem{{Tags: []string{"new"}}, {Tags: []string{"busy"}}, {Types: []string{"New"}, Tags: []string{"busy"}}} {
		b.Run(fmt.Sprint("condition ", item.Types, item.Tags), func(b *testing.B) {
			for b.Loop() {
				s.conflict(firn.Match{item}, 0)
			}
		})
	}
}
