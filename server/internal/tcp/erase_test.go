//go:build integration

package tcp_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
	"github.com/firndb/firn/server/wire"
)

// slowEraser takes a minute for each erasure, and loses the outcome of the first.
type slowEraser struct {
	*tcptest.Backend
	ids chan firn.ID
}

func (b slowEraser) Erase(_ context.Context, r firn.EraseRequest, _ func(done, total uint64)) (firn.Erasure, error) {
	time.Sleep(time.Minute)
	if b.ids <- r.ID; len(b.ids) == 1 {
		return firn.Erasure{}, firn.Errorf(firn.ErrUnknown, "the leader has changed")
	}
	return firn.Erasure{ID: r.ID}, nil
}

func TestALongErasureIsRetriedWithItsID(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, b := newPipes(), slowEraser{tcptest.New(firn.Memory()), make(chan firn.ID, 8)}
		tcptest.ServeOn(t, network, b, tcp.Options{})
		db := dial(t, network.Addr().String(), client.Options{Dial: network.dial, Timeout: time.Second})
		e, err := db.Erase(t.Context(), firn.EraseRequest{Stream: "person-1"})
		if err != nil || len(b.ids) != 2 || e.ID.IsZero() || <-b.ids != e.ID {
			t.Fatalf("got %+v, %v", e, err)
		}
		if _, err := db.Erase(t.Context(), firn.EraseRequest{}); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("an empty request: %v", err)
		}
	})
}

// erasing is a subscription whose every step is the mark of an erasure.
type erasing struct{ service.Subscription }

func (erasing) Next(context.Context) (service.Step, error) {
	return service.Step{Mark: &firn.Mark{Kind: firn.ErasureMark, At: 7, Stream: "person-1", Erased: &firn.Erased{}}}, nil
}
func (erasing) Rest()  {}
func (erasing) Close() {}

func TestOnlyClientsThatAskGetErasureMarks(t *testing.T) {
	network, b := newPipes(), tcptest.New(firn.Memory())
	b.OnSubscribe = func(context.Context, firn.Query) (service.Subscription, error) { return erasing{}, nil }
	tcptest.ServeOn(t, network, b, tcp.Options{})
	for asks, want := range map[bool]firn.MarkKind{true: firn.ErasureMark, false: firn.Checkpoint} {
		nc, err := network.dial(t.Context(), network.Addr().String())
		r := newRaw(t, nc, err).greet()
		r.send(1, &wire.Subscribe{Query: firn.Query{All: true}, Credit: 1, Erasures: asks})
		if m := r.receive().(*wire.Marks).Marks[0]; m.Kind != want || m.At != 7 || (m.Erased != nil) != asks {
			t.Errorf("asked: %t, got %+v", asks, m)
		}
	}
}
