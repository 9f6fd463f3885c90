//go:build integration

package tcp_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
	"github.com/firndb/firn/server/wire"
)

// A short read is answered in one write. While the client does not take it, the read holds
// no more than its bytes, and further calls are handled.
func TestShortReadIsOneWrite(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		network, store := newPipes(), firn.Memory()
		if _, err := store.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
		door := tcptest.ServeOn(t, network, tcptest.New(store), tcp.Options{})
		nc, err := network.dial(t.Context(), "")
		r := newRaw(t, nc, err).greet()
		r.send(1, &wire.Read{Query: firn.Query{Stream: "s"}, Credit: 1 << 20})
		synctest.Wait()
		held := door.BytesSending()
		r.send(2, &wire.Head{})
		synctest.Wait()
		if _, err := r.in.Peek(1); err != nil || int64(r.in.Buffered()) != held {
			t.Errorf("the first write has %d bytes (%v), and %d were held", r.in.Buffered(), err, held)
		}
		for _, want := range []wire.Kind{wire.KindEvents, wire.KindEnd, wire.KindHeadAt} {
			if got := r.receive().Kind(); got != want {
				t.Errorf("got %v, want %v", got, want)
			}
		}
	})
}

// A read that was alone on its connection, and hangs, delays no other call, and can be cancelled.
func TestSlowReadDelaysNoOtherCall(t *testing.T) {
	t.Parallel()
	b := tcptest.New(firn.Memory())
	hangs, stopped := make(chan struct{}), make(chan struct{})
	b.OnRecords = func(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
		return func(yield func(record.Stored, error) bool) {
			b.ReadRecords(ctx, q)(yield)
			close(hangs)
			<-ctx.Done()
			close(stopped)
		}
	}
	db := dial(t, tcptest.Serve(t, b, tcp.Options{}).Addr().String(), client.Options{Timeout: patience})
	write := func() {
		if _, err := db.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	write()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		var last error
		for _, last = range db.Read(ctx, firn.Query{Stream: "s"}) {
		}
		ended <- last
	}()
	<-hangs
	write()
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the cancelled read ended with %v", err)
	}
	<-stopped
}

// What a caller keeps does not change when later answers arrive.
func TestKeptAnswersStayValid(t *testing.T) {
	t.Parallel()
	db := overTCP(t)
	data := func(i int) []byte { return fmt.Appendf(nil, `{"n":%d}`, i) }
	var appends []firn.Appended
	var events []firn.Event
	for i := range 20 {
		stream := fmt.Sprint("s-", i)
		done, err := db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Data: data(i)}))
		if err != nil {
			t.Fatal(err)
		}
		appends = append(appends, done)
		for e, err := range db.Read(t.Context(), firn.Query{Stream: stream}) {
			if err != nil {
				t.Fatal(err)
			}
			events = append(events, e)
		}
	}
	for i, done := range appends {
		if e := events[i]; !bytes.Equal(e.Data, data(i)) || done.Writes[0].LastPosition != e.Position {
			t.Errorf("append %d has %+v, and its event is at %d with %q", i, done.Writes, e.Position, e.Data)
		}
	}
}

// countingConn has all methods of a TCP connection, also the one that exposes its socket.
type countingConn struct {
	*net.TCPConn
	reads, writes *atomic.Int32
}

func (c countingConn) Read(b []byte) (int, error)  { c.reads.Add(1); return c.TCPConn.Read(b) }
func (c countingConn) Write(b []byte) (int, error) { c.writes.Add(1); return c.TCPConn.Write(b) }

// A connection from Options.Dial sees the bytes of lone calls too.
func TestDialedWrapperIsNotBypassed(t *testing.T) {
	t.Parallel()
	const calls = 10
	var reads, writes atomic.Int32
	door := memoryDoor(t, tcp.Options{})
	db := dial(t, door.Addr().String(), client.Options{Dial: func(context.Context, string) (net.Conn, error) {
		nc, err := net.DialTCP("tcp", nil, door.Addr().(*net.TCPAddr))
		return countingConn{nc, &reads, &writes}, err
	}})
	for range calls {
		if _, err := db.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	if reads.Load() < calls || writes.Load() < calls {
		t.Errorf("%d calls made %d reads and %d writes", calls, reads.Load(), writes.Load())
	}
}
