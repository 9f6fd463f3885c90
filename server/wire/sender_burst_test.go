package wire_test

import (
	"net"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn/internal/burst"
	"github.com/firndb/firn/server/wire"
)

// A client gets the answers of a burst in one write, although the others do not read.
// Write waits for none of them. As over TLS, nothing can be written to a pipe without waiting.
func TestBurstWithStalledClients(t *testing.T) {
	const clients, answers = 3, 5
	pong := &wire.Plain{Is: wire.KindPong}
	for reader := range clients {
		synctest.Test(t, func(t *testing.T) {
			var ends []net.Conn
			var senders []*wire.Sender
			for range clients {
				near, far := net.Pipe()
				defer far.Close()
				ends, senders = append(ends, far), append(senders, wire.NewSender(near))
			}
			var b burst.Burst
			for i := range clients * answers {
				s := senders[i%clients]
				b.Add(burst.WithWriter(t.Context(), s))
				s.Offer(latest.FrameOf(1, pong))
				synctest.Wait()
			}
			b.Write()
			want := answers * len(latest.FrameOf(1, pong).B)
			if n, err := ends[reader].Read(make([]byte, 1024)); n != want {
				t.Errorf("the first write to client %d has %d bytes (%v), want %d", reader, n, err, want)
			}
		})
	}
}
