package wire

import "github.com/firndb/firn"

// FeatureErasure says that a node knows Erase and Erasures.
const FeatureErasure = "erasure"

// FeatureErasurePrefix says that a node knows EraseWithin.
const FeatureErasurePrefix = "erasure-prefix"

// FeatureEraseStreams says that a node knows EraseStreams.
const FeatureEraseStreams = "erase-streams"

// Erase erases a stream or a subject. The node sends Progress until it answers with Erased.
// A request with a prefix is sent as EraseWithin, and one with stream prefixes as EraseStreams.
//
//	[id, stream str, subject str, dry run bool, purge bool, force bool]
type Erase struct{ Request firn.EraseRequest }

func (m *Erase) Kind() Kind {
	if m.Request.StreamPrefixes != nil {
		return KindEraseStreams
	}
	if m.Request.Prefix != "" {
		return KindEraseWithin
	}
	return KindErase
}

func (m *Erase) AppendBody(dst []byte) []byte {
	if m.Request.StreamPrefixes != nil {
		return (*EraseStreams)(m).AppendBody(dst)
	}
	if m.Request.Prefix != "" {
		return (*EraseWithin)(m).AppendBody(dst)
	}
	return appendFields(dst, m)
}

func (m *Erase) fields(c *codec) {
	later := c.begin(6)
	c.eraseRequest(&m.Request)
	c.end(later)
}

// EraseWithin is Erase with a prefix. It is a message of its own, because a node of an earlier
// release would skip a further field, and erase the subject in all streams.
//
//	[id, stream str, subject str, dry run bool, purge bool, force bool, prefix str]
type EraseWithin struct{ Request firn.EraseRequest }

func (*EraseWithin) Kind() Kind { return KindEraseWithin }

func (m *EraseWithin) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *EraseWithin) fields(c *codec) {
	later := c.begin(7)
	c.eraseRequest(&m.Request)
	c.string(&m.Request.Prefix)
	c.end(later)
}

// EraseStreams erases all streams that begin with one of some prefixes.
//
//	[id, stream prefixes array of str, dry run bool, purge bool, force bool]
type EraseStreams struct{ Request firn.EraseRequest }

func (*EraseStreams) Kind() Kind { return KindEraseStreams }

func (m *EraseStreams) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *EraseStreams) fields(c *codec) {
	r := &m.Request
	if r.StreamPrefixes == nil {
		r.StreamPrefixes = new([]string)
	}
	later := c.begin(5)
	c.id(&r.ID)
	c.strings(r.StreamPrefixes, firn.ErasurePrefixesMax)
	c.bool(&r.DryRun)
	c.bool(&r.Purge)
	c.bool(&r.Force)
	c.end(later)
}

func (c *codec) eraseRequest(r *firn.EraseRequest) {
	c.id(&r.ID)
	c.string(&r.Stream)
	c.string(&r.Subject)
	c.bool(&r.DryRun)
	c.bool(&r.Purge)
	c.bool(&r.Force)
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
//	[erasures array of erasure]
type ErasureList struct{ Erasures []firn.Erasure }

func (*ErasureList) Kind() Kind { return KindErasureList }

func (m *ErasureList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *ErasureList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Erasures, anyNumber, c.erasure)
	c.end(later)
}

// erasure has this layout:
//
//	erasure = [id, stream str, subject str, rules bin or nil, actor str, requested time, finished time,
//	           through uint, events uint, schedules uint, types array of type, unruled array of type,
//	           needs force array of str, repeated bool, nodes array of [id str, purged time], backups until time,
//	           other histories array of id, unattributed array of str, details, scope]
//
// Empty fields at the end, after other histories, are left out.
func (c *codec) erasure(e *firn.Erasure) {
	hasStreams := len(e.Streams) > 0 || e.StreamCount > 0 || e.SharedEvents > 0
	hasScope := e.GroupsChecked || len(e.StreamPrefixes)+len(e.Matches)+len(e.NearMisses)+len(e.Unhandled) > 0
	hasDetails := hasScope || hasStreams || e.Prefix != "" || e.Checked || len(e.Findings) > 0
	later := c.beginWith(17, oneIf(hasDetails || len(e.Unattributed) > 0)+oneIf(hasDetails)+oneIf(hasScope))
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
	if later > 0 {
		c.erasureDetails(e)
		later--
	}
	if later > 0 {
		c.erasureScope(e)
		later--
	}
	c.end(later)
}

// erasureDetails has this layout:
//
//	details = [prefix str, checked bool, findings array of finding, streams array of str, stream count uint,
//	           shared events uint]
func (c *codec) erasureDetails(e *firn.Erasure) {
	later := c.begin(6)
	c.string(&e.Prefix)
	c.bool(&e.Checked)
	list(c, &e.Findings, anyNumber, c.erasureFinding)
	c.strings(&e.Streams, anyNumber)
	c.uint(&e.StreamCount)
	c.uint(&e.SharedEvents)
	c.end(later)
}

// erasureScope has this layout:
//
//	scope = [stream prefixes array of str, matches array of [prefix str, streams uint],
//	         near misses array of [prefix str, streams uint], groups checked bool, unhandled array of [group str,
//	         events uint, parked uint]]
func (c *codec) erasureScope(e *firn.Erasure) {
	later := c.begin(5)
	c.strings(&e.StreamPrefixes, anyNumber)
	list(c, &e.Matches, anyNumber, c.erasureMatch)
	list(c, &e.NearMisses, anyNumber, c.erasureMatch)
	c.bool(&e.GroupsChecked)
	list(c, &e.Unhandled, anyNumber, func(g *firn.ErasureGroup) {
		later := c.begin(3)
		c.string(&g.Group)
		c.uint(&g.Events)
		c.uint(&g.Parked)
		c.end(later)
	})
	c.end(later)
}

// erasureMatch is [prefix str, streams uint].
func (c *codec) erasureMatch(m *firn.ErasureMatch) {
	later := c.begin(2)
	c.string(&m.Prefix)
	c.uint(&m.Streams)
	c.end(later)
}

// erasureFinding has this layout:
//
//	finding = [kind str, type str, path str, detail str, events uint, positions array of uint]
func (c *codec) erasureFinding(f *firn.ErasureFinding) {
	later := c.begin(6)
	c.string((*string)(&f.Kind))
	c.string(&f.Type)
	c.string(&f.Path)
	c.string(&f.Detail)
	c.uint(&f.Events)
	list(c, &f.Positions, anyNumber, c.position)
	c.end(later)
}

// erasureType has this layout:
//
//	type = [type str, events uint, fields array of str]
func (c *codec) erasureType(t *firn.ErasureType) {
	later := c.begin(3)
	c.string(&t.Type)
	c.uint(&t.Events)
	c.strings(&t.Fields, anyNumber)
	c.end(later)
}

// erased has this layout:
//
//	erased = [erasure id, subject str, first revision uint, last revision uint]
func (c *codec) erased(e *firn.Erased) {
	later := c.begin(4)
	c.id(&e.Erasure)
	c.string(&e.Subject)
	c.revision(&e.First)
	c.revision(&e.Last)
	c.end(later)
}
