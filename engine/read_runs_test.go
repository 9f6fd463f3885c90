//go:build integration

package engine_test

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

// TestLastOfAStream asks for a stream's last event, as appends and reads do whose stream
// is not in memory: it may be any number in its layer, small and large ones, and others
// lie around it. As of an earlier point it is an earlier one.
func TestLastOfAStream(t *testing.T) {
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 200}})
	events := map[string][]firn.Position{}
	for round := range 3 {
		for n := range 40 {
			for _, size := range []int{10, 5000} {
				stream := fmt.Sprintf("s-%d-%d", size, n)
				for range 1 + n*(1+round%2)%23 {
					expect := firn.None
					if had := len(events[stream]); had > 0 {
						expect = firn.At(firn.Revision(had - 1))
					}
					done, err := s.Append(t.Context(), firn.To(stream, expect, firn.Draft{Type: "Noted", ContentType: "text/plain", Data: bytes.Repeat([]byte{'x'}, size)}))
					if err != nil {
						t.Fatal(err)
					}
					events[stream] = append(events[stream], done.Position)
				}
			}
			if n%7 == 0 {
				s.Engine().ForgetStates()
			}
		}
	}
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	s.Engine().ForgetStates()
	for stream, positions := range events {
		for i, p := range positions {
			if i%3 > 0 && i != len(positions)-1 {
				continue
			}
			info, err := s.Stream(t.Context(), stream, firn.PositionPoint(p))
			if err != nil || info.Revision != firn.Revision(i) {
				t.Fatalf("as of position %d the last event of %s is %v, %v; want %d", p, stream, info.Revision, err, i)
			}
		}
		last := firn.Revision(len(positions) - 1)
		if _, err := s.Append(t.Context(), firn.To(stream, firn.At(last), firn.Draft{Type: "Noted"})); err != nil {
			t.Fatal(err)
		}
	}
}
