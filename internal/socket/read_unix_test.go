//go:build unix

package socket_test

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn/internal/socket"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestReaderEndsLikeItsConnection(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for want, end := range map[error]func(near net.Conn, far *net.TCPConn) error{
		io.EOF:                 func(_ net.Conn, far *net.TCPConn) error { return far.Close() },
		syscall.ECONNRESET:     func(_ net.Conn, far *net.TCPConn) error { return errors.Join(far.SetLinger(0), far.Close()) },
		net.ErrClosed:          func(near net.Conn, _ *net.TCPConn) error { return near.Close() },
		os.ErrDeadlineExceeded: func(near net.Conn, _ *net.TCPConn) error { return near.SetDeadline(time.Unix(1, 0)) },
	} {
		t.Run(want.Error(), func(t *testing.T) {
			near, err := net.Dial("tcp", listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer near.Close()
			far, err := listener.AcceptTCP()
			if err != nil {
				t.Fatal(err)
			}
			defer far.Close()
			r, b := socket.NewReader(near), make([]byte, 5)
			if n := socket.NewWriter(far).TryWrite([]byte("hello")); n != 5 {
				t.Fatalf("an empty socket took %d bytes", n)
			}
			if _, err := io.ReadFull(r, b); err != nil || string(b) != "hello" {
				t.Fatalf("read %q, %v", b, err)
			}
			ended := make(chan error)
			go func() { ended <- end(near, far) }()
			if n, err := r.Read(b); n != 0 || !errors.Is(err, want) {
				t.Errorf("read %d bytes, %v", n, err)
			}
			if err := <-ended; err != nil {
				t.Error(err)
			}
		})
	}
}

// The peer reads nothing until the socket is full, so the last write is partial or takes nothing.
func TestAcceptedConnectionCountsWhatItWrites(t *testing.T) {
	listener := socket.NewListener(testenv.Listen(t))
	far, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	near, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer near.Close()
	var written []byte
	for i := byte(0); err == nil; i++ {
		if err := near.SetWriteDeadline(time.Now().Add(50 * time.Millisecond)); err != nil {
			t.Fatal(err)
		}
		part, n := bytes.Repeat([]byte{i, 1, 2}, 20_001), 0
		n, err = near.Write(part)
		written = append(written, part[:n]...)
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("a full socket fails with %v", err)
	}
	if err := near.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if read, err := io.ReadAll(far); err != nil || !bytes.Equal(read, written) {
		t.Errorf("read %d bytes that differ from the %d written, %v", len(read), len(written), err)
	}
}
