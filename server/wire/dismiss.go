package wire

// FeatureDismiss says that a node knows Dismiss.
const FeatureDismiss = "dismiss"

// Dismiss clears the move and the warnings that the status shows about a node. With Recovery, it
// instead lets a cluster take appends that has heard of a recovery without it. Any node takes it.
// The answer is Done.
//
//	[node str, recovery bool]
type Dismiss struct {
	Node     string
	Recovery bool
}

func (*Dismiss) Kind() Kind { return KindDismiss }

func (m *Dismiss) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Dismiss) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Node)
	c.bool(&m.Recovery)
	c.end(later)
}
