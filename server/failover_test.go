//go:build integration && unix

package server_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// failoverMax is when a failover counts as not having happened. How long it should take
// depends on the machine, so only .ci/long, which runs this test alone, holds the bounds.
const failoverMax = 2 * time.Minute

// TestFailover measures how long a client waits when its leader is killed,
// paused, or hangs: from the fault until the first append that was begun after it
// is acknowledged, by a client with the default options that has used the leader
// up to then. The nodes are processes. FIRN_FAILOVER says how often each happens.
// With FIRN_FAILOVER_BOUND=1 it fails if a median or the slowest is over its bound.
func TestFailover(t *testing.T) {
	t.Parallel()
	samples := testenv.Count(t, "FIRN_FAILOVER", 1)
	bounded := os.Getenv("FIRN_FAILOVER_BOUND") == "1"
	for _, f := range []failover{
		{"the leader is killed", 1500 * time.Millisecond, 3 * time.Second, func(p *servertest.Processes, i int) { p.Kill(i) }, nil},
		{"the leader is paused", 1500 * time.Millisecond, 3 * time.Second, signalled(syscall.SIGSTOP), signalled(syscall.SIGCONT)},
		{"the leader's disk hangs", 6 * time.Second, 8 * time.Second, hung(hangDisk), nil},
		{"the leader's apply hangs", 6 * time.Second, 8 * time.Second, hung(hangApply), nil},
	} {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			took := f.measure(t, samples)
			slices.Sort(took)
			at := func(part float64) time.Duration {
				return took[int(math.Ceil(part*float64(len(took))))-1].Round(time.Millisecond)
			}
			t.Logf("failover: %s: n %d, p50 %v, p99 %v, max %v", f.name, len(took), at(0.5), at(0.99), at(1))
			if overBound := at(0.5) > f.median || at(1) > f.slowest; bounded && overBound {
				t.Errorf("failover: %s: want a median of at most %v, and at most %v for the slowest", f.name, f.median, f.slowest)
			}
		})
	}
}

// failover is one way for a leader to fail.
type failover struct {
	name            string
	median, slowest time.Duration
	strike          func(p *servertest.Processes, leader int)
	mend            func(p *servertest.Processes, leader int) // nil: its process ends, and is started again
}

func signalled(s syscall.Signal) func(*servertest.Processes, int) {
	return func(p *servertest.Processes, i int) { p.Signal(i, s) }
}

// hung returns once it hangs: until then the node may answer appends that were
// begun after the signal.
func hung(s syscall.Signal) func(*servertest.Processes, int) {
	return func(p *servertest.Processes, i int) {
		before := len(p.Log(i))
		p.Signal(i, s)
		p.AwaitLog(i, hangStruck, func(log string) bool { return strings.Contains(log[before:], hangStruck) })
	}
}

// measure lets the leader fail so many times, and returns how long each took.
func (f *failover) measure(t *testing.T, samples int) (took []time.Duration) {
	r := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	p := servertest.SpawnWith(t, 3, func(*server.Config) {})
	watch := p.Dial() // asks who leads, so that the measured client's connections stay its own
	a := startAppender(t, p.Dial())
	for n := range samples {
		leader := awaitWhole(t, p, watch)
		a.after(t, time.Now()) // it knows the leader
		time.Sleep(time.Duration(r.IntN(300)) * time.Millisecond)
		began := time.Now()
		f.strike(p, leader)
		took = append(took, a.after(t, time.Now()).Sub(began))
		if n == samples-1 {
			a.stop()
		}
		if f.mend != nil {
			f.mend(p, leader)
			continue
		}
		if n > 0 || !testenv.Long() { // it ends by itself, but only after ten seconds
			p.Kill(leader)
		}
		select {
		case <-p.Exited(leader):
		case <-time.After(time.Minute):
			t.Fatalf("node %d is still there a minute after %s", leader, f.name)
		}
		p.Run(leader)
	}
	awaitWhole(t, p, watch)
	if err := a.ledger.Check(servertest.Agree(t, watch, p.Nodes()...)); err != nil {
		t.Error(err)
	}
	return took
}

// awaitWhole waits until every node is up and has everything, and returns which
// one leads.
func awaitWhole(t *testing.T, p *servertest.Processes, db *client.Client) (leader int) {
	t.Helper()
	for start := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		leads, whole := p.Leader(t.Context(), db), true
		status, err := db.Status(t.Context(), p.Address(leads))
		for _, n := range status.Nodes {
			whole = whole && n.Up && n.Lag < 10
		}
		if whole && err == nil && status.Leader == fmt.Sprintf("n%d", leads+1) {
			return leads
		}
		if time.Since(start) > 2*time.Minute {
			t.Fatalf("the cluster is not whole after %v: %+v, %v", time.Since(start), status, err)
		}
	}
}

// appender is a client that appends all the time, one event after the other
// on each of its streams.
type appender struct {
	ledger  check.Ledger
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu   sync.Mutex
	acks []ack // since they were last looked at
}

// ack is one acknowledged append.
type ack struct{ begun, came time.Time }

func startAppender(t *testing.T, db *client.Client) *appender {
	ctx, cancel := context.WithCancel(context.Background())
	a := &appender{cancel: cancel}
	t.Cleanup(cancel)
	for i := range 4 {
		a.running.Go(func() { a.run(ctx, t, db, fmt.Sprintf("failover-%d", i)) })
	}
	return a
}

func (a *appender) run(ctx context.Context, t *testing.T, db *client.Client, stream string) {
	expect := firn.None
	for ctx.Err() == nil {
		write := firn.To(stream, expect, firn.Draft{ID: firn.NewID(), Type: "Appended", Data: []byte(`{}`)})
		begun := time.Now()
		told, err := db.Append(context.WithoutCancel(ctx), write)
		for check.OutcomeOf(err) == check.Unknown || errors.Is(err, firn.ErrUnavailable) {
			if time.Since(begun) > failoverMax {
				break
			}
			told, err = db.Append(context.WithoutCancel(ctx), write)
		}
		if a.ledger.Add([]firn.Write{write}, told, err); err != nil {
			t.Errorf("an append to %s ended with: %v", stream, err)
			return
		}
		expect = firn.At(told.Writes[0].LastRevision)
		a.mu.Lock()
		a.acks = append(a.acks, ack{begun, time.Now()})
		a.mu.Unlock()
		time.Sleep(10 * time.Millisecond)
	}
}

// after returns when the first append was acknowledged that was begun after the
// moment.
func (a *appender) after(t *testing.T, moment time.Time) time.Time {
	t.Helper()
	for {
		a.mu.Lock()
		for _, k := range a.acks {
			if k.begun.After(moment) {
				a.acks = a.acks[:0]
				a.mu.Unlock()
				return k.came
			}
		}
		a.acks = a.acks[:0]
		a.mu.Unlock()
		if time.Since(moment) > failoverMax {
			t.Fatalf("no append was acknowledged within %v", failoverMax)
		}
		time.Sleep(time.Millisecond)
	}
}

// stop ends the appender, once its last appends have ended.
func (a *appender) stop() {
	a.cancel()
	a.running.Wait()
}
