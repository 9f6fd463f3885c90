package usage

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func request(table *Table, name string, count int) {
	m := table.Meter(name)
	defer m.Release()
	m.AddRequests(count)
}

// slotOf returns -1 for a user without a slot.
func slotOf(r *Report, name string) int {
	return slices.IndexFunc(r.Slots[:], func(l Load) bool { return l.User == name })
}

func allRequests(r *Report) (recent, total uint64) {
	for _, l := range append(r.Slots[:], r.Others) {
		recent, total = recent+l.Recent.Requests, total+l.Total.Requests
	}
	return recent, total
}

func TestLateFlooderGetsASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const crowd = 3 * usersMax
		table := NewTable()
		for i := range crowd {
			request(table, fmt.Sprint("user", i), 10)
		}
		before := table.Report(true)
		if len(table.users) > usersMax+Slots {
			t.Errorf("the table keeps %d users", len(table.users))
		}

		request(table, "similar", 15)
		request(table, "flooder", 1000)
		after := table.Report(true)
		i := slotOf(after, "flooder")
		if i < 0 || after.Slots[i].Recent.Requests != 1000 || after.Slots[i].Total.Requests != 1010 {
			t.Fatalf("the flooder has slot %d of %+v", i, after)
		}
		for j := range Slots {
			if j != i && after.Slots[j] != before.Slots[j] {
				t.Errorf("slot %d has changed from %+v to %+v", j, before.Slots[j], after.Slots[j])
			}
		}
		if recent, total := allRequests(after); recent != 10*crowd+1015 || total != recent {
			t.Errorf("%d recent requests, and %d in total", recent, total)
		}
		if slotOf(table.Report(false), "flooder") >= 0 {
			t.Error("a report without names has one")
		}
	})
}

func TestLoadIsRecentForASpan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		for i := range 2 * Slots {
			request(table, fmt.Sprint("user", i), 1)
		}
		connected := table.Meter("connected")
		table.Report(true)
		time.Sleep(Span - time.Second)
		if recent, _ := allRequests(table.Report(true)); recent != 2*Slots {
			t.Errorf("%d recent requests", recent)
		}
		time.Sleep(time.Second)
		r := table.Report(true)
		if recent, total := allRequests(r); recent != 0 || total != 2*Slots || r.Slots[0].User == "" {
			t.Errorf("idle users must keep their slots and totals: %+v", r)
		}
		if len(table.users) != Slots+1 {
			t.Errorf("the table keeps %d users; want the holders, and the one in use", len(table.users))
		}

		time.Sleep(24 * time.Hour)
		connected.AddQuery(time.Second)
		r = table.Report(true)
		if i := slotOf(r, "connected"); i < 0 || r.Slots[i].Recent != (Counts{QuerySeconds: 1}) {
			t.Errorf("a connection that was idle for a day is not counted: %+v", r)
		}
	})
}

func TestNothingIsLostWhileUsersAreDropped(t *testing.T) {
	const callers, calls = 4, 3 * usersMax
	table := NewTable()
	var calling sync.WaitGroup
	for range callers {
		calling.Go(func() {
			for i := range calls {
				request(table, fmt.Sprint("user", i), 1)
				if i%500 == 0 {
					table.Report(false)
				}
			}
		})
	}
	calling.Wait()
	if _, total := allRequests(table.Report(false)); total != callers*calls {
		t.Errorf("%d requests; want %d", total, callers*calls)
	}
}

func TestCountingDoesNotAllocate(t *testing.T) {
	table, name := NewTable(), fmt.Sprint("user", 1)
	if allocations := testing.AllocsPerRun(100, func() { request(table, name, 1) }); allocations > 0 {
		t.Errorf("%v allocations for each call", allocations)
	}
}
