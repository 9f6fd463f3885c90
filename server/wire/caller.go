package wire

import "github.com/firndb/firn"

// CallerIs answers the request WhoAmI.
//
//	[name str, proof str, admin bool, roles array of str, rights uint, allow array of rule, deny array of rule,
//	 until time]
//	rule = [rights uint, prefix str]
type CallerIs struct{ Caller firn.Caller }

func (*CallerIs) Kind() Kind { return KindCallerIs }

func (m *CallerIs) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *CallerIs) fields(c *codec) {
	who := &m.Caller
	later := c.begin(8)
	c.string(&who.Name)
	c.string(&who.Proof)
	c.bool(&who.Admin)
	c.strings(&who.Roles, anyNumber)
	c.uint32((*uint32)(&who.Rights))
	list(c, &who.Rules.Allow, anyNumber, c.rule)
	list(c, &who.Rules.Deny, anyNumber, c.rule)
	c.time(&who.Until)
	c.end(later)
}

func (c *codec) rule(r *firn.Rule) {
	later := c.begin(2)
	c.uint32((*uint32)(&r.Rights))
	c.string(&r.Prefix)
	c.end(later)
}
