package wire

// Credit allows a call that is answered by several frames to send this many
// more bytes. The frames' lengths count. See docs/internals/formats/protocol.md, Flow control.
//
//	[bytes uint]
type Credit struct{ Bytes uint64 }

func (*Credit) Kind() Kind { return KindCredit }

func (m *Credit) fields(c *codec) {
	outer := c.begin(1)
	c.uint(&m.Bytes)
	c.end(outer)
}
