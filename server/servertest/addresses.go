package servertest

import (
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// places reserves the addresses of n nodes.
func places(t testing.TB, n int) []server.Addresses {
	t.Helper()
	all := make([]server.Addresses, n)
	for i := range all {
		all[i] = server.Addresses{Client: FreeAddress(t), Peer: FreeAddress(t), HTTP: FreeAddress(t)}
	}
	return all
}

// FreeAddress returns an address on loopback that is reserved until the test ends.
func FreeAddress(t testing.TB) string { return testenv.Address(t) }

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
