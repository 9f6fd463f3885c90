package views

import (
	"slices"
	"testing"
	"time"
)

// LowerLimits sets the limits of the nodes that a test starts. The test must not be parallel.
func LowerLimits(t *testing.T, timeMax time.Duration, tempBytes int64) {
	timeBefore, tempBefore := queryTimeMax, tempBytesMax
	t.Cleanup(func() { queryTimeMax, tempBytesMax = timeBefore, tempBefore })
	queryTimeMax, tempBytesMax = timeMax, tempBytes
}

// Functions returns the functions that a statement may use.
func Functions() []string { return slices.Concat(functions, clockFunctions) }

const QueriesMax = queriesMax

// KeepChanges shortens the log of the feed. The test must not be parallel.
func KeepChanges(t *testing.T, n int64) {
	before := changesKept
	t.Cleanup(func() { changesKept = before })
	changesKept = n
}
