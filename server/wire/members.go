package wire

// FeatureQuorumCheck says that a leader refuses a RemoveNode or a PromoteNode after which the voters
// that are up would be no majority. Without it, a node makes every such change as if it were forced.
const FeatureQuorumCheck = "quorum-check"

// Named is a message with the id of a node: RemoveNode, PromoteNode and
// Transfer (where "" lets the leader choose).
//
//	[node str, force bool]
//	Transfer: [node str]
type Named struct {
	Is    Kind
	Node  string
	Force bool // see FeatureQuorumCheck; not in a Transfer
}

func (m *Named) Kind() Kind { return m.Is }

func (m *Named) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Named) fields(c *codec) {
	canForce := m.Is != KindTransfer
	later := c.beginWith(1, oneIf(canForce && m.Force))
	c.string(&m.Node)
	if canForce && later > 0 {
		c.bool(&m.Force)
		later--
	}
	c.end(later)
}

// AddNode adds a node to the cluster. It becomes a learner, and a voter once it
// has caught up. A read replica gets no vote. The answer is Done.
//
//	[node str, peer str]
type AddNode struct {
	Node string
	Peer string // its peer address
}

func (*AddNode) Kind() Kind { return KindAddNode }

func (m *AddNode) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *AddNode) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Node)
	c.string(&m.Peer)
	c.end(later)
}
