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
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	near, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	far, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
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
