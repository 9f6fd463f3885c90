//go:build integration

package engine_test

import (
	"bytes"
	"fmt"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

// TestStreamsOfManyLayers reads streams that touch each of 90 layers, whole and in
// parts, alone and beside others: however many goroutines share the work, each event
// comes once, in order. The larger events fill a batch before the first half is read.
func TestStreamsOfManyLayers(t *testing.T) {
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 8}})
	sizes := []int{10, 300, 3000}
	const events = 240
	data := func(stream, revision int) []byte {
		return bytes.Repeat([]byte{byte('a' + revision%26)}, sizes[stream])
	}
	for i := range events {
		var writes []firn.Write
		for stream := range sizes {
			writes = append(writes, firn.To(fmt.Sprintf("s-%d", stream), firn.Any, firn.Draft{Type: "Noted", ContentType: "text/plain", Data: data(stream, i)}))
		}
		if _, err := s.Append(t.Context(), writes...); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	read := func(stream, from int, limit uint64) {
		next := from
		q := firn.Query{Stream: fmt.Sprintf("s-%d", stream), From: firn.RevisionPoint(firn.Revision(from)), Limit: limit}
		for e, err := range s.Read(t.Context(), q) {
			if err != nil {
				t.Errorf("%s from revision %d: %v", q.Stream, from, err)
				return
			}
			if e.Revision != firn.Revision(next) || !bytes.Equal(e.Data, data(stream, next)) {
				t.Errorf("%s from revision %d: revision %d came where %d is next", q.Stream, from, e.Revision, next)
				return
			}
			next++
		}
		if end := min(events, from+int(limit)); limit > 0 && next != end || limit == 0 && next != events {
			t.Errorf("%s from revision %d, at most %d: it ended before revision %d", q.Stream, from, limit, next)
		}
	}
	for _, readers := range []int{1, 8} {
		var all sync.WaitGroup
		for range readers {
			all.Go(func() {
				for stream := range sizes {
					for _, from := range []int{0, 1, 100, 220} {
						read(stream, from, 0)
						read(stream, from, 77)
					}
				}
			})
		}
		all.Wait()
	}
}
