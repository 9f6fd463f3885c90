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
	RepairBucket      Repair = "bucket"       // a base backup replaces corrupt files, or a corrupt log
)

var (
	repairAttribute = regexp.MustCompile(`(?: repair=|"repair":")([a-z-]+)`)
	allowedRepairs  sync.Map // the keys are of type allowance
)

type allowance struct {
	test string
	kind Repair
}

// AllowRepairs declares the repairs that a test is about to provoke. It holds for the nodes that the test
// and its subtests start.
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

// isUnwanted reports whether a line of a log, as text or JSON, has a repair that a test has not allowed.
func isUnwanted(test, line string) bool {
	found := repairAttribute.FindStringSubmatch(line)
	return found != nil && !isAllowed(test, Repair(found[1]))
}

const unwantedRepair = "a repair may hide a fault; if the test provokes it, call testenv.AllowRepairs first:\n%s"

// CheckRepairs fails the test if the log of a node's process has a repair that it has not allowed.
func CheckRepairs(t testing.TB, log string) {
	t.Helper()
	for line := range strings.Lines(log) {
		if isUnwanted(t.Name(), line) {
			t.Errorf(unwantedRepair, line)
		}
	}
}

// NodeLogger returns the logger for a test's nodes. It fails the test for each repair that was not
// allowed when it happened. Call it before the nodes' cleanup is registered.
func NodeLogger(t testing.TB) *slog.Logger {
	log := &repairLog{test: t.Name()}
	t.Cleanup(func() {
		log.mu.Lock()
		defer log.mu.Unlock()
		for _, line := range log.unwanted {
			t.Errorf(unwantedRepair, line)
		}
	})
	return slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// repairLog reports nothing by itself, because a node may log after its test has ended.
type repairLog struct {
	test string

	mu       sync.Mutex
	unwanted []string
}

// Write takes one line.
func (l *repairLog) Write(line []byte) (int, error) {
	if isUnwanted(l.test, string(line)) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.unwanted = append(l.unwanted, string(line))
	}
	return len(line), nil
}
