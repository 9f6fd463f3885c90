//go:build integration

package servertest_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

func TestATenantLeavesAllFiles(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		c, ctx := servertest.Start(t, 3), t.Context()
		p := newCustomer(t, c.Dial())
		schedule := func(key string, in time.Duration, stream string) firn.Write {
			w := firn.ScheduleIn(key, in, firn.To(stream, firn.Any, p.order(stream)))
			w.Schedule.CorrelationID = p.hide(stream + ", correlation id")
			return w
		}
		for _, w := range []firn.Write{
			schedule("a", time.Hour, "order-replaced"), firn.ScheduleIn("a", time.Hour, firn.To("other-1", firn.Any, firn.Draft{Type: "T"})).RequirePending(),
			schedule("b", time.Hour, "order-cancelled"), firn.CancelSchedule("b"), schedule("c", time.Millisecond, "order-fired"),
			firn.To("order-tombstoned", firn.Any, p.order("a tombstoned stream")),
		} {
			_, err := p.db.Append(ctx, w)
			p.check(err)
		}
		for fired := false; !fired; time.Sleep(10 * time.Millisecond) {
			s, err := p.db.Schedule(ctx, "c")
			p.check(err)
			fired = s.State == firn.ScheduleFired
		}
		for i, stream := range []string{"order-1", "order-1", "order-empty", "order-tombstoned"} {
			_, err := p.db.Change(ctx, stream, firn.Any, firn.Metadata{Data: fmt.Appendf(nil, "%q", p.hide(fmt.Sprint("metadata ", i)))})
			p.check(err)
		}
		_, err := p.db.Change(ctx, "order-tombstoned", firn.Any, firn.Tombstone{})
		p.check(err)

		r := firn.EraseRequest{StreamPrefixes: &[]string{"person-", "order-"}, Force: true}
		if e := p.erase(r); e.StreamCount != 10 || e.Events != 6 || len(e.Findings) != 1 || e.Findings[0].Kind != firn.FindingDelivered {
			t.Errorf("%+v", e)
		}
		if info, err := p.db.Stream(ctx, "order-1", firn.Point{}); err != nil || info.Metadata != nil {
			t.Errorf("before the purge: %+v, %v", info, err)
		}
		if s, err := p.db.Schedule(ctx, "a"); err != nil || s.State != firn.SchedulePending {
			t.Errorf("another tenant's schedule: %+v, %v", s, err)
		}
		r.Purge = true
		p.erase(r)
		p.wantPurged(true)
		p.wantCleanFiles(c, 3)
	})
}

func TestAnArchivedTenantIsRemoved(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		a, ctx := startArchived(t, 1), t.Context()
		p := newCustomer(t, a.db)
		order := p.order("a retry")
		order.ID = firn.NewID()
		a.append(firn.To("order-9", firn.None, order))
		_, err := a.db.Change(ctx, "order-9", firn.Any, firn.Metadata{Data: fmt.Appendf(nil, "%q", p.hide("metadata"))})
		a.check(err)
		a.archive(a.pushOut())
		p.erase(firn.EraseRequest{StreamPrefixes: &[]string{"person-", "order-"}, Force: true, Purge: true})
		a.archive(a.pushOut())
		a.restart()
		if done := a.append(firn.To("order-9", firn.Any, order)); !done.Repeated {
			t.Errorf("the retry: %+v", done)
		}
		p.wantPurged(true)
		_, err = a.db.PurgeAndDropBackups(ctx, firn.ID{}, nil)
		a.check(err)
		if stored := a.inBucket(p); stored != nil {
			t.Errorf("the objects hold the secrets of %q", stored)
		}
		if info, err := a.db.Stream(ctx, "order-9", firn.Point{}); err != nil || info.Metadata != nil {
			t.Errorf("the metadata is %q, %v", info.Metadata, err)
		}
		servertest.Agree(t, a.db, a.Address(0))
		p.wantCleanFiles(a.Cluster, 1)
	})
}
