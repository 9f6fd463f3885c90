//go:build integration

package sim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// deadlines is a simulated cluster in which each schedule appends to the stream with the
// name of its key. The bubble's clock is the true one.
type deadlines struct {
	*cluster
	t *testing.T
}

func withDeadlines(t *testing.T, o Options, run func(deadlines)) {
	t.Parallel()
	seed := testenv.Seed(t)
	o.Archive = os.Getenv("FIRN_SIM_ARCHIVE") != ""
	InBubble(t, func(t *testing.T) {
		d := deadlines{newCluster(seed, o), t}
		defer d.stop()
		d.must(d.start())
		run(d)
		for _, err := range d.faults {
			t.Error(err)
		}
	})
}

func (d deadlines) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// ask makes a call at one node after the other until one has answered.
func (d deadlines) ask(call func(context.Context, server.Store) error) {
	d.t.Helper()
	var err error
	for giveUp := time.Now().Add(d.o.For + recovery); time.Now().Before(giveUp); time.Sleep(50 * time.Millisecond) {
		for _, s := range d.nodes() {
			ctx, cancel := context.WithTimeout(d.over, time.Second)
			err = s.call(ctx, call)
			if cancel(); err == nil {
				return
			}
		}
	}
	d.t.Errorf("no node answers: %v", err)
}

func (d deadlines) send(op firn.Write) (result firn.ScheduleResult) {
	if op.Schedule.ID.IsZero() {
		op.Schedule.ID = firn.NewID()
	}
	d.ask(func(ctx context.Context, db server.Store) error {
		done, err := db.Append(ctx, op)
		if err == nil {
			result = done.Schedules[0]
		}
		return err
	})
	return result
}

func setting(key string, in time.Duration) firn.Write {
	return firn.ScheduleAt(key, time.Now().Add(in), firn.To(key, firn.Any, firn.Draft{Type: "Due"}))
}

// fired returns all events by their cause.
func (d deadlines) fired() (events map[string][]firn.Event) {
	d.ask(func(ctx context.Context, db server.Store) error {
		events = map[string][]firn.Event{}
		for e, err := range db.Read(ctx, firn.Query{All: true}) {
			if err != nil {
				return err
			}
			events[e.CausationID] = append(events[e.CausationID], e)
		}
		return nil
	})
	return events
}

func (d deadlines) wantFired(s firn.ScheduleResult, times int, at time.Time) {
	d.t.Helper()
	time.Sleep(time.Until(at))
	if n := len(d.fired()[s.ID.String()]); n != times {
		d.t.Errorf("%v after its time, %q has fired %d times, want %d", time.Since(s.Due), s.Key, n, times)
	}
}

// wantPunctual checks both sides of the due time.
func (d deadlines) wantPunctual(s firn.ScheduleResult) {
	d.t.Helper()
	d.wantFired(s, 0, s.Due.Add(-100*time.Millisecond))
	d.wantFired(s, 1, s.Due.Add(100*time.Millisecond))
}

// wantPrompt checks that a schedule fires as soon as appends are accepted again.
func (d deadlines) wantPrompt(s firn.ScheduleResult) {
	d.t.Helper()
	d.send(firn.CancelSchedule("none"))
	d.wantFired(s, 1, time.Now().Add(300*time.Millisecond))
}

func TestSchedulesAndClocks(t *testing.T) {
	withDeadlines(t, Options{Nodes: 3}, func(d deadlines) {
		for _, jump := range []time.Duration{4 * time.Second, 365 * 24 * time.Hour, -time.Hour} {
			s, leader := d.send(setting(fmt.Sprint("the leader's clock jumps by ", jump), 8*time.Second)), d.leader(d.over)
			leader.ahead.Store(int64(jump))
			d.wantPunctual(s)
			leader.ahead.Store(0)
		}

		leader := d.leader(d.over)
		leader.ahead.Store(int64(4 * time.Second))
		s := d.send(setting("the log's time is ahead", 2*time.Second))
		leader.ahead.Store(0)
		d.wantPunctual(s)

		// A node that starts with a wrong clock has seen no jump, and of two neither is outvoted.
		random, seats := rand.New(rand.NewPCG(d.seed, 1)), d.nodes()
		seats[0].crash(100, random)
		seats[1].crash(100, random)
		seats[0].ahead.Store(int64(3 * time.Second))
		d.must(seats[0].start())
		for d.leader(d.over) != seats[0] {
			_ = d.operator.Transfer(d.over, seats[0].id)
			time.Sleep(100 * time.Millisecond)
		}
		d.wantPunctual(d.send(setting("one of two clocks is ahead", 5*time.Second)))
	})
}

