//go:build integration

package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
)

// Nodes of different releases compare their chains, so this value never changes.
func TestChainIsThatOfTheFirstRelease(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1100}, Now: func() time.Time { return time.Unix(1, 0) }})
	for i := range 300 {
		w := command.Write{Stream: fmt.Append(nil, "s-", i%37), Expect: firn.Any}
		for j := range 1 + i%9 {
			w.Records = append(w.Records, record.AppendDraft(nil, &firn.Draft{ID: firn.ID{1, byte(i), byte(j)}, Type: "T", CorrelationID: "c", Data: make([]byte, i)}))
		}
		s.Apply(&command.Append{Writes: []command.Write{w}},
			&command.Change{ID: firn.ID{2, byte(i)}, Stream: w.Stream, Expect: firn.Any, Life: firn.Limits{MaxCount: 5}})
	}
	const want uint64 = 0xc1ab109c17f31022
	if _, chain := s.Engine().Chain(); chain != want {
		t.Errorf("the chain is %#x, want %#x", chain, want)
	}
}

// The chain covers the order of writes, so this value never changes either.
func TestChainOfGroupsAndSnapshots(t *testing.T) {
	t.Parallel()
	s := enginetest.Open(t, enginetest.Options{Now: func() time.Time { return time.Unix(1, 0) }})
	stream, group := []byte("s-1"), []byte("mail")
	events := command.Write{Stream: stream, Expect: firn.Any}
	for i := range 20 {
		events.Records = append(events.Records, record.AppendDraft(nil, &firn.Draft{ID: firn.ID{1, byte(i)}, Type: "T"}))
	}
	due := command.Aside{State: command.AsideDue, Position: 3, Stream: stream, Holds: true, Due: 7, Reason: []byte("why")}
	parked := command.Aside{State: command.AsideParked, Position: 3, Stream: stream, Holds: true}
	snapshot := func(version byte, revision firn.Revision) command.Item {
		return &command.Snapshot{Stream: stream, Fold: []byte("sum"), Version: firn.FoldVersion{version}, Revision: revision, State: []byte("1")}
	}
	results := s.Apply(
		&command.Append{Writes: []command.Write{events}},
		&command.Define{ID: firn.ID{2}, Class: command.ClassGroup, Name: group, Body: []byte("{}")},
		&command.Settle{Group: group, Created: 21, Step: 1, Through: 9, Added: []command.Aside{due}},
		&command.Settle{Group: group, Created: 21, Step: 2, Through: 9, Removed: []command.Aside{due}, Added: []command.Aside{parked}},
		&command.Settle{Group: group, Created: 21, Step: 3, Through: 1, Rewind: true},
		&command.Define{ID: firn.ID{3}, Class: command.ClassGroup, Name: group},
		snapshot(1, 2), snapshot(2, 2), snapshot(3, 2), snapshot(3, 12), snapshot(3, 15),
		&command.RemoveSnapshots{Stream: stream, Version: firn.FoldVersion{3}, From: 13},
		&command.Change{ID: firn.ID{4}, Stream: stream, Life: firn.Truncate{Before: 9}},
		&command.Change{ID: firn.ID{5}, Stream: stream, Life: firn.Delete{}},
	)
	for i, r := range results {
		if r.Err != nil {
			t.Errorf("item %d: %v", i, r.Err)
		}
	}
	const want uint64 = 0xb7e9a2809d44bcbf
	if _, chain := s.Engine().Chain(); chain != want {
		t.Errorf("the chain is %#x, want %#x", chain, want)
	}
}
