//go:build integration

package main

import (
	"context"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/local"
)

// foundingNode answers at once, and has a cluster id from the third question on.
type foundingNode struct {
	local.Node
	asked byte
}

func (*foundingNode) Ready(context.Context) error { return nil }

func (n *foundingNode) ClusterID() firn.ID {
	n.asked++
	return firn.ID{n.asked / 3}
}

func TestReadyWaitsForTheClusterID(t *testing.T) {
	n := new(foundingNode)
	if err := (&local.Cluster{Nodes: []local.Node{n}}).Ready(t.Context()); err != nil || n.ClusterID().IsZero() {
		t.Errorf("it is ready without an id (%v)", err)
	}
}
