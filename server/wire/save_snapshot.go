package wire

import "github.com/firndb/firn"

// SaveSnapshot saves a snapshot. The answer is Done.
//
//	[stream str, fold str, version bin, revision uint, partial bool, state bin, read at uint, rounded bool]
type SaveSnapshot struct{ Snapshot firn.Snapshot }

func (*SaveSnapshot) Kind() Kind { return KindSaveSnapshot }

func (m *SaveSnapshot) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SaveSnapshot) fields(c *codec) {
	s := &m.Snapshot
	later := c.beginWith(6, max(oneIf(s.ReadAt != 0), 2*oneIf(s.Rounded)))
	c.string(&s.Stream)
	c.string(&s.Fold)
	c.foldVersion(&s.Version)
	c.revision(&s.Revision)
	c.bool(&s.Partial)
	c.bin(&s.State)
	if later > 0 {
		c.position(&s.ReadAt)
		later--
	}
	if later > 0 {
		c.bool(&s.Rounded)
		later--
	}
	c.end(later)
}
