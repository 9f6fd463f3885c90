package wire

// Named is a message with the id of a node: RemoveNode and PromoteNode.
type Named struct {
	Is    Kind
	Node  string
	Force bool `wire:"optional"` // even if the voters that are up would be no majority afterwards
}

func (m *Named) Kind() Kind { return m.Is }

// AddNode adds a node to the cluster. It becomes a learner, and a voter once it
// has caught up. A read replica gets no vote. The answer is Done.
type AddNode struct {
	Node string
	Peer string // its peer address
}

func (*AddNode) Kind() Kind { return KindAddNode }

// Transfer hands the leadership to a node; "" lets the leader choose. The answer is Done.
type Transfer struct{ Node string }

func (*Transfer) Kind() Kind { return KindTransfer }
