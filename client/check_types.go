package client

import (
	"context"

	"github.com/firndb/firn/server/wire"
)

// CheckTypes returns a note for each type that looks misspelt. The types in the conditions of an append
// need no such call, because the node checks them.
func (c *Client) CheckTypes(ctx context.Context, q wire.CheckTypes) (notes []string, _ error) {
	answer, err := ask[wire.TypesChecked](ctx, c, &request{}, &q)
	return answer.Notes, err
}