func TestSchedulesAndOutages(t *testing.T) {
	backups, restored := t.TempDir(), filepath.Join(t.TempDir(), "data")
	withDeadlines(t, Options{Nodes: 3}, func(d deadlines) {
		random := rand.New(rand.NewPCG(d.seed, 1))
		s := d.send(setting("due during an election", 200*time.Millisecond))
		d.leader(d.over).crash(50, random)
		d.wantPrompt(s)

		s = d.send(setting("due while all are down", time.Minute))
		until := time.Now().Add(time.Hour / 2)
		series := d.send(eachSecond(firn.CatchUpOnce, until))
		for _, seat := range d.nodes() {
			seat.crash(0, random)
		}
		time.Sleep(time.Hour)
		for _, seat := range d.nodes() {
			d.must(seat.start())
		}
		d.wantPrompt(s)
		d.wantFired(series, 1, time.Now())
		d.wantEachSecondOnce(series, until, d.fired()[series.ID.String()])

		d.send(setting("not due", 24*time.Hour))
		s = d.send(setting("due after the backup", time.Minute))
		d.backUp(backups)
		for _, seat := range d.nodes() {
			d.drop(seat)
		}
		time.Sleep(time.Hour)
		done, err := restore.Run(d.over, restore.Source{Dir: backups}, restore.Options{To: restored})
		d.must(err)
		if p := done.Store.Paused; p == nil || p.Pending != 2 || p.Due != 1 || p.FirstDue[0].Key != s.Key {
			d.t.Errorf("the restore reports %+v", done)
		}
		seat := d.add("restored")
		seat.first, d.bootstrap = true, []server.Member{{ID: seat.id, Peer: seat.id + ":7410"}}
		_, err = vfs.Clone(vfs.Default, seat.disk, restored, dataDir)
		d.must(err)
		d.must(seat.start())
		d.wantFired(s, 0, time.Now().Add(5*time.Second))
		d.must(seat.now.Load().node.Scheduler().ResumeSchedules(d.over))
		d.wantPrompt(s)
		if n := len(d.fired()); n != 4 {
			d.t.Errorf("%d schedules have fired, want 4", n)
		}

		seat.ahead.Store(int64(-24 * time.Hour))
		if _, err := seat.now.Load().node.Store().Append(d.over, firn.RescheduleIn("not due", time.Hour)); !errors.Is(err, firn.ErrUnavailable) {
			d.t.Errorf("a duration on a single node whose clock has jumped back gives %v", err)
		}
	})
}

// backUp takes a backup, and returns the function that copies it to a directory.
func (d deadlines) backUp(dir string) {
	place, err := backup.Create(vfs.Default, dir)
	d.must(err)
	taking, err := place.Take()
	d.must(err)
	defer taking.Close()
	d.must(d.operator.Backup(d.over, "", client.BackupOptions{}, func(from client.Node, _ uint64, image io.Reader) (err error) {
		_, err = taking.Receive(d.over, image, backup.Source{Node: from.ID, Release: from.Release, Taken: time.Now()}, func(int64) {})
		return err
	}))
}

// TestSchedulesUnderFaults lets cancellations race with firing under every kind of fault,
// for FIRN_SIM_FOR. What each client was told must be what the log has.
func TestSchedulesUnderFaults(t *testing.T) {
	withDeadlines(t, Options{For: testenv.Duration(t, "FIRN_SIM_FOR", 10*time.Second)}, func(d deadlines) {
		var clients sync.WaitGroup
		told, end := make([][]firn.ScheduleResult, 4), time.Now().Add(d.o.For)
		series := []firn.ScheduleResult{d.send(eachSecond(firn.CatchUpOnce, end)), d.send(eachSecond(firn.CatchUpAll, end))}
		for i := range told {
			clients.Go(func() { told[i] = d.race(i, end) })
		}
		d.hurt(end)
		d.mend()
		clients.Wait()
		d.must(d.await())
		d.send(firn.CancelSchedule("none"))
		time.Sleep(10 * time.Second)
		fired, states := d.fired(), map[firn.ScheduleState]int{}
		for _, s := range slices.Concat(told...) {
			events := fired[s.ID.String()]
			right := len(events) == 0
			if states[s.State]++; s.State != firn.ScheduleCancelled {
				right = len(events) == 1 && !events[0].Time.Before(s.Due) && (s.State == firn.SchedulePending || events[0].Position == s.Position)
			}
			if !right {
				d.t.Errorf("deadline: a client was told %+v, and the log has %+v", s, events)
			}
		}
		for _, s := range series {
			d.wantEachSecondOnce(s, end, fired[s.ID.String()])
		}
		d.t.Logf("answers: %v, faults: %v", states, d.report.Struck)
	})
}

func eachSecond(catchUp firn.CatchUp, until time.Time) firn.Write {
	w := setting(catchUp.String(), time.Second)
	w.Schedule.Recurrence = firn.Recurrence{Every: time.Second, CatchUp: catchUp, Until: until}
	return w
}

// wantEachSecondOnce checks that the firings of eachSecond have neither a gap nor an overlap.
func (d deadlines) wantEachSecondOnce(s firn.ScheduleResult, until time.Time, events []firn.Event) {
	d.t.Helper()
	next := s.Due
	for _, e := range events {
		o, _ := firn.OccurrenceOf(e)
		follows := o.FirstDue.Equal(next) && o.Due.Sub(next) == time.Duration(o.Missed)*time.Second
		merged := o.Missed > 0 && s.Key == firn.CatchUpAll.String()
		if !follows || merged || e.Time.Before(o.Due) {
			d.t.Errorf("deadline: %q was due at %v, and fired at %v for %+v", s.Key, next, e.Time, o)
		}
		next = o.Due.Add(time.Second)
	}
	if left := next.Sub(until); left <= 0 || left > time.Second {
		d.t.Errorf("deadline: %q ends at %v, and has fired up to before %v", s.Key, until, next)
	}
}

// race sets schedules, and cancels each at about its time. Then it uses the key again,
// which must fire although the first two calls are repeated.
func (d deadlines) race(client int, end time.Time) (told []firn.ScheduleResult) {
	random := rand.New(rand.NewPCG(d.seed, uint64(100+client)))
	for time.Now().Before(end) {
		key := fmt.Sprint(client, "-", len(told))
		set, cancel := setting(key, 400*time.Millisecond), firn.CancelSchedule(key)
		time.Sleep(time.Until(d.send(set).Due) + time.Duration(random.IntN(8000)-4000)*time.Microsecond)
		told = append(told, d.send(cancel), d.send(setting(key, time.Second)))
		d.send(set)
		d.send(cancel)
	}
	return told
}
