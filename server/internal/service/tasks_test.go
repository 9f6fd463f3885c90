//go:build integration

package service

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/replication/raftlog"
)

// loneMachine is the engine of a cluster's only member, which needs no images.
type loneMachine struct{ *engine.Engine }

func (m loneMachine) Apply(entries []replication.Entry) ([][]command.Result, error) {
	own := make([]engine.Entry, len(entries))
	for i, e := range entries {
		own[i] = engine.Entry(e)
	}
	return m.Engine.Apply(own)
}

func (loneMachine) Image(context.Context) (*replication.Image, error) {
	return nil, errors.ErrUnsupported
}

func (loneMachine) Receive(string, uint64, uint64) (raftlog.Receiver, error) {
	return nil, errors.ErrUnsupported
}

// stepped is a leader whose tasks do nothing until the test calls their steps.
type stepped struct {
	*background
	t *testing.T
}

func newStepped(t *testing.T, o Options) stepped {
	s, fs := stepped{t: t}, vfs.NewMem()
	opened := func(c io.Closer, err error) {
		s.check(err)
		t.Cleanup(func() { s.check(c.Close()) })
	}
	fatal := func(err error) { t.Error(err) }
	log, err := raftlog.Open("raft", raftlog.Options{FS: fs, OnFatal: fatal, SegmentBytes: 1 << 20})
	opened(log, err)
	e, err := engine.Open("engine", engine.Options{FS: fs, OnFatal: fatal, CacheBytes: 16 << 20})
	opened(e, err)
	identity := func() peer.Identity { return peer.Identity{} }
	port, err := peer.Listen(peer.Options{Addr: "n1:1", Node: "n1", Identity: identity, Network: peertest.NewSim().Host("n1")})
	opened(port, err)
	raft, err := replication.Open(replication.Options{
		ID: "n1", Log: log, Port: port, Machine: loneMachine{e}, Bootstrap: []replication.Server{{ID: "n1", Peer: "n1:1"}},
		OnFatal: fatal, OnRestart: func(reason string) { t.Error(reason) },
	})
	opened(raft, err)
	testenv.Await(t, "the cluster is founded", func() bool { return e.ClusterVersion() == e.Knows() })

	o.Views.Off = true
	service, r := New(o), &Replica{Engine: e, Log: raft}
	r.checker, r.types = service.newChecker(r), service.newTypeChecker(r)
	service.replica.Store(r)
	s.background = service.newBackground(r)
	return s
}

func (s stepped) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s stepped) step(t task.Task) {
	s.t.Helper()
	_, err := t.Step(s.t.Context())
	s.check(err)
}

func (s stepped) append(w firn.Write) {
	s.t.Helper()
	_, err := s.service.Store("").Append(s.t.Context(), w)
	s.check(err)
}

func TestScavengeSteps(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now() // midnight
		s := newStepped(t, Options{Scavenge: Schedule{From: 2 * time.Hour, To: 5 * time.Hour}, Now: func() time.Time { return now }})
		s.append(firn.To("order-1", firn.Any, firn.Draft{Type: "Placed"}))
		_, err := s.service.Store("").Change(t.Context(), "order-1", firn.Any, firn.Delete{})
		s.check(err)
		for _, c := range []struct {
			when             string
			later            time.Duration
			term             uint64
			scavenged, swept bool
		}{
			{"outside its hours", time.Hour, 1, false, false},
			{"on a follower", time.Hour, 0, false, false},
			{"soon after a count", time.Minute, 2, false, false},
			{"an hour after a count", time.Hour, 2, true, false},
			{"on a follower, after a scavenge", 0, 0, true, true},
		} {
			now = now.Add(c.later)
			s.groups.setTerm(c.term)
			s.step(s.sweeper.task())
			through, done := s.replica.Engine.Scavenged()
			scavenged := through > 0
			if swept := scavenged && done; scavenged != c.scavenged || swept != c.swept {
				t.Fatalf("%s: scavenged %v, swept %v; want %v, %v", c.when, scavenged, swept, c.scavenged, c.swept)
			}
		}
	})
}

func TestScheduleStepFiresWhatIsDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStepped(t, Options{})
		expire := firn.To("order-1", firn.Any, firn.Draft{Type: "Expired"})
		s.append(firn.ScheduleIn("due", time.Second, expire))
		s.append(firn.ScheduleIn("later", time.Hour, expire))
		time.Sleep(2 * time.Second) // virtual: the first one is then due
		for steps, want := range []uint64{2, 1, 1} {
			status, err := s.replica.Engine.ScheduleStatus()
			if err != nil || status.Pending != want {
				t.Errorf("after %d steps, %d schedules are pending (%v), want %d", steps, status.Pending, err, want)
			}
			fire := s.store.FireSchedules()
			s.step(fire)
			fire.Close() // waits for its batches
		}
	})
}

func TestCatchingUpIsRecordedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, full := newStepped(t, Options{}), errors.New("the disk is full")
		calls, result := 0, full
		s.replica.Joining = &Joining{Finish: func() error {
			calls++
			return result
		}}
		catchUp := s.catchUpTask()
		catchUp.Close()
		if calls != 0 {
			t.Fatal("it was recorded before the replica had caught up")
		}
		if _, err := catchUp.Step(t.Context()); !errors.Is(err, full) {
			t.Errorf("the step returned %v, want %v", err, full)
		}
		result = nil
		catchUp.Close()
		catchUp.Close()
		if calls != 2 {
			t.Errorf("%d attempts to record it, want the failed one and another", calls)
		}
	})
}
