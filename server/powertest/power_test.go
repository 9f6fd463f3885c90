//go:build integration

package powertest_test

import (
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/powertest"
)

// TestPowerLoss cuts the power of whole nodes at every sort of moment.
func TestPowerLoss(t *testing.T) {
	seed, n := testenv.Seed(t), testenv.Count(t, "FIRN_POWER", 50)
	report, broken := powertest.Run(t.Context(), seed, n)
	t.Logf("seed %d: %v", seed, report)
	for _, v := range broken {
		t.Errorf("%v\nto repeat: FIRN_SEED=%d FIRN_POWER=%d go test -tags integration -count=1 -run '^TestPowerLoss$' ./server/powertest", v, v.Seed, max(n, 250))
	}
	if report.Losing == 0 && len(broken) == 0 {
		t.Error("no power was lost with unsynced bytes outstanding")
	}
}

// TestEveryOperation cuts the power before every operation of a small workload.
func TestEveryOperation(t *testing.T) {
	t.Parallel()
	seed, steps, stride := testenv.Seed(t), testenv.Count(t, "FIRN_POWER_STEPS", 0), 1
	if steps == 0 { // a sample; .ci/long takes all
		steps, stride = 2, 7
	}
	points, broken := powertest.Every(t.Context(), seed, steps, stride)
	t.Logf("seed %d: %v", seed, points)
	for _, v := range broken {
		t.Errorf("%v\nto repeat: FIRN_SEED=%d FIRN_POWER_STEPS=%d go test -tags integration -count=1 -run '^TestEveryOperation$' ./server/powertest", v, v.Seed, steps)
	}
}

// TestFaults lets every operation on the disk fail once.
func TestFaults(t *testing.T) {
	t.Parallel()
	seed, parts, stride := testenv.Seed(t), testenv.Count(t, "FIRN_PARTS", 0), 1
	if parts == 0 { // not every one of them
		parts, stride = 1, 97
	}
	report, broken := powertest.Faults(t.Context(), seed, parts, stride)
	t.Logf("seed %d: %v", seed, report)
	for _, v := range broken {
		t.Errorf("%v\nto repeat: FIRN_SEED=%d FIRN_PARTS=1 go test -tags integration -count=1 -run '^TestFaults$' ./server/powertest", v, v.Seed)
	}
}
