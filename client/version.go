package client

import (
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

// oldestRelease is the first with the cluster version [command.VersionMin]. An older node skips the
// fields that it does not know, and so would do something else than was asked.
const oldestRelease = "0.6"

// checksOwnVersion reports whether a node refuses calls by itself while its cluster is too old for
// this client. Any other node is asked for the cluster version, once for each connection.
func checksOwnVersion(w *wire.Welcome) bool {
	return slices.Contains(w.Features, fmt.Sprint(wire.FeatureVersionMin, command.VersionMin))
}

// checkVersion returns an error unless the node of this attempt may get the request. The error is
// final once all nodes are too old. The next call asks again, because they may be upgraded by then.
// Any node may be asked for its status, which shows what to upgrade.
func (t *tries) checkVersion(ctx context.Context, r *request) error {
	c := t.conn
	if c.hasVersionMin.Load() || r.kind == wire.KindStatus {
		t.tooOld = nil
		return nil
	}
	answer, err := c.probe(ctx, &wire.Plain{Is: wire.KindStatus})
	if err != nil {
		return err
	}
	status, err := answerOf[wire.ClusterStatus](wire.KindStatus, answer)
	if err != nil {
		return err
	}
	if status.Version >= command.VersionMin {
		c.hasVersionMin.Store(true)
		t.tooOld = nil
		return nil
	}
	if status.Version > 0 { // a new cluster has no version until all its members have been up
		t.tooOld = append(t.tooOld, t.address)
	}
	kind := firn.ErrUnavailable
	if t.areAllTooOld() {
		kind = firn.ErrUnsupported
	}
	return firn.Errorf(kind, "the cluster version is %d, but this client needs %d or higher; upgrade every node to Firn %s or later, and start those that are down",
		status.Version, command.VersionMin, oldestRelease)
}

func (t *tries) areAllTooOld() bool {
	nodes := []target{{address: t.pinned}}
	if t.pinned == "" {
		nodes = append(t.client.given(), t.client.standbys()...)
	}
	return !slices.ContainsFunc(nodes, func(n target) bool { return !slices.Contains(t.tooOld, n.address) })
}
