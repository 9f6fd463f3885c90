//go:build integration

package erasure_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

var acme = firn.EraseRequest{StreamPrefixes: &[]string{"order-acme-"}}

func (s *shop) named(stream, name string) {
	s.t.Helper()
	data := fmt.Appendf(nil, `{"name":%q}`, name)
	if _, err := s.Append(s.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "Placed", Data: data})); err != nil {
		s.t.Fatal(err)
	}
}

func TestAnotherLeaderFinishesATenant(t *testing.T) {
	for steps := 1; steps <= 5; steps++ {
		s := newShop(t)
		s.named("order-acme2-1", "Bo")
		for i := range 300 {
			s.named(fmt.Sprint("order-acme-", i), "Ada")
		}
		left := steps
		s.before = func(command.Item) error {
			if left--; left < 0 {
				return firn.Errorf(firn.ErrNotLeader, "deposed")
			}
			return nil
		}
		if _, err := s.erase(acme); !errors.Is(err, firn.ErrNotLeader) {
			t.Fatalf("after %d steps: %v", steps, err)
		}
		s.Restart()
		s.lead()
		if err := s.Finish(t.Context()); err != nil {
			t.Fatal(err)
		}
		if e := s.mustErase(acme); !e.Repeated || e.StreamCount != 300 || e.Events != 300 || s.count("Ada") > 0 || s.count("Bo") != 1 {
			t.Errorf("after %d steps: %+v", steps, e)
		}
	}
}

func TestATenantWritesDuringItsErasure(t *testing.T) {
	for writes, findings := range map[int]int{3: 0, 100: 1} {
		s := newShop(t)
		s.named("order-acme-first", "Ada")
		s.before = func(command.Item) error {
			if writes--; writes >= 0 {
				s.named(fmt.Sprint("order-acme-", writes), "Ada")
			}
			return nil
		}
		if e := s.mustErase(acme); len(e.Findings) != findings || min(s.count("Ada"), 1) != findings {
			t.Errorf("%d events are left after %+v", s.count("Ada"), e)
		}
	}
}
