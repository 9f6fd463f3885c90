package aggregatetest

import (
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/cron"
)

// Timeline tests decisions with deadlines. It has a store in memory, whose clock starts on
// 1 January 2026 at 00:00 UTC and moves only with After.
//
//	order := aggregatetest.NewTimeline(t, orders)
//	order.When(place).Then(placed)
//	order.After(13 * day).Then()
//	order.After(1 * day).Then(overdue)
type Timeline[S any] struct {
	t     testing.TB
	now   time.Time
	store firn.Store
	repo  *aggregate.Repository[S]
	seen  firn.Position // of the last event that an outcome had
}

// NewTimeline starts a test of the aggregate "1" with its past events, like [Given].
func NewTimeline[S any](t testing.TB, kind aggregate.Type[S], happened ...firn.Draft) *Timeline[S] {
	t.Helper()
	l := &Timeline[S]{t: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
	l.store = firn.NewMemory(firn.MemoryOptions{Now: l.Now, Cron: cron.Parse})
	l.repo = aggregate.New(l.store, kind, aggregate.Options{})
	done, err := l.store.Append(t.Context(), firn.To(kind.Stream("1"), firn.None, happened...))
	if err != nil {
		t.Fatalf("given %s: %v", list(happened), err)
	}
	l.seen = done.Position
	return l
}

// Now returns the time of the clock.
func (l *Timeline[S]) Now() time.Time { return l.now }

// When handles a command. The outcome has the events that were appended.
func (l *Timeline[S]) When(decide aggregate.Planner[S]) Outcome {
	l.t.Helper()
	_, _, err := l.repo.DecidePlan(l.t.Context(), "1", firn.NewID(), decide)
	return l.outcome(err)
}

// stopsMax bounds After, because each append to a store in memory searches its stream.
const stopsMax = 10_000

// After moves the clock, and stops at each due time on the way. The outcome has the events that
// schedules have appended, to any stream.
func (l *Timeline[S]) After(d time.Duration) Outcome {
	l.t.Helper()
	end := l.now.Add(d)
	for stops := 0; ; stops++ {
		status, err := l.store.(firn.Scheduler).ScheduleStatus(l.t.Context()) // fires what is due
		if err != nil {
			l.t.Fatal(err)
		}
		if status.Pending == 0 || status.Next.After(end) {
			break
		}
		if stops == stopsMax {
			l.t.Fatalf("schedules are due more than %d times within %v; advance by less", stopsMax, d)
		}
		l.now = status.Next
	}
	l.now = end
	return l.outcome(nil)
}

func (l *Timeline[S]) outcome(refusal error) Outcome {
	l.t.Helper()
	o := Outcome{t: l.t, err: refusal}
	for e, err := range l.store.Read(l.t.Context(), firn.Query{All: true, From: firn.PositionPoint(l.seen + 1)}) {
		if err != nil {
			l.t.Fatal(err)
		}
		o.drafts = append(o.drafts, firn.Draft{Type: e.Type, Schema: e.Schema, Data: e.Data, Metadata: e.Metadata, Tags: e.Tags})
		l.seen = e.Position
	}
	return o
}
