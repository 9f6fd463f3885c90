//go:build integration

package replication

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

// workingMachine is in the middle of an Apply. Each of its numbers changes at every call, or never.
type workingMachine struct {
	Machine
	steps, disk bool
	count       uint64
}

func (m *workingMachine) next(changes bool) uint64 {
	if m.count++; changes {
		return m.count
	}
	return 0
}

func (m *workingMachine) Progress() uint64     { return m.next(m.steps) }
func (m *workingMachine) DiskProgress() uint64 { return m.next(m.disk) }

func applyingNode(m *workingMachine) *Node {
	n := &Node{o: Options{Machine: m}, fsm: new(fsm)}
	n.fsm.apply.start()
	return n
}

func TestApplyIsStoppedOnlyIfItHangs(t *testing.T) {
	const looks = 16
	for name, c := range map[string]struct {
		machine workingMachine
		after   int // checks; 0: never
		kind    error
	}{
		"it works":                       {machine: workingMachine{steps: true, disk: true}},
		"it works beside a hanging disk": {machine: workingMachine{steps: true}},
		"its disk hangs":                 {workingMachine{}, looks, firn.ErrUnavailable},
		"it shows no steps":              {workingMachine{disk: true}, deadlockStalls * looks, firn.ErrInternal},
	} {
		w, after := applyingNode(&c.machine).newApplyWatch(), 0
		var err error
		for i := 0; i < 2*deadlockStalls*looks && err == nil; i++ {
			if _, err = w.check(looks, time.Second); err != nil {
				after = i
			}
		}
		if after != c.after || !errors.Is(err, c.kind) {
			t.Errorf("%s: stopped after %d checks with %v, want %d and %v", name, after, err, c.after, c.kind)
		}
	}
}

func TestStopWaitsForApplyThatWorks(t *testing.T) {
	for _, works := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			done := make(chan error, 1)
			ends := time.AfterFunc(time.Hour, func() { done <- nil })
			defer ends.Stop()
			if err := applyingNode(&workingMachine{steps: works}).awaitStopped(done); (err == nil) != works {
				t.Errorf("apply works: %t; stopping ends with %v", works, err)
			}
		})
	}
}
