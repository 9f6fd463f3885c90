//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

func (p *customer) wantPurged(want bool) {
	p.t.Helper()
	purged := true
	for e, err := range p.db.Erasures(p.t.Context(), firn.Consistency{}) {
		p.check(err)
		purged = purged && e.Purged()
	}
	if purged != want {
		p.t.Errorf("purged is %t", purged)
	}
}

func (p *customer) wantCleanFiles(c *servertest.Cluster, nodes int) {
	p.t.Helper()
	for i := range nodes {
		c.Stop(i)
		if where := p.inFiles(c.Dir(i)); where != nil {
			p.t.Errorf("the files of node %d have the secrets of %q", i, where)
		}
	}
}

func TestRetriesAfterAPurgeStayOutOfTheLog(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		c := servertest.Start(t, 3)
		p := newCustomer(t, c.Dial())
		order := func(stream string) firn.Write {
			d := p.order(stream)
			d.ID = firn.NewID()
			return firn.To(stream, firn.Any, d)
		}
		unique := func(stream string) firn.Write {
			return firn.Unless(firn.Match{{Tags: []string{"mail:" + p.secret[stream+", tag"]}}})
		}
		later := func(key, stream string) firn.Write {
			w := firn.ScheduleIn(key, time.Hour, firn.To(stream, firn.Any, p.order(key)), unique(key))
			w.Schedule.ID = firn.NewID()
			return w
		}
		mixed := later("e", "order-8")
		mixed.Schedule.Writes = append(mixed.Schedule.Writes, firn.To("stock-2", firn.Any, firn.Draft{Type: "Taken", Data: []byte("1")}))
		appends := [][]firn.Write{
			{order("order-5"), unique("order-5"), firn.To("stock-1", firn.Any, firn.Draft{ID: firn.NewID(), Type: "Taken"})},
			{order("person-78")}, {order("note-acme-1")},
			{later("a", "order-6")}, {later("b", "person-78")}, {order("order-7"), later("c", "order-7")}, {mixed},
		}
		for _, writes := range appends {
			_, err := p.db.Append(t.Context(), writes...)
			p.check(err)
		}
		p.erase(firn.EraseRequest{Stream: "person-78"})
		p.erase(firn.EraseRequest{StreamPrefixes: &[]string{"note-acme-"}})
		p.erase(firn.EraseRequest{Subject: "customer:78", Purge: true})
		leader := c.AwaitLeader() // the next one has not read the erasures yet
		c.Stop(leader)
		c.Run(leader)
		slices.Reverse(mixed.Schedule.Writes) // the order of streams is not compared
		for i, writes := range appends {
			if done, err := p.db.Append(t.Context(), writes...); err != nil || !done.Repeated {
				t.Errorf("retry %d: %+v, %v", i, done, err)
			}
		}
		for _, w := range []firn.Write{firn.To("note-acme-1", firn.Any, p.order("refused")), later("d", "person-78")} {
			if _, err := p.db.Append(t.Context(), w); !errors.Is(err, firn.ErrTombstoned) {
				t.Errorf("a new event for an erased stream: %v", err)
			}
		}
		p.wantPurged(true)
		p.wantCleanFiles(c, 3)
	})
}

func TestRefusedValuesNeedAnotherPurge(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		c := servertest.Start(t, 1)
		p := newCustomer(t, c.Dial())
		purge := func() {
			t.Helper()
			p.wantPurged(false)
			_, err := p.db.Purge(t.Context(), firn.NewID(), nil)
			p.check(err)
			p.wantPurged(true)
		}
		refused := func(d firn.Draft) {
			t.Helper()
			if _, err := p.db.Append(t.Context(), firn.To("order-1", firn.None, d)); !errors.Is(err, firn.ErrConflict) {
				t.Fatal(err)
			}
		}
		p.erase(firn.EraseRequest{StreamPrefixes: &[]string{"person-"}, Force: true})
		p.erase(firn.EraseRequest{Subject: "customer:78"})
		purge()
		refused(firn.Draft{Type: "Placed", Data: []byte(`{"customer":79,"name":"Bo"}`)})
		p.wantPurged(true)
		refused(p.order("a conflict"))
		purge()
		if _, err := p.db.Change(t.Context(), "person-78", firn.Any, firn.Metadata{Data: fmt.Appendf(nil, "%q", p.hide("metadata"))}); !errors.Is(err, firn.ErrTombstoned) {
			t.Fatal(err)
		}
		purge()
		p.wantCleanFiles(c, 1)
	})
}
