package client

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// statusAgeMax is how long a cluster's status can show a node as up after it has failed.
const statusAgeMax = 2 * time.Second

// changeVoters removes or promotes a node, unless that costs the quorum. A node without
// [wire.FeatureQuorumCheck] would not check that, so the client does it then.
func (c *Client) changeVoters(ctx context.Context, change *wire.Named) error {
	err := c.do(ctx, &request{needs: []string{wire.FeatureQuorumCheck}}, change)
	if !errors.Is(err, firn.ErrUnsupported) {
		return err
	}
	if err := sleep.For(ctx, statusAgeMax); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "could not determine which voters are up before the call ended (%v); nothing was done, try again", err)
	}
	status, err := ask[wire.ClusterStatus](ctx, c, &request{}, &wire.Plain{Is: wire.KindStatus})
	if err != nil {
		return err
	}
	if err := checkQuorum(status.Nodes, change); err != nil {
		return err
	}
	return c.do(ctx, &request{}, change)
}

// checkQuorum returns an ErrConflict if a change leaves voters of which no majority is up.
func checkQuorum(nodes []wire.NodeStatus, change *wire.Named) error {
	promotes, changesVoters, voters := change.Is == wire.KindPromoteNode, false, 0
	var down []string
	for _, n := range nodes {
		votes := n.Role == "voter"
		if n.ID == change.Node {
			changesVoters, votes = votes != promotes, promotes
		}
		if !votes {
			continue
		}
		voters++
		if !n.Up {
			down = append(down, "node "+n.ID+" is down or unreachable")
		}
	}
	up, needed := voters-len(down), voters/2+1
	if !changesVoters || len(down) == 0 || up >= needed {
		return nil
	}
	doing := "removing"
	if promotes {
		doing = "promoting"
	}
	return firn.Errorf(firn.ErrConflict, "%s node %s would stop the cluster: %s. That leaves %d of %d voters up, and a quorum needs %d. Nothing was done. Repair or remove such a node first, or use --force",
		doing, change.Node, strings.Join(down, ", "), up, voters, needed)
}
