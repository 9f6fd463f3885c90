package testenv

import (
	"log/slog"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// A repair or a fallback leaves the right data, and so hides the fault that made it necessary. A node
// therefore logs each with the attribute "repair", and a test fails on those that it has not allowed.

// Repair is a value of that attribute.
type Repair string

// What a node repairs.
const (
	RepairViews       Repair = "views"        // all are built again
	RepairView        Repair = "view"         // one is built again
	RepairViewSort    Repair = "view-sort"    // one is built without sorting
	RepairUniqueIndex Repair = "unique-index" // it is built again
	RepairHashIndex   Repair = "hash-index"   // a file is built again
	RepairSnapshot    Repair = "snapshot"     // an old one is kept in place of a new one
	RepairStore       Repair = "store"        // layers, or all of it, are copied from another node
	RepairRaftLog     Repair = "raft-log"     // its files are replaced
	RepairIdentity    Repair = "identity"     // one of its copies is written again
	RepairBucket      Repair = "bucket"       // objects are uploaded again, or a new base backup
)

var (
	repairAttribute = regexp.MustCompile(`(?: repair=|"repair":")([a-z-]+)`)
	allowedRepairs  sync.Map // the keys are of type allowance
)

type allowance struct {
	test string
	kind Repair
}

// AllowRepairs declares the repairs that a test provokes. It holds for the nodes that the test and its
// subtests start.
func AllowRepairs(t testing.TB, kinds ...Repair) {
	for _, kind := range kinds {
		allowedRepairs.Store(allowance{t.Name(), kind}, nil)
	}
}

func isAllowed(test string, kind Repair) bool {
	for {
		if _, found := allowedRepairs.Load(allowance{test, kind}); found {
			return true
		}
		last := strings.LastIndex(test, "/")
		if last < 0 {
			return false
		}
		test = test[:last]
	}
}

// CheckRepairs fails the test if a node's log, as text or JSON, has a repair that it has not allowed.
func CheckRepairs(t testing.TB, log string) {
	t.Helper()
	for line := range strings.Lines(log) {
		if found := repairAttribute.FindStringSubmatch(line); found != nil && !isAllowed(t.Name(), Repair(found[1])) {
			t.Errorf("a repair may hide a fault; if the test provokes it, call testenv.AllowRepairs:\n%s", line)
		}
	}
}

// NodeLogger returns the logger for a test's nodes. [CheckRepairs] reads its warnings and errors when
// the test ends.
func NodeLogger(t testing.TB) *slog.Logger {
	log := new(repairLog)
	t.Cleanup(func() {
		log.mu.Lock()
		defer log.mu.Unlock()
		CheckRepairs(t, log.text.String())
	})
	return slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// repairLog keeps only the lines of repairs. Each write is one line.
type repairLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *repairLog) Write(line []byte) (int, error) {
	if !repairAttribute.Match(line) {
		return len(line), nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}
