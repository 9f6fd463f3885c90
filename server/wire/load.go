package wire

import "github.com/firndb/firn"

// Load asks for the newest snapshot that fits a fold's version, and the events
// after it. The node answers with Loaded, then Events frames as far as the
// credit allows, then End.
//
//	[stream str, fold str, version bin, bound point, raw bool, consistency, credit uint]
type Load struct {
	Query  firn.LoadQuery
	Credit uint64 // bytes; see Credit
}

func (*Load) Kind() Kind { return KindLoad }

func (m *Load) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Load) fields(c *codec) {
	q := &m.Query
	later := c.begin(7)
	c.string(&q.Stream)
	c.string(&q.Fold)
	c.foldVersion(&q.Version)
	c.point(&q.Bound)
	c.bool(&q.Raw)
	c.consistency(&q.Consistency)
	c.uint(&m.Credit)
	c.end(later)
}

func (c *codec) foldVersion(v *firn.FoldVersion) {
	c.fixed(v[:], "version of the fold: it is not 16 bytes")
}

// Loaded is the first frame of the answer to Load. It uses credit, as Events
// do.
//
//	[version bin, revision uint, position uint, open bool, partial bool, snapshot or nil]
//	snapshot = [fold str, revision uint, partial bool, state bin, rounded bool]
type Loaded struct {
	Version  firn.FoldVersion // the version to save a snapshot of this state with
	Revision firn.Revision    // the stream's last one, whether visible or not
	Position firn.Position
	Open     bool
	Partial  bool
	Snapshot *firn.Snapshot // without stream and version, which are those of the request
}

func (*Loaded) Kind() Kind { return KindLoaded }

func (m *Loaded) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Loaded) fields(c *codec) {
	later := c.begin(6)
	c.foldVersion(&m.Version)
	c.revision(&m.Revision)
	c.position(&m.Position)
	c.bool(&m.Open)
	c.bool(&m.Partial)
	orNil(c, &m.Snapshot, func(s *firn.Snapshot) {
		later := c.beginWith(4, oneIf(s.Rounded))
		c.string(&s.Fold)
		c.revision(&s.Revision)
		c.bool(&s.Partial)
		c.bin(&s.State)
		if later > 0 {
			c.bool(&s.Rounded)
			later--
		}
		c.end(later)
	})
	c.end(later)
}
