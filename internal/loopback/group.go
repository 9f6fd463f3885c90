package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
)

// Groups are above the blocks of [Reserve], and below the ephemeral ports of macOS and Windows.
const groupsEnd, groupPorts = 49_152, 32

// ReserveGroup returns a port for which port+offset is free for each offset, from 0 to 30. The
// reservation ends with this process. Unlike [Reserve], it serves hundreds of processes at once.
func ReserveGroup(offsets []int) (port int, err error) {
	for _, i := range rand.Perm((groupsEnd - portMax) / groupPorts) {
		port = portMax + i*groupPorts + 1
		if err = claimGroup(port, offsets); err == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("no free ports between %d and %d: %w", portMax, groupsEnd, err)
}

// claimGroup listens on the port before the group, which keeps other users of this package out.
func claimGroup(port int, offsets []int) error {
	lock, err := net.Listen("tcp", addressOf(port-1).String())
	if err != nil {
		return err
	}
	var releases []func()
	for _, offset := range offsets {
		release, err := bind(addressOf(port + offset))
		if err != nil {
			for _, release := range releases {
				release()
			}
			_ = lock.Close()
			return err
		}
		releases = append(releases, release)
	}
	block.mu.Lock()
	defer block.mu.Unlock()
	block.locks = append(block.locks, lock)
	return nil
}
