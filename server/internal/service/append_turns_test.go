//go:build integration

package service

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func TestPipelinedAppendsWaitForSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStepped(t, Options{})
		s.append(firn.To("old-1", firn.Any, slices.Repeat([]firn.Draft{{Type: "Old"}}, 2000)...))
		_, err := s.service.Store("").Change(t.Context(), "old-1", firn.Any, firn.Delete{})
		s.check(err)
		before := s.replica.Engine.Progress()
		var answered sync.WaitGroup
		expect := firn.None
		for i := range 12 {
			writes := []firn.Write{firn.To("order-1", expect, firn.Draft{Type: "Placed"})}
			if i%3 == 0 {
				writes = append(writes, firn.Unless(firn.Match{{Types: []string{"Old", fmt.Sprint("Other", i)}}}))
			}
			encoded, err := command.EncodeWrites(t.Context(), writes)
			s.check(err)
			answered.Add(1)
			s.service.AppendThen(t.Context(), "", encoded, func(_ firn.Appended, err error) {
				defer answered.Done()
				if err != nil {
					t.Errorf("append %d: %v", i, err)
				}
			})
			expect = firn.At(firn.Revision(i))
		}
		answered.Wait()
		if steps := s.replica.Engine.Progress() - before; steps > 1000 {
			t.Errorf("Apply has taken %d steps", steps)
		}
	})
}

func TestOtherAppendsPassSearch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var turns appendTurns
		to := func(stream string) []command.Write { return []command.Write{{Stream: []byte(stream)}} }
		searching := make(chan struct{})
		turns.inTurn(t.Context(), slices.Concat(to("a"), to("a")), func() { <-searching })
		other, cancel := context.WithCancel(t.Context())
		defer cancel()
		if !turns.mustWait(t.Context(), to("a")) || turns.mustWait(t.Context(), to("b")) || turns.mustWait(other, to("a")) {
			t.Error("only the same caller's appends to the same stream should wait")
		}
		close(searching)
		synctest.Wait()
		if len(turns.last) > 0 || turns.waiting.Load() > 0 {
			t.Error("the turn has not ended")
		}
	})
}
