//go:build integration

package views

import (
	"runtime"
	"testing"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/writer"
)

var nodeCores = cores.Process

// Most tests run at once, because they wait for timers and the disk. So that they do not fail each
// other, their queries get all cores, and a time limit that only a hang reaches.
func TestMain(m *testing.M) {
	testenv.Parallel(8)
	cores.Process, queryTimeMax = cores.NewScheduler(runtime.GOMAXPROCS(0)), 10*time.Minute
	m.Run()
}

// LowerLimits sets the limits of the nodes that a test starts, and gives them the cores of a real
// node. The test must not be parallel.
func LowerLimits(t *testing.T, timeMax time.Duration, tempBytes int64) {
	timeBefore, tempBefore, coresBefore := queryTimeMax, tempBytesMax, cores.Process
	t.Cleanup(func() { queryTimeMax, tempBytesMax, cores.Process = timeBefore, tempBefore, coresBefore })
	queryTimeMax, tempBytesMax, cores.Process = timeMax, tempBytes, nodeCores
}

// KeepChanges shortens the log of the feed. The test must not be parallel.
func KeepChanges(t *testing.T, n int64) {
	before := changesKept
	t.Cleanup(func() { changesKept = before })
	changesKept = n
}

// ChangeWords makes nodes act like a release that splits words in another way. The test must not be parallel.
func ChangeWords(t *testing.T) {
	before := definition.WordsVersion
	t.Cleanup(func() { definition.WordsVersion = before })
	definition.WordsVersion += ", changed"
}

// SetSorting changes when builds sort their events. The test must not be parallel.
func SetSorting(t *testing.T, s writer.Sorting) {
	before := sorting
	t.Cleanup(func() { sorting = before })
	sorting = s
}
