package client

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Copy stores a part of another store's log, and returns the position of its end. It
// takes an admin. The last part must be an event, by which a retry is recognised.
func (c *Client) Copy(ctx context.Context, parts ...wire.CopyPart) (firn.Position, error) {
	if len(parts) == 0 || len(parts[len(parts)-1].Record) == 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "a copy must end with an event, so that it can be retried")
	}
	m, err := ask[wire.Changed](ctx, c, &request{}, &wire.Copy{Parts: parts})
	return m.Position, err
}
