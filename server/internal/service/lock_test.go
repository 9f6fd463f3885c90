//go:build integration

package service

import (
	"context"
	"errors"
	"testing"
)

func TestCallerGivesUpWhileMembersChange(t *testing.T) {
	s := New(Options{})
	if err := s.changingMembers.lock(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := (Guard{s: s}).AddNode(ctx, "n2", "n2:7410"); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
