package syserr

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestIs(t *testing.T) {
	for _, test := range []struct {
		system, name string
		number       syscall.Errno
		kind         Kind
		want         bool
	}{
		{"linux", "a full disk", syscall.ENOSPC, NoSpace, true},
		{"darwin", "a quota", syscall.EDQUOT, NoSpace, true},
		{"linux", "the number of Windows' full disk", 112, NoSpace, false},
		{"linux", "the number of Windows' held lock", 32, Locked, false},
		{"windows", "a full disk", 0x70, NoSpace, true},
		{"windows", "a quota", 0x50f, NoSpace, true},
		{"windows", "a protected disk", 0x13, ReadOnly, true},
		{"windows", "a bad sector", 0x17, Unreadable, true},
		{"windows", "a held lock", 0x20, Locked, true},
		{"windows", "denied access", 0x5, Locked, false},
		{"windows", "a refused connection", 0x274d, Refused, true},
		{"windows", "a reset connection", 0x2746, Reset, true},
		{"windows", "an aborted connection", 0x2745, Reset, true},
		{"windows", "a pipe that is being closed", 0xe8, BrokenPipe, true},
	} {
		err := errors.Join(io.EOF, &os.PathError{Op: "write", Path: "file", Err: test.number})
		if got := isOn(test.system, err, test.kind); got != test.want {
			t.Errorf("%s on %s: got %v", test.name, test.system, got)
		}
	}
}

// On Windows, this compares the table with the system.
func TestRealReset(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := listener.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(server.SetLinger(0), server.Close()); err != nil {
		t.Fatal(err)
	}
	if _, err := client.Read(make([]byte, 1)); !Is(err, Reset) {
		t.Errorf("%v is not recognised", err)
	}
}
