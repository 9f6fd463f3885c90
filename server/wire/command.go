package wire

import "github.com/firndb/firn"

// command has this layout:
//
//	command = [id, target id, input id, stream str, last condition or nil]
func (c *codec) command(v *firn.Command) {
	outer := c.begin(5)
	c.id(&v.ID)
	c.id(&v.Target)
	c.id(&v.Input)
	c.string(&v.Stream)
	orNil(c, &v.Last, func(last *firn.Condition) { c.condition(last, new(namesMax)) })
	c.end(outer)
}
