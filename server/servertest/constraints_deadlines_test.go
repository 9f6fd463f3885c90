//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

const windowFold = `fold: account
category: account
initial: {open: true, balance: 0}
on:
  Credited: .balance += $event.data.amount
  Debited: .balance -= $event.data.amount
  Noted: .open = false
constraints:
  window: $before.open
  no-overdraft: .balance >= 0
`

func windowEnds(account string, in time.Duration) firn.Write {
	return firn.ScheduleIn("window/"+account, in, booking("Noted", account, 0))
}

func TestNoAppendOvertakesADeadline(t *testing.T) {
	b := newBank(t, windowFold)
	var callers sync.WaitGroup
	for caller := range 8 {
		callers.Go(func() {
			for i := range 25 {
				account := fmt.Sprintf("account-%d-%d", caller, i)
				_, err := b.Append(t.Context(), creditOf(account, 1), windowEnds(account, 0))
				if err == nil {
					_, err = b.Append(t.Context(), creditOf(account, 1), firn.CancelSchedule("window/"+account))
				}
				if !errors.As(err, new(*firn.ConstraintError)) {
					t.Errorf("the append to %s after its deadline has ended with %v", account, err)
				}
			}
		})
	}
	callers.Wait()
}

func TestOverdueDeadlinesUnderAPause(t *testing.T) {
	t.Parallel()
	b := bankOn(t, calm(t), windowFold)
	b.accepts(firn.ScheduleIn("failed", 0, debitOf("account-5", 1)))
	b.awaitSchedule("failed")
	if err := b.PauseSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	early := creditOf("account-1", 1)
	b.accepts(early)
	b.accepts(windowEnds("account-1", 0), windowEnds("account-2", time.Hour), windowEnds("account-3", 0), windowEnds("account-4", 0), windowEnds("plain-1", 0))
	refuses := func(writes ...firn.Write) {
		t.Helper()
		b.refuses(firn.ErrUnavailable, "firn schedule resume", writes...)
	}
	refuses(creditOf("account-1", 1))
	refuses(creditOf("account-2", 1), creditOf("account-1", 1))
	if !b.accepts(early).Repeated {
		t.Error("the retry of an append from before the deadline is not recognised")
	}
	b.accepts(creditOf("account-2", 1), creditOf("account-5", 1), creditOf("plain-1", 1))

	b.accepts(firn.RescheduleIn("window/account-2", 0), firn.RescheduleIn("window/account-3", time.Hour), firn.CancelSchedule("window/account-4"))
	refuses(creditOf("account-2", 1))
	b.accepts(creditOf("account-3", 1), creditOf("account-4", 1))

	next := fmt.Sprint("n", (b.cluster.AwaitLeader()+1)%3+1)
	testenv.Await(t, next+" leads", func() bool { return b.Transfer(t.Context(), next) == nil })
	b.accepts(creditOf("account-3", 1))
	refuses(creditOf("account-1", 1))
	if err := b.ResumeSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Append(t.Context(), creditOf("account-1", 1)); !errors.As(err, new(*firn.ConstraintError)) {
		t.Errorf("after the pause: %v", err)
	}
}

func TestAppendsFollowAScheduleThatCatchesUp(t *testing.T) {
	const missed = 50
	b := newBank(t, windowFold)
	interest := firn.ScheduleEvery("interest", 24*time.Hour, creditOf("account-1", 1))
	interest.Schedule.Due = time.Now().Add(time.Hour - missed*24*time.Hour)
	b.accepts(interest)
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			if done, err := b.Append(t.Context(), creditOf("account-1", 1)); err != nil || done.Writes[0].FirstRevision < missed {
				t.Errorf("got %+v, %v", done, err)
			}
		})
	}
	callers.Wait()
}

func TestOtherProtocolsDoNotRetryUnderAPause(t *testing.T) {
	t.Parallel()
	kurrent := servertest.FreeAddress(t)
	b := bankOn(t, servertest.StartInMemory(t, 1, func(_ int, c *server.Config) { c.Listen.KurrentDB = kurrent }), windowFold)
	if err := b.PauseSchedules(t.Context()); err != nil {
		t.Fatal(err)
	}
	b.accepts(windowEnds("account-1", 0))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	door := httpDoor{client: http.DefaultClient, url: "http://" + b.cluster.HTTP(0)}
	if err := door.do(ctx, "POST /v1/append?timeout=5m", appendBody([]firn.Write{creditOf("account-1", 1)}, true), nil); !errors.Is(err, firn.ErrUnavailable) {
		t.Fatalf("over HTTP: %v", err)
	}

	conn := succeeds(grpc.NewClient("passthrough:///"+kurrent, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy()))(t)
	defer conn.Close()
	call := succeeds(pb.NewStreamsClient(conn).BatchAppend(ctx))(t)
	appendTo := func(stream string) *pb.BatchAppendResp {
		event := &pb.ProposedMessage{Id: kurrentdb.UUID(firn.NewID()), Data: []byte(`{"amount":1}`), Metadata: map[string]string{"type": "Credited", "content-type": firn.JSON}}
		_ = call.Send(&pb.BatchAppendReq{ // if it fails, the reason comes with the answer
			CorrelationId: event.Id, IsFinal: true, ProposedMessages: []*pb.ProposedMessage{event},
			Options: &pb.WriteOptions{StreamIdentifier: kurrentName(stream), Any: &pb.Empty{}},
		})
		return succeeds(call.Recv())(t)
	}
	if e := appendTo("account-1").Error; e == nil || e.Code != int32(codes.FailedPrecondition) || !strings.Contains(e.Message, "firn schedule resume") {
		t.Errorf("in a batch: %v", e)
	}
	if e := appendTo("account-2").Error; e != nil {
		t.Errorf("another stream gets %v", e)
	}
}
