//go:build integration

package engine_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
)

// tagShapes give the tags of the nth event.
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

// BenchmarkShortPostings reports the size of the index of three layers of 10,000 active streams with 20
// events each. Run it with -benchtime 1x.
func BenchmarkShortPostings(b *testing.B) {
	for _, shape := range tagShapes {
		b.Run(shape.name, func(b *testing.B) {
			s := fillTagged(b, shape.tags)
			b.ReportMetric(s.indexBytes()/float64(s.Engine().TagsIndexed()), "B/event")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// fillTagged returns an indexed store.
func fillTagged(b *testing.B, tagsOf func(*rand.Rand, string, int) []string) tagStore {
	s := openTagStore(b, command.VersionNow, enginetest.Options{CacheBytes: 64 << 20})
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
		if items = append(items, appendOfDrafts(names[i], d)); len(items) == 1000 {
			s.Apply(items...)
			items = nil
		}
	}
	s.Restart()
	return s
}

// indexBytes compacts the index, and returns its size on disk.
func (s tagStore) indexBytes() float64 {
	db, lower, upper := s.Engine().DB(), []byte{keys.PrefixTerm}, []byte{keys.PrefixTerm + 1}
	s.ok(nil, db.Compact(s.t.Context(), lower, upper))
	size, err := db.EstimateDiskUsage(lower, upper)
	s.ok(nil, err)
	return float64(size)
}
