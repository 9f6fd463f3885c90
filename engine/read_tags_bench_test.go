//go:build integration && unix

package engine_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
)

// tagShapes give the tags of the nth event. Queries ask for the first one.
var tagShapes = []struct {
	name string
	tags func(r *rand.Rand, stream string, n int) []string
}{
	{"two of the stream", func(_ *rand.Rand, stream string, _ int) []string { return []string{stream, "customer:" + stream[6:14]} }},
	{"two shared", func(r *rand.Rand, _ string, _ int) []string {
		return []string{fmt.Sprint("product:", r.IntN(1000)), fmt.Sprint("shop:", r.IntN(50))}
	}},
	{"shared and of the stream", func(r *rand.Rand, stream string, _ int) []string {
		return []string{fmt.Sprint("product:", r.IntN(1000)), stream}
	}},
	{"one unique", func(_ *rand.Rand, _ string, n int) []string { return []string{fmt.Sprint("mail:", n)} }},
}

// BenchmarkShortPostings compares a store of cluster version 3 with one that was converted. Both
// have three layers of 10,000 active streams with 20 events each. They take turns, and are
// compared by CPU time. Run it with -benchtime 1x.
func BenchmarkShortPostings(b *testing.B) {
	for _, shape := range tagShapes {
		b.Run(shape.name, func(b *testing.B) {
			long, tags := fillTagged(b, shape.tags)
			short, _ := fillTagged(b, shape.tags)
			short.Apply(&command.Version{To: command.Version4})
			events := float64(short.Engine().TagsIndexed())
			b.ReportMetric(float64(cpuTime(func() { short.shorten(-1) }))/events, "ns/converted-event")
			b.ReportMetric(long.indexBytes()/events, "long-B/event")
			b.ReportMetric(short.indexBytes()/events, "short-B/event")
			compare := func(name string, tags []string, query func(tagStore, firn.Match)) {
				b.ReportMetric(inTurns([2]tagStore{long, short}, tags, query), name+"-short/long")
			}
			compare("read", tags, func(s tagStore, m firn.Match) { s.positions(firn.Query{Match: m, Limit: 100}) })
			compare("read-prefix", tags, func(s tagStore, m firn.Match) {
				s.positions(firn.Query{Match: m, StreamPrefixes: []string{"order-a"}})
			})
			condition := func(s tagStore, m firn.Match) { s.conflict(m, 0) }
			compare("condition", slices.Repeat(tags, 8), condition)
			long.deleteAll()
			short.deleteAll()
			compare("condition-hidden", tags[:300], condition)
			b.ReportMetric(0, "ns/op")
		})
	}
}

// inTurns returns the median ratio of the second store's CPU time to the first one's.
func inTurns(stores [2]tagStore, tags []string, query func(tagStore, firn.Match)) float64 {
	const turns = 15
	var ratios []float64
	for some := range slices.Chunk(tags, len(tags)/turns) {
		var took [2]time.Duration
		for i := range stores {
			which := (i + len(ratios)) % 2
			took[which] = cpuTime(func() {
				for _, tag := range some {
					query(stores[which], firn.Match{{Tags: []string{tag}}})
				}
			})
		}
		ratios = append(ratios, float64(took[1])/float64(took[0]))
	}
	slices.Sort(ratios)
	return ratios[len(ratios)/2]
}

func (s tagStore) deleteAll() {
	var items []command.Item
	for info, err := range s.Streams(s.t.Context(), firn.StreamQuery{Prefix: "order-"}) {
		s.ok(nil, err)
		items = append(items, &command.Change{ID: firn.NewID(), Stream: []byte(info.Name), Life: firn.Delete{}})
	}
	for some := range slices.Chunk(items, 1000) {
		s.Apply(some...)
	}
	s.index()
}

func (s tagStore) index() { s.ok(s.Engine().IndexTags(s.t.Context())) }

// fillTagged returns an indexed store, and some of its tags.
func fillTagged(b *testing.B, tagsOf func(*rand.Rand, string, int) []string) (s tagStore, some []string) {
	s = openTagStore(b, command.Version3, enginetest.Options{CacheBytes: 64 << 20})
	r := rand.New(rand.NewPCG(1, 2))
	names, left := make([]string, 10_000), make([]int, 10_000)
	var items []command.Item
	for n := range 400_000 {
		i := r.IntN(len(names))
		if names[i] == "" {
			names[i], left[i] = "order-"+randomUUID(r), 1+r.IntN(20)
		} else if left[i] == 0 {
			names[i], left[i] = "order-"+randomUUID(r), 20
		}
		left[i]--
		d := firn.Draft{Type: fmt.Sprint("T", r.IntN(5)), Tags: tagsOf(r, names[i], n), Data: make([]byte, 128)}
		for j := range d.Data {
			d.Data[j] = byte(r.Uint32())
		}
		if n%400 == 0 {
			some = append(some, d.Tags[0])
		}
		if items = append(items, appendOfDrafts(names[i], d)); len(items) == 1000 {
			s.Apply(items...)
			items = nil
		}
	}
	s.Restart()
	s.indexBytes()
	return s, some
}

// indexBytes compacts the index, and returns its size on disk.
func (s tagStore) indexBytes() float64 {
	db, lower, upper := s.Engine().DB(), []byte{keys.PrefixTerm}, []byte{keys.PrefixTerm + 1}
	s.ok(nil, db.Compact(s.t.Context(), lower, upper))
	size, err := db.EstimateDiskUsage(lower, upper)
	s.ok(nil, err)
	return float64(size)
}

func cpuTime(work func()) time.Duration {
	used := func() time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	before := used()
	work()
	return used() - before
}
