package loopback

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
)

// ReserveEphemeral returns n addresses whose ports the system chooses. Unlike [Reserve], it serves any
// number of processes. Only Linux keeps the ports until this process ends, so listen on them at once.
func ReserveEphemeral(n int) ([]string, error) {
	const failuresMax = 100
	var addresses []string
	for failures := 0; len(addresses) < n; {
		address, err := reserveEphemeral()
		switch {
		case err != nil && failures == failuresMax:
			return nil, fmt.Errorf("no free port on 127.0.0.1: %w", err)
		case err != nil:
			failures++
		case !slices.Contains(addresses, address):
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}

func reserveEphemeral() (string, error) {
	listener, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(addressOf(0)))
	if err != nil {
		return "", err
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		return "", err
	}
	_, err = bind(netip.MustParseAddrPort(address))
	return address, err
}
