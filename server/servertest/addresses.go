package servertest

import (
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/testenv"
	"github.com/firndb/firn/server"
)

// places returns addresses on loopback that nobody listens on just now.
func places(t testing.TB, n int) []server.Addresses {
	t.Helper()
	all := make([]server.Addresses, n)
	for i := range all {
		for _, address := range []*string{&all[i].Client, &all[i].Peer, &all[i].HTTP} {
			l := testenv.Listen(t)
			*address = l.Addr().String()
			l.Close()
		}
		awaitClosed(all[i])
	}
	return all
}

// awaitClosed waits until ports that this process has closed are free. A process that a
// parallel test is starting keeps them open between fork and exec.
func awaitClosed(a server.Addresses) {
	deadline := time.Now().Add(5 * time.Second)
	for _, address := range []string{a.Client, a.Peer, a.HTTP} {
		for ; time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
			conn, err := net.DialTimeout("tcp", address, time.Second)
			if err != nil {
				break
			}
			conn.Close()
		}
	}
}

// FreeAddress returns an address on loopback that nobody listens on just now.
func FreeAddress(t testing.TB) string { return places(t, 1)[0].Client }

// id returns the id of node i: n1, n2 …
func id(i int) string { return "n" + strconv.Itoa(i+1) }

func members(all []server.Addresses) []server.Member {
	list := make([]server.Member, len(all))
	for i, a := range all {
		list[i] = server.Member{ID: id(i), Peer: a.Peer}
	}
	return list
}

func clientAddresses(all []server.Addresses) string {
	list := make([]string, len(all))
	for i, a := range all {
		list[i] = a.Client
	}
	return strings.Join(list, ",")
}
