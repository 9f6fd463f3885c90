//go:build integration

package jq_test

import (
	"errors"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
)

// TestASlowMachineIsNotTheProgramsFault runs a sound program on a machine that takes
// too long for it, and one that loops on a machine that was stopped for a moment.
func TestASlowMachineIsNotTheProgramsFault(t *testing.T) {
	run := func(expression string, most time.Duration) error {
		before := jq.TimeMax
		jq.TimeMax = most
		defer func() { jq.TimeMax = before }()
		p, err := jq.Compile(expression)
		if err != nil {
			t.Fatal(err)
		}
		_, err = p.Run(t.Context(), nil)
		return err
	}
	if err := run("[range(100)] | length", -1); !errors.Is(err, firn.ErrUnavailable) || errors.Is(err, firn.ErrProgram) {
		t.Errorf("on a slow machine: %v", err)
	}
	if err := run("def f: f; f", time.Minute); !errors.Is(err, firn.ErrProgram) {
		t.Errorf("a loop: %v", err)
	}
	if jq.TimeMax < 30*time.Second {
		t.Errorf("a machine that stands still for a moment would meet the limit of %v", jq.TimeMax)
	}
}
