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
const oldestRelease = "0.5"

// checksOwnVersion reports whether a node refuses calls by itself while its cluster is too old for
// this client. Any other node is asked for the cluster version, once for each connection.
func checksOwnVersion(w *wire.Welcome) bool {
	return slices.Contains(w.Features, fmt.Sprint(wire.FeatureVersionMin, command.VersionMin))
}

// suitsAnyVersion reports whether all releases treat a request alike. These are the calls with which
// an operator prepares an upgrade. A backup keeps the list of erasures beside it.
func (r *request) suitsAnyVersion(node *wire.Welcome) bool {
	switch r.kind {
	case wire.KindStatus, wire.KindWhoAmI, wire.KindBackup, wire.KindErasures:
		return true
	case wire.KindRemoveNode: // the check of the quorum came with the same release as Dismiss
		return r.forced || slices.Contains(node.Features, wire.FeatureDismiss)
	}
	return false
}

// checkVersion returns an error unless the node of this attempt may get the request. The error is
// final once all nodes are too old. The next call asks again, because they may be upgraded by then.
func (t *tries) checkVersion(ctx context.Context, r *request) error {
	c := t.conn
	if c.hasVersionMin.Load() || r.suitsAnyVersion(&c.welcome) {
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
	remedy := "Run all members with Firn " + oldestRelease + " or later, and start or remove those that are down; or use a client of their release"
	if r.kind == wire.KindRemoveNode {
		remedy = "That release does not check whether a removal costs the quorum. Check it with firn status, and add --force"
	}
	return firn.Errorf(kind, "node %s at %s runs release %s at cluster version %d, and this client needs version %d; nothing was done. %s",
		c.welcome.Node, c.address, c.welcome.Release, status.Version, command.VersionMin, remedy)
}

func (t *tries) areAllTooOld() bool {
	nodes := []target{{address: t.pinned}}
	if t.pinned == "" {
		nodes = append(t.client.given(), t.client.standbys()...)
	}
	return !slices.ContainsFunc(nodes, func(n target) bool { return !slices.Contains(t.tooOld, n.address) })
}
