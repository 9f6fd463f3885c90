//go:build integration

package erasure_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func (s *shop) append(stream, data string) {
	s.t.Helper()
	if _, err := s.Append(s.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "Placed", Data: []byte(data)})); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) snapshot(stream string, revision firn.Revision, state string) error {
	head, _ := s.Store.Engine().Head()
	return s.SaveSnapshot(s.t.Context(), firn.Snapshot{Stream: stream, Fold: "f", Revision: revision, State: []byte(state), ReadAt: head})
}

// outlive leaves of a stream's first event only a snapshot, once a scavenge has come.
func (s *shop) outlive(stream string, customer int, state string) {
	s.t.Helper()
	s.append(stream, fmt.Sprintf(`{"customer":%d,"name":"x"}`, customer))
	err := s.snapshot(stream, 0, state)
	if err == nil {
		_, err = s.Change(s.t.Context(), stream, firn.Any, firn.Truncate{Before: 1})
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) withSnapshots() (streams []string) {
	for info, err := range s.Store.Engine().Snapshots(s.t.Context(), "", time.Now()) {
		if err != nil {
			s.t.Fatal(err)
		}
		streams = append(streams, info.Stream)
	}
	return streams
}

func TestSnapshotsOfScavengedEvents(t *testing.T) {
	s := newShop(t)
	s.define(rules)
	s.outlive("customer-0", 0, `{"name":"Ada"}`)
	s.outlive("order-1", 0, `{"name":"Ada"}`)
	s.outlive("order-2", 0, `{"customer":0,"name":"Ada"}`)
	s.outlive("order-3", 0, `{"parties":[{"customerId":"0","name":"Ada"}]}`)
	s.outlive("order-4", 0, `{"name":"Ada"}`)
	s.outlive("order-5", 1, `{"customer":1,"cents":0,"name":"Bo"}`)
	s.apply(&command.Scavenge{ID: firn.NewID()})
	s.append("order-1", `{"customer":0}`) // it has nothing to erase, and is in no snapshot
	within, err := s.Plan(t.Context(), firn.EraseRequest{Subject: ada.Subject, Prefix: "customer-", DryRun: true})
	if err != nil || !slices.Equal(within.NeedsForce, []string{"customer-0"}) || len(within.Unattributed) > 0 {
		t.Errorf("with a prefix: %+v, %v", within, err)
	}
	s.append("order-6", `{"customer":1}`)
	if err := s.snapshot("order-6", 0, `{"customer":0}`); err != nil { // its events are there to say whose it is
		t.Fatal(err)
	}
	tied, others := []string{"customer-0", "order-1", "order-2", "order-3"}, []string{"order-4", "order-5"}
	before, _ := s.Store.Engine().Head()

	plan, err := s.Plan(t.Context(), firn.EraseRequest{Subject: ada.Subject, DryRun: true})
	if err != nil || !slices.Equal(plan.NeedsForce, tied) || !slices.Equal(plan.Unattributed, others) {
		t.Fatalf("the plan is %+v, %v", plan, err)
	}
	if _, err := s.erase(ada); !errors.Is(err, firn.ErrConflict) || len(s.withSnapshots()) != 7 {
		t.Fatalf("without force: %v", err)
	}
	e, err := s.erase(firn.EraseRequest{Subject: ada.Subject, Force: true})
	if left := s.withSnapshots(); err != nil || !slices.Equal(e.Unattributed, others) || !slices.Equal(left, append(others, "order-6")) {
		t.Fatalf("forced: %+v, %v, and snapshots of %q", e, err, left)
	}
	if err := s.SaveSnapshot(t.Context(), firn.Snapshot{Stream: "order-1", Fold: "f", Revision: 1, State: []byte("Ada"), ReadAt: before}); !errors.Is(err, firn.ErrConflict) {
		t.Errorf("a state that was computed from the removed snapshot: %v", err)
	}

	if err := s.snapshot("order-1", 1, `{"customer":0}`); err != nil {
		t.Fatal(err)
	}
	if again, err := s.erase(ada); err != nil || !again.Repeated {
		t.Errorf("with a snapshot from after the erasure: %+v, %v", again, err)
	}
	if e, err := s.erase(firn.EraseRequest{Subject: "customer:9"}); err != nil || !slices.Contains(e.Unattributed, "order-4") {
		t.Errorf("a subject of which nothing is left: %+v, %v", e, err)
	}
}

func TestSnapshotsThatNoRuleAppliesTo(t *testing.T) {
	s := newShop(t)
	s.define(rules + "\ncategory: order")
	s.outlive("stock-1", 0, `{"customer":0}`)
	s.orders(1)
	s.apply(&command.Scavenge{ID: firn.NewID()})
	if e, err := s.erase(ada); err != nil || e.Unattributed != nil || len(s.withSnapshots()) != 1 {
		t.Errorf("%+v, %v", e, err)
	}
}
