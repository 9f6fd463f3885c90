package testenv

import (
	"errors"
	"net"
	"syscall"
	"testing"
)

func TestAddressStaysReservedWhileItsServerIsDown(t *testing.T) {
	down, other := Listen(t), Listen(t)
	defer other.Close()
	down.Close()
	AwaitClosed(t, down.Addr().String())
	if _, err := net.Dial("tcp", down.Addr().String()); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("a connection to the address: %v; want it refused", err)
	}
	dialer := net.Dialer{LocalAddr: down.Addr()}
	if _, err := dialer.Dial("tcp", other.Addr().String()); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("a connection from the address: %v; want it in use", err)
	}
}
