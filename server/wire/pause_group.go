package wire

// FeaturePauseGroup says that a node knows PauseGroup.
const FeaturePauseGroup = "pause-group"

// PauseGroup pauses or resumes a group. The answer is Changed.
//
//	[group str, paused bool]
type PauseGroup struct {
	Name   string
	Paused bool
}

func (*PauseGroup) Kind() Kind { return KindPauseGroup }

func (m *PauseGroup) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *PauseGroup) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Name)
	c.bool(&m.Paused)
	c.end(later)
}
