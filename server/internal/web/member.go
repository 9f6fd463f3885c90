package web

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web/rest"
	"github.com/firndb/firn/server/wire"
)

// answerAtMember has a call answered by the member that its parameter node names, or else by this
// node. So a caller that reaches one node, as through a proxy, can ask about each.
func (d *Door) answerAtMember(ctx context.Context, a *answer, c *rest.Call) error {
	id := c.Text("node")
	if c.Err != nil {
		return c.Err
	}
	if id == "" || id == d.guard.Identity().Node {
		return d.answerHere(ctx, a, c)
	}
	status, err := d.guard.Status(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(status.Nodes, func(n wire.NodeStatus) bool { return n.ID == id }) {
		return firn.Errorf(firn.ErrNotFound, "the cluster has no node %.64q; /v1/cluster lists its nodes", id)
	}
	out, err := passedRequest(ctx, c, id)
	if err != nil {
		return err
	}
	answered, err := d.relay(a, out)
	switch {
	case answered:
		return err
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, firn.ErrUnsupported):
		return firn.Errorf(firn.ErrUnsupported, "node %s runs a release without this route; upgrade it", id)
	}
	return firn.Errorf(firn.ErrUnavailable, "no response from node %s (%v); try again", id, err)
}
