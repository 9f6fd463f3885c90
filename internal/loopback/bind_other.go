//go:build !unix

package loopback

import (
	"net"
	"net/netip"
)

// bind fails if the address is in use. Without fork, no child inherits the listener.
func bind(address netip.AddrPort) (release func(), err error) {
	listener, err := net.Listen("tcp", address.String())
	if err != nil {
		return nil, err
	}
	return func() {}, listener.Close()
}
