package client

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

func TestQuorumIsCheckedByStatus(t *testing.T) {
	nodes := []wire.NodeStatus{
		{ID: "n1", Role: "voter", Up: true}, {ID: "n2", Role: "voter", Up: true}, {ID: "n3", Role: "voter"},
		{ID: "n4", Role: "learner"}, {ID: "r1", Role: "replica", Up: true},
	}
	for change, refused := range map[wire.Named]bool{
		{Is: wire.KindRemoveNode, Node: "n2"}:  true,
		{Is: wire.KindRemoveNode, Node: "n3"}:  false,
		{Is: wire.KindRemoveNode, Node: "r1"}:  false,
		{Is: wire.KindRemoveNode, Node: "n9"}:  false, // the leader says that there is none
		{Is: wire.KindPromoteNode, Node: "n4"}: true,
		{Is: wire.KindPromoteNode, Node: "r1"}: false,
		{Is: wire.KindPromoteNode, Node: "n3"}: false,
	} {
		if err := checkQuorum(nodes, &change); errors.Is(err, firn.ErrConflict) != refused {
			t.Errorf("%v %s: %v", change.Is, change.Node, err)
		}
	}
}
