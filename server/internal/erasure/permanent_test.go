//go:build integration

package erasure_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func (s *shop) makeOrdersPermanent() {
	s.t.Helper()
	s.apply(&command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("order"), Body: []byte(`{"category":"order","permanent":true}`)})
}

func isPermanent(err error) bool {
	return errors.Is(err, firn.ErrInvalid) && strings.Contains(err.Error(), `makes the category "order" permanent`)
}

func TestPermanentStreamsAreNotErased(t *testing.T) {
	s := newShop(t)
	s.define(rules)
	s.orders(1)
	for _, stream := range []string{"cart-acme-1", "order-acme-1", "order-bolt-1", "order-gone", "or-1"} {
		s.named(stream, "Cy")
	}
	bolt := firn.EraseRequest{StreamPrefixes: &[]string{"order-bolt-"}}
	s.mustErase(bolt)
	s.apply(&command.Change{ID: firn.NewID(), Stream: []byte("order-gone"), Life: firn.Tombstone{}})
	s.makeOrdersPermanent()

	before, _ := s.Store.Engine().Head()
	for _, r := range []firn.EraseRequest{
		{Stream: "order-0", Force: true},
		{StreamPrefixes: &[]string{"cart-acme-", "order-acme-"}},
		{StreamPrefixes: &[]string{"cart-acme-", "order-none-"}, Force: true},
		{StreamPrefixes: &[]string{"or"}, Force: true},
	} {
		_, planned := s.Plan(t.Context(), r)
		_, err := s.erase(r)
		if after, _ := s.Store.Engine().Head(); !isPermanent(planned) || !isPermanent(err) || after != before {
			t.Errorf("%s: planned %v, made %v, with %d more events", r.Target(), planned, err, after-before)
		}
	}

	if !s.mustErase(bolt).Repeated {
		t.Error("the earlier erasure is not recognised")
	}
	s.mustErase(ada)
	s.mustErase(firn.EraseRequest{Stream: "order-gone"})
	s.mustErase(firn.EraseRequest{StreamPrefixes: &[]string{"or-"}, Force: true})
	if s.count("Ada") != 0 || s.count("Bo") != 1 || s.count("Cy") != 2 {
		t.Errorf("Ada has %d events with her name, Bo %d, Cy %d", s.count("Ada"), s.count("Bo"), s.count("Cy"))
	}
}

// The erasure is either refused whole, or made whole.
func TestACategoryBecomesPermanentDuringAnErasure(t *testing.T) {
	const streams = 300 // two steps of tombstones
	for step := range 4 {
		s := newShop(t)
		for i := range streams {
			s.named(fmt.Sprint("order-acme-", i), "Ada")
		}
		left := step
		s.before = func(command.Item) error {
			if left--; left == -1 {
				s.makeOrdersPermanent()
			}
			return nil
		}
		e, err := s.erase(acme)
		all, _ := s.All(t.Context(), nil)
		refused := isPermanent(err) && len(all) == 0 && s.count("Ada") == streams
		made := err == nil && e.StreamCount == streams && !e.Finished.IsZero() && s.count("Ada") == 0
		if step == 0 && !refused || step > 0 && !made {
			t.Errorf("before step %d: %+v, %v; %d events are left", step, e, err, s.count("Ada"))
		}
	}
}
