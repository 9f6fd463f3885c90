//go:build integration

package tcp_test

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
)

// lateListener accepts one connection, just after it is closed.
type lateListener struct {
	closed chan struct{}
	conn   net.Conn
}

func (l *lateListener) Accept() (net.Conn, error) {
	<-l.closed
	conn := l.conn
	if l.conn = nil; conn == nil {
		return nil, net.ErrClosed
	}
	time.Sleep(time.Millisecond)
	return conn, nil
}

func (l *lateListener) Close() error   { close(l.closed); return nil }
func (l *lateListener) Addr() net.Addr { return &net.TCPAddr{} }

func TestCloseDoesNotWaitForALateConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, theirs := net.Pipe()
		defer theirs.Close()
		door, err := tcp.Serve(&lateListener{make(chan struct{}), ours}, tcptest.New(firn.Memory()), tcp.Options{})
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if err := door.Close(t.Context()); err != nil || time.Since(began) > time.Second {
			t.Errorf("Close returned after %v of virtual time: %v", time.Since(began), err)
		}
	})
}
