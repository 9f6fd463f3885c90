package main

import (
	"fmt"

	"github.com/firndb/firn/internal/loopback"
	"github.com/firndb/firn/server"
)

// Programs find one port of a node from another by these distances, also with --port 0.
const peerPortOffset, httpPortOffset = 10, 20

// addresses returns where each node listens. Fixed ports for KurrentDB's clients are added later,
// because the cluster starts without them if they are taken.
func (o *upOptions) addresses() ([]server.Addresses, error) {
	first, err := o.firstPort()
	if err != nil {
		return nil, err
	}
	places := make([]server.Addresses, o.nodes)
	for i := range places {
		at := func(offset int) string { return fmt.Sprintf("127.0.0.1:%d", first+offset+i) }
		places[i] = server.Addresses{Client: at(0), Peer: at(peerPortOffset), HTTP: at(httpPortOffset)}
	}
	return places, nil
}

// firstPort differs at each start with --port 0. The nodes of a kept directory find each other like
// any members that have moved.
func (o *upOptions) firstPort() (int, error) {
	if o.port != 0 {
		return o.port, nil
	}
	var offsets []int
	for i := range o.nodes {
		offsets = append(offsets, i, i+peerPortOffset, i+httpPortOffset)
	}
	return loopback.ReserveGroup(offsets)
}
