package wire

import "github.com/firndb/firn"

// ViewFailures asks for a page of a view's failures. The node answers with FailureList frames as
// far as the credit allows, then End.
//
//	[view str, after uint, limit uint, consistency, credit uint]
type ViewFailures struct {
	Query  firn.ViewFailureQuery
	Credit uint64 // bytes; see Credit
}

func (*ViewFailures) Kind() Kind { return KindViewFailures }

func (m *ViewFailures) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ViewFailures) fields(c *codec) {
	later := c.begin(5)
	c.string(&m.Query.View)
	c.position(&m.Query.After)
	c.uint(&m.Query.Limit)
	c.consistency(&m.Query.Consistency)
	c.uint(&m.Credit)
	c.end(later)
}

// FailureList is a part of the answer to ViewFailures.
//
//	[failures array of failure]
//	failure = [key str, stream str, revision uint, position uint, type str, reason str]
type FailureList struct{ Failures []firn.ViewFailure }

func (*FailureList) Kind() Kind { return KindFailureList }

func (m *FailureList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *FailureList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Failures, anyNumber, c.viewFailure)
	c.end(later)
}

func (c *codec) viewFailure(f *firn.ViewFailure) {
	later := c.begin(6)
	c.string(&f.Key)
	c.string(&f.Stream)
	c.revision(&f.Revision)
	c.position(&f.Position)
	c.string(&f.Type)
	c.string(&f.Reason)
	c.end(later)
}
