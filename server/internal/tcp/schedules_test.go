//go:build integration

package tcp_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
)

func TestSchedulesAfterFaults(t *testing.T) {
	t.Parallel()
	backend := tcptest.New(firn.Memory())
	var attempts atomic.Int32
	backend.OnAppend = func(ctx context.Context, writes []command.Write) (firn.Appended, error) {
		done, err := backend.AppendRecords(ctx, writes)
		if attempts.Add(1) == 1 {
			err = firn.Errorf(firn.ErrUnknown, "the leader was lost")
		}
		return done, err
	}
	db, err := client.Dial(t.Context(), tcptest.Serve(t, brokenNode{backend}, tcp.Options{}).Addr().String(), client.Options{Actor: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var writes []firn.Write
	ring := firn.To("alarm-1", firn.Any, firn.Draft{Type: "Rang"})
	for i, key := range strings.Split("edcba", "") {
		writes = append(writes, firn.ScheduleIn(key, time.Duration(i+1)*time.Hour, ring))
	}
	if done, err := db.Append(t.Context(), writes...); err != nil || !done.Repeated {
		t.Fatalf("the second attempt: %+v, %v; want a repetition", done, err)
	}
	if info, err := db.Schedule(t.Context(), "a"); err != nil || string(info.Writes[0].Drafts[0].Metadata) != `{"actor":"ann"}` || ring.Drafts[0].Metadata != nil {
		t.Errorf("%+v, %v; want the actor in the schedule, and not in the caller's draft", info, err)
	}
	for want, q := range map[string]firn.ScheduleQuery{"edcba": {}, "abc": {ByKey: true, Limit: 3}} {
		got := ""
		for info, err := range db.Schedules(t.Context(), q) {
			if got += info.Key; err != nil || len(got) > len(want) {
				t.Fatalf("after %s: %v", got, err)
			}
		}
		if got != want {
			t.Errorf("listed %s, want %s", got, want)
		}
	}
}
