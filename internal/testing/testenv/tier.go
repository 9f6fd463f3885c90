package testenv

import (
	"runtime/debug"
	"testing"
)

// quickShare says how much of a costly test the quick tier runs: one part in so many.
const quickShare = 4

func isQuick() bool { return !integration && !Long() }

// RelaxGC trades memory for time in the quick tier. It is for the TestMain of a package whose tests
// open and drop many stores.
func RelaxGC() {
	if isQuick() {
		debug.SetGCPercent(400)
		debug.SetMemoryLimit(1 << 30)
	}
}

// Scale returns a number of rounds: all in the integration tier, and a share in the quick tier.
func Scale(rounds int) int {
	if isQuick() {
		return max(1, rounds/quickShare)
	}
	return rounds
}

// Cases returns the cases of a table to run: all in the integration tier, and in the quick tier a share
// that [Seed] chooses. It returns at least one.
func Cases[Case any](t testing.TB, all []Case) []Case {
	t.Helper()
	if !isQuick() {
		return all
	}
	var some []Case
	for i := int(Seed(t) % uint64(min(quickShare, len(all)))); i < len(all); i += quickShare {
		some = append(some, all[i])
	}
	return some
}
