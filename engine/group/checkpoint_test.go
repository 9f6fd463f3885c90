//go:build integration

package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// The world's events have the type T, which these groups select only after widen.
var mailGroup = firn.Group{Name: "g", All: true, Types: []string{"Disputed"}}

func (w *world) widen() { w.group.Types = []string{"Disputed", "T"} }

func (w *world) appendDisputed(stream string) {
	w.t.Helper()
	if _, err := w.s.Append(w.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "Disputed"})); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) wantShown(passed, checkpoint firn.Position) {
	w.t.Helper()
	info, err := w.c.StoredInfo(w.t.Context())
	stored, _ := w.s.Engine().GroupProgress("g")
	if err != nil || info.Passed != passed || info.Checkpoint != checkpoint || stored.Through != max(passed, checkpoint) {
		w.t.Fatalf("shown %d and %d, stored %d, %v; want %d and %d", info.Passed, info.Checkpoint, stored.Through, err, passed, checkpoint)
	}
}

func TestNewFilterStartsAfterPassedEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		u := w.join(9)
		w.append("old", 500)
		synctest.Wait()
		w.widen()
		w.c.Update(w.group)
		w.append("new", 1)
		synctest.Wait()
		w.wantPositions(u, "[502]")
	})
}

func TestShownProgressOutlivesTheLeader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		w.append("old", 3)
		w.appendDisputed("a")
		w.append("b", 1)
		w.wantShown(4, 0)
		w.depose()
		w.widen()
		w.lead()
		w.wantPositions(w.join(9), "[5 6]")
	})
}

func TestCheckpointAfterAnOpenEvent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		w.appendDisputed("a")
		w.append("old", 1)
		w.appendDisputed("b")
		u := w.join(9)
		w.settle(u, firn.Ack, w.wantPositions(u, "[2 4]")[1])
		w.append("old", 1)
		w.wantShown(1, 5)
		w.widen()
		w.c.Update(w.group)
		w.append("new", 1)
		synctest.Wait()
		w.wantPositions(u, "[2 6]")
	})
}

func TestUnstoredProgressIsNotShown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		synctest.Wait()
		w.fault = func(*command.Settle) stepFault { return stepFault{full: true} }
		w.append("old", 3)
		for range 2 {
			w.wantShown(0, 0)
			synctest.Wait()
		}
	})
}

func TestShowingAnIdleGroupStoresNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		w.appendDisputed("a")
		for range 3 {
			w.wantShown(1, 0)
			w.append("b", 1)
		}
		if stored, _ := w.s.Engine().GroupProgress("g"); stored.Step != 1 {
			t.Errorf("%d steps, want 1", stored.Step)
		}
	})
}

func TestPausedGroupStaysWhereItWasRewound(t *testing.T) {
	t.Parallel()
	rewindWhilePaused(t, true)
	rewindWhilePaused(t, false)
}

// Unless the group was shown, its position is not stored before the rewind.
func rewindWhilePaused(t *testing.T, wasShown bool) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		w.append("old", 3)
		w.group.Paused = true
		w.c.Update(w.group)
		synctest.Wait()
		if wasShown {
			w.wantShown(4, 0)
		}
		if _, err := w.c.Rewind(t.Context(), 2, false); err != nil {
			t.Fatal(err)
		}
		w.wantShown(2, 0)
		w.depose()
		w.lead()
		w.wantShown(2, 0)
		w.widen()
		w.group.Paused, w.group.Unordered = false, true
		w.c.Update(w.group)
		synctest.Wait()
		w.wantPositions(w.join(9), "[3 4]")
	})
}

func TestPausedGroupStaysWhereItWasMovedForward(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		w.group.Paused = true
		w.c.Update(w.group)
		for _, to := range []firn.Position{2, 5} {
			w.append("old", 3)
			if _, err := w.c.Rewind(t.Context(), to, false); err != nil {
				t.Fatal(err)
			}
			w.wantShown(to, 0)
		}
		w.depose()
		w.lead()
		w.wantShown(5, 0)
		w.widen()
		w.group.Paused, w.group.Unordered = false, true
		w.c.Update(w.group)
		synctest.Wait()
		w.wantPositions(w.join(9), "[6 7]")
	})
}

func TestPausedGroupThatWasNotRewoundIsNotHeld(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		w.append("old", 500)
		w.depose()
		w.group.Paused = true
		w.lead()
		w.wantShown(501, 0)
	})
}

// The clock stands still, so only an event could wake the loop.
func TestReportsCoverWhatAGroupSleepsThrough(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, mailGroup)
		waited := make(chan error, 1)
		go func() {
			_, err := w.c.Wait(t.Context(), 501)
			waited <- err
		}()
		synctest.Wait()
		w.append("other", 500)
		synctest.Wait()
		if len(waited) == 0 || <-waited != nil {
			t.Error("Wait has not seen the group pass its position")
		}
		w.append("other", 1)
		if _, lag, known := w.c.Lag(); lag != 0 || !known {
			t.Errorf("the lag is %d, known: %v; want 0", lag, known)
		}
		w.append("other", 1)
		if idle, err := w.c.Idle(t.Context(), 503, time.Now()); err != nil || !idle.IsIdle {
			t.Errorf("it is not idle: %+v, %v", idle, err)
		}
		w.appendDisputed("a")
		synctest.Wait()
		w.append("other", 1)
		if info, err := w.c.Info(t.Context()); err != nil || info.Passed != 503 || info.Lag != 1 {
			t.Errorf("it has passed %d with a lag of %d, %v; want 503 and 1", info.Passed, info.Lag, err)
		}
	})
}
