//go:build integration && unix

package servertest_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func reminder(category string, n int64) firn.Write {
	return firn.To(fmt.Sprint(category, "-", n), firn.Any, firn.Draft{Type: "Reminded", Data: make([]byte, 100)})
}

// setMany sets a multiple of 1,000 schedules that are due within one second.
func setMany(t testing.TB, db firn.Store, category string, count int64, due time.Time) {
	var writes []firn.Write
	for n := range count {
		w := reminder(category, n)
		if writes = append(writes, firn.ScheduleAt(w.Stream, due.Add(time.Second*time.Duration(n)/time.Duration(count)), w)); len(writes) == 1000 {
			if _, err := db.Append(t.Context(), writes...); err != nil {
				t.Fatal(err)
			}
			writes = nil
		}
	}
}

// TestManySchedulesDue fires schedules of one second beside other appends: each once, in
// order. With FIRN_LONG there are 100,000 on three nodes.
func TestManySchedulesDue(t *testing.T) {
	t.Parallel()
	ctx, count := t.Context(), int64(testenv.Rounds(2000, 100_000))
	db := servertest.Start(t, testenv.Rounds(1, 3)).Dial()
	if err := db.PauseSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	setMany(t, db, "due", count, time.Now().Add(-time.Second))
	setMany(t, db, "cancelled", 1000, time.Now().Add(-time.Second))
	if n := succeeds(db.CancelSchedules(ctx, "cancelled-"))(t); n != 1000 {
		t.Errorf("%d were cancelled", n)
	}
	events := follow(t, db, firn.Query{All: true, Types: []string{"Reminded"}})

	var load sync.WaitGroup
	loading, stop := context.WithCancel(ctx)
	defer load.Wait()
	defer stop()
	took := make([][]time.Duration, 4)
	for i := range took {
		load.Go(func() {
			for took[i] == nil || loading.Err() == nil {
				began := time.Now()
				if _, err := db.Append(ctx, firn.To(fmt.Sprint("load-", i), firn.Any, firn.Draft{Type: "T"})); err != nil {
					t.Error(err)
				}
				took[i] = append(took[i], time.Since(began))
			}
		})
	}
	began := time.Now()
	if err := db.ResumeSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	for n := range count {
		if e := events.event(t); e.Stream != fmt.Sprint("due-", n) || e.Revision != 0 {
			t.Fatalf("event %d is %+v", n, e)
		}
	}
	stop()
	load.Wait()
	all := slices.Sorted(slices.Values(slices.Concat(took...)))
	t.Logf("%d fired in %v beside %d appends: median %v, longest %v", count, time.Since(began), len(all), all[len(all)/2], all[len(all)-1])
	if status, faults := succeeds(db.ScheduleStatus(ctx))(t), succeeds(db.Verify(ctx, "", nil))(t).Faults; status.Pending > 0 || len(faults) > 0 {
		t.Errorf("the status is %+v, the faults are %v", status, faults)
	}
}

// reportCPU reports the processor time of this process, with its nodes, for each of b.N
// steps of run.
func reportCPU(b *testing.B, run func()) {
	used := func() int64 {
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			b.Fatal(err)
		}
		return u.Utime.Nano() + u.Stime.Nano()
	}
	b.ResetTimer()
	before := used()
	run()
	b.ReportMetric(float64(used()-before)/1e3/float64(b.N), "cpu-µs/op")
}

// BenchmarkScheduleSet compares setting a schedule with appending its event, on three nodes.
func BenchmarkScheduleSet(b *testing.B) {
	db := servertest.Start(b, 3).Dial()
	var last atomic.Int64
	for _, clients := range []int{1, 64} {
		for _, call := range []string{"append", "set"} {
			b.Run(fmt.Sprintf("clients=%d/%s", clients, call), func(b *testing.B) {
				end := last.Load() + int64(b.N)
				client := func() {
					for n := last.Add(1); n <= end; n = last.Add(1) {
						w := reminder("order", n)
						if call == "set" {
							w = firn.ScheduleIn(w.Stream, 24*time.Hour, w)
						}
						if _, err := db.Append(b.Context(), w); err != nil {
							b.Error(err)
						}
					}
				}
				reportCPU(b, func() {
					var all sync.WaitGroup
					for range clients {
						all.Go(client)
					}
					all.Wait()
				})
			})
		}
	}
}

// BenchmarkScheduleIdle measures a second of three idle nodes, without schedules and with
// a million.
func BenchmarkScheduleIdle(b *testing.B) {
	c := servertest.Start(b, 3)
	for _, count := range []int64{0, 1_000_000} {
		setMany(b, c.Dial(), "order", count, time.Now().Add(24*time.Hour))
		time.Sleep(time.Second + time.Duration(count)*40*time.Microsecond) // for compactions and indexes
		b.Run(fmt.Sprint("schedules=", count), func(b *testing.B) {
			before, _ := c.Node(0).Chain()
			reportCPU(b, func() { time.Sleep(time.Duration(b.N) * time.Second) })
			after, _ := c.Node(0).Chain()
			b.ReportMetric(float64(after-before), "entries")
		})
	}
}

// The leader takes the steps of a review, also while schedules are paused, so a scavenge ends.
func TestScavengeWithManyDeadlines(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	if err := db.PauseSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	var sets []firn.Write
	for i := range 600 {
		sets = append(sets, firn.ScheduleIn(fmt.Sprintf("%03d", i), time.Hour, firn.To("due-1", firn.Any, firn.Draft{Type: "Due"}), firn.UnlessHas(fmt.Sprint("pay-", i), "Paid")))
	}
	succeeds(db.Append(ctx, append(sets, firn.To("pay-599", firn.Any, firn.Draft{Type: "Paid"}))...))(t)
	succeeds(db.Change(ctx, "pay-599", firn.Any, firn.Tombstone{}))(t)
	succeeds(db.Scavenge(ctx, firn.NewID(), nil))(t)

	skips := follow(t, db, firn.Query{Stream: firn.SchedulesStream, Types: []string{firn.TypeScheduleSkipped}})
	succeeds(db.Append(ctx, firn.RescheduleIn("599", 0)))(t)
	if err := db.ResumeSchedules(ctx); err != nil {
		t.Fatal(err)
	}
	if e := skips.event(t); !strings.Contains(string(e.Data), `"599"`) {
		t.Errorf("skipped is %s", e.Data)
	}
}
