package service

import (
	"cmp"
	"context"
	"net"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
)

// ConsumerInfo describes a consumer of a group.
type ConsumerInfo = group.ConsumerInfo

// Consumers lists the consumers of a group. Only operators see who other users' consumers are.
func (g Guard) Consumers(ctx context.Context, name string) ([]ConsumerInfo, error) {
	who, err := g.requireGroup(ctx, firn.RightRead, "see the consumers of a group", name)
	if err != nil {
		return nil, err
	}
	c, err := g.s.coordinator(ctx, name)
	if err != nil {
		return nil, err
	}
	all, operates := c.Consumers(), who.CoversAll(firn.RightOperate, "")
	for i := range all {
		all[i].Protocol = cmp.Or(all[i].Protocol, "embedded")
		if !operates && all[i].User != who.Name {
			all[i].User, all[i].Address = "", ""
		}
	}
	return all, nil
}

// asConsumer describes a caller that consumes over one connection.
func (who principal) asConsumer(protocol string) group.Caller {
	_, remote := who.caller.Addresses()
	return group.Caller{Protocol: protocol, User: who.Name, Address: remote}
}

// asPoller leaves out the port, because each request may come from another.
func (who principal) asPoller() group.Caller {
	caller := who.asConsumer("http")
	if host, _, err := net.SplitHostPort(caller.Address); err == nil {
		caller.Address = host
	}
	return caller
}
