//go:build integration

package sim_test

import (
	"testing"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest/sim"
)

// TestArchiveUnderFaults is a run of TestSim, for FIRN_SIM_FOR, in which layers move to a faulty bucket.
func TestArchiveUnderFaults(t *testing.T) {
	t.Parallel()
	report, err := sim.Run(t, testenv.Seed(t), sim.Options{
		Archive: true, Nodes: 3, Groups: 2, Think: 40 * time.Millisecond, For: testenv.Duration(t, "FIRN_SIM_FOR", 15*time.Second),
	})
	t.Log(&report)
	if err != nil {
		t.Fatal(err)
	}
}
