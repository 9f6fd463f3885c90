package tcp_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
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
