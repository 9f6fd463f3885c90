package usage

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn/internal/task"
)

const (
	collectEvery = 5 * time.Second

	// usersMax is how many of the heaviest users are remembered, besides those whose meters are in use.
	usersMax = 1000
)

// Table has the load of a node's users. It is safe for concurrent use.
type Table struct {
	began  time.Time
	meters sync.Map // *Meter by name

	mu     sync.Mutex // no call of a user takes it
	period int        // since began
	users  map[*Meter]*user
	slots  [Slots]slot
	others Counts // total of what no slot has
	former window // of the users that were dropped
}

// user is what the table has collected from a meter.
type user struct {
	meter  *Meter
	added  Counts // by the last collection
	recent window
	weight float64 // of recent
	slot   *slot   // nil: none
}

// NewTable returns an empty table. Its task must run, or it keeps every user.
func NewTable() *Table { return &Table{began: time.Now(), users: map[*Meter]*user{}} }

// Meter returns a user's meter, which the caller must release.
func (t *Table) Meter(name string) *Meter {
	for {
		found, ok := t.meters.Load(name)
		if !ok {
			found, _ = t.meters.LoadOrStore(name, &Meter{name: name})
		}
		m := found.(*Meter)
		if m.retain() {
			return m
		}
		t.meters.CompareAndDelete(name, m)
	}
}

// Task collects the meters.
func (t *Table) Task() task.Task {
	// Node task: Finds the users who [cause the most load](../guides/stuck-processes.md#who-causes-the-load).
	return task.Task{Name: "usage", Step: func(context.Context) (task.Next, error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.collect()
		return task.After(collectEvery), nil
	}}
}

// collect assigns the slots before it adds to their totals, so that the start of a flood is in the
// flooder's slot too. The caller holds mu.
func (t *Table) collect() {
	now := time.Now()
	period := int(now.Sub(t.began) / (Span / periods))
	passed := period - t.period
	t.period = period
	t.former.advance(passed)

	ranked := make([]*user, 0, len(t.users))
	for _, found := range t.meters.Range {
		m := found.(*Meter)
		u := t.users[m]
		if u == nil {
			u = &user{meter: m}
			t.users[m] = u
		}
		u.added = m.take()
		u.recent.advance(passed)
		u.recent[0].Add(u.added)
		u.weight = u.recent.sum().Weight()
		ranked = append(ranked, u)
	}
	slices.SortFunc(ranked, func(a, b *user) int { return cmp.Compare(b.weight, a.weight) })
	t.assignSlots(ranked, now)

	for rank, u := range ranked {
		if u.slot != nil {
			u.slot.total.Add(u.added)
			continue
		}
		t.others.Add(u.added)
		if u.weight == 0 || rank >= usersMax {
			t.dropIfUnused(u)
		}
	}
}

func (t *Table) dropIfUnused(u *user) {
	if !u.meter.drop() {
		return
	}
	t.meters.CompareAndDelete(u.meter.name, u.meter)
	delete(t.users, u.meter)
	late := u.meter.take()
	t.others.Add(late)
	u.recent[0].Add(late)
	for i, c := range u.recent {
		t.former[i].Add(c)
	}
}
