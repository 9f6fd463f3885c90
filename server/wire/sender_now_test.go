package wire_test

import (
	"bytes"
	"io"
	"net"
	"testing"

	"github.com/firndb/firn/server/wire"
)

// SendNow does not wait for a full socket, and what did not fit follows in order.
func TestSendNowToFullSocket(t *testing.T) {
	near, far := socketPair(t)
	s := wire.NewSender(near)
	var want []byte
	for i := 0; !s.Full(); i++ {
		frame := &wire.Buffer{B: bytes.Repeat([]byte{byte(i), 1, 2}, 3001)}
		want = append(want, frame.B...)
		if err := s.SendNow(t.Context(), frame); err != nil {
			t.Fatal(err)
		}
	}
	got := make([]byte, len(want))
	if _, err := io.ReadFull(far, got); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the %d bytes did not arrive as they were sent: %v", len(want), err)
	}
}

// Other frames may overtake a long answer, but not a frame of it that is half written.
func TestSendNowFinishesALongFrame(t *testing.T) {
	near, far := socketPair(t)
	s := wire.NewSender(near)
	long, sent := bytes.Repeat([]byte{1}, 9001), 0
	for ; s.Held() == 0; sent += len(long) {
		if err := s.SendNow(t.Context(), &wire.Buffer{B: bytes.Clone(long), Long: true}); err != nil {
			t.Fatal(err)
		}
	}
	s.Offer(&wire.Buffer{B: []byte{2}})
	got := make([]byte, sent+1)
	if _, err := io.ReadFull(far, got); err != nil {
		t.Fatal(err)
	}
	if at := bytes.IndexByte(got, 2); at%len(long) != 0 {
		t.Errorf("the short frame came at byte %d of a long one", at%len(long))
	}
}

func socketPair(t *testing.T) (near, far net.Conn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	near, err = net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close() })
	far, err = listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { far.Close() })
	return near, far
}
