package client

import (
	"context"

	"github.com/firndb/firn/server/wire"
)

// MisspeltTypes returns a note for each type that looks misspelt in a category, or in all streams for "".
// The types in the conditions of an append need no such call, because the node checks them.
func (c *Client) MisspeltTypes(ctx context.Context, category string, types []string) (notes []string, _ error) {
	answer, err := ask[wire.TypesChecked](ctx, c, &request{}, &wire.CheckTypes{Category: category, Types: types})
	return answer.Notes, err
}
