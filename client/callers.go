package client

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// WhoAmI returns the user that the client's token or certificate belongs to, and what
// it may do. Any node answers, so a change may take a moment to show.
func (c *Client) WhoAmI(ctx context.Context) (firn.Caller, error) {
	m, err := ask[wire.CallerIs](ctx, c, &request{local: true}, &wire.Plain{Is: wire.KindWhoAmI})
	return m.Caller, err
}

// Connections returns who is connected to the node at address, or for "" to the first
// one that answers.
func (c *Client) Connections(ctx context.Context, address string) ([]wire.Connection, error) {
	return list[*wire.ConnectionList, wire.Connection]{
		request:  request{local: true, address: address},
		question: &wire.Connections{Credit: c.o.credit(wire.KindConnections)},
		items:    func(l *wire.ConnectionList) []wire.Connection { return l.Connections },
	}.all(ctx, c)
}
