package wire

import "github.com/firndb/firn"

// FeatureErasure says that a node knows Erase and Erasures.
const FeatureErasure = "erasure"

// Erase erases a stream or a subject. The node sends Progress until it answers with Erased.
//
//	[id, stream str, subject str, dry run bool, purge bool, force bool]
type Erase struct{ Request firn.EraseRequest }

func (*Erase) Kind() Kind { return KindErase }

func (m *Erase) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Erase) fields(c *codec) {
	r := &m.Request
	later := c.begin(6)
	c.id(&r.ID)
	c.string(&r.Stream)
	c.string(&r.Subject)
	c.bool(&r.DryRun)
	c.bool(&r.Purge)
	c.bool(&r.Force)
	c.end(later)
}

// Erased answers Erase.
//
//	[erasure]
type Erased struct{ Erasure firn.Erasure }

func (*Erased) Kind() Kind { return KindErased }

func (m *Erased) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Erased) fields(c *codec) {
	later := c.begin(1)
	c.erasure(&m.Erasure)
	c.end(later)
}

// Erasures asks for all erasures, the oldest first. The node answers with ErasureList frames as
// far as the credit allows, then End.
//
//	[consistency, credit uint]
type Erasures struct {
	Consistency firn.Consistency
	Credit      uint64 // bytes; see Credit
}

func (*Erasures) Kind() Kind { return KindErasures }

func (m *Erasures) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Erasures) fields(c *codec) {
	later := c.begin(2)
	c.consistency(&m.Consistency)
	c.uint(&m.Credit)
	c.end(later)
}

// ErasureList is a part of the answer to Erasures.
//
//	[erasures: array of erasure]
type ErasureList struct{ Erasures []firn.Erasure }

func (*ErasureList) Kind() Kind { return KindErasureList }

func (m *ErasureList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ErasureList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Erasures, anyNumber, c.erasure)
	c.end(later)
}

// erasure is
//
//	[id, stream str, subject str, rules bin or nil, actor str, requested time, finished time,
//	 through uint, events uint, schedules uint, types array of type, unruled array of type,
//	 needs force array of str, repeated bool, nodes array of [id str, purged time],
//	 backups until time, other histories array of id, unattributed array of str]
//
// The last is left out if it is empty.
func (c *codec) erasure(e *firn.Erasure) {
	later := c.beginWith(17, oneIf(len(e.Unattributed) > 0))
	c.id(&e.ID)
	c.string(&e.Stream)
	c.string(&e.Subject)
	c.binOrNil((*[]byte)(&e.Rules))
	c.string(&e.Actor)
	c.time(&e.Requested)
	c.time(&e.Finished)
	c.position(&e.Through)
	c.uint(&e.Events)
	c.uint(&e.Schedules)
	list(c, &e.Types, anyNumber, c.erasureType)
	list(c, &e.Unruled, anyNumber, c.erasureType)
	c.strings(&e.NeedsForce, anyNumber)
	c.bool(&e.Repeated)
	list(c, &e.Nodes, 1024, func(n *firn.ErasureNode) {
		later := c.begin(2)
		c.string(&n.ID)
		c.time(&n.Purged)
		c.end(later)
	})
	c.time(&e.BackupsUntil)
	list(c, &e.OtherHistories, anyNumber, c.id)
	if later > 0 {
		c.strings(&e.Unattributed, anyNumber)
		later--
	}
	c.end(later)
}

// erasureType is [type str, events uint, fields array of str].
func (c *codec) erasureType(t *firn.ErasureType) {
	later := c.begin(3)
	c.string(&t.Type)
	c.uint(&t.Events)
	c.strings(&t.Fields, anyNumber)
	c.end(later)
}

// erased is [erasure id, subject str, first revision uint, last revision uint].
func (c *codec) erased(e *firn.Erased) {
	later := c.begin(4)
	c.id(&e.Erasure)
	c.string(&e.Subject)
	c.revision(&e.First)
	c.revision(&e.Last)
	c.end(later)
}
