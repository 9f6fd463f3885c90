package client

import (
	"context"

	"github.com/firndb/firn/server/wire"
)

// MisspeltTypes is [Client.CheckTypes] for a projection's runner, which does not know the protocol.
// The category "" means all streams.
func (c *Client) MisspeltTypes(ctx context.Context, category string, types []string) (notes []string, _ error) {
	return c.CheckTypes(ctx, wire.CheckTypes{Category: category, Types: types})
}
