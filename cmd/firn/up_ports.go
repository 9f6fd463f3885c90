package main

import (
	"fmt"

	"github.com/firndb/firn/internal/loopback"
	"github.com/firndb/firn/server"
)

// addresses returns where each node listens. Fixed ports for KurrentDB's clients are added later,
// because the cluster starts without them if they are taken.
func (o *upOptions) addresses() ([]server.Addresses, error) {
	if o.port == 0 {
		return o.freeAddresses()
	}
	places := make([]server.Addresses, o.nodes)
	for i := range places {
		at := func(port int) string { return fmt.Sprintf("127.0.0.1:%d", port+i) }
		places[i] = server.Addresses{Client: at(o.port), Peer: at(o.port + 10), HTTP: at(o.port + 20)}
	}
	return places, nil
}

// freeAddresses differ at each start. The nodes of a kept directory find each other like any members
// that have moved.
func (o *upOptions) freeAddresses() ([]server.Addresses, error) {
	const perNode = 3
	free, err := loopback.ReserveEphemeral(perNode * o.nodes)
	if err != nil {
		return nil, err
	}
	places := make([]server.Addresses, o.nodes)
	for i := range places {
		own := free[perNode*i:]
		places[i] = server.Addresses{Client: own[0], Peer: own[1], HTTP: own[2]}
	}
	return places, nil
}
