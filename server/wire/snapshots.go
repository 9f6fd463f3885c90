package wire

import "github.com/firndb/firn"

// Snapshots asks which snapshots are stored. The node answers with SnapshotList frames
// as far as the credit allows, then End.
//
//	[stream str, credit uint]
type Snapshots struct {
	Stream string // "": every stream that the caller may read
	Credit uint64 // bytes; see Credit
}

func (*Snapshots) Kind() Kind { return KindSnapshots }

func (m *Snapshots) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Snapshots) fields(c *codec) {
	later := c.begin(2)
	c.string(&m.Stream)
	c.uint(&m.Credit)
	c.end(later)
}

// SnapshotList is a part of the answer to Snapshots, which is sorted by stream, version
// and revision.
//
//	[array of [stream str, fold str, version bin, revision uint, bytes uint, needed bool, partial bool]]
//
// partial is left out if it is unknown.
type SnapshotList struct{ Snapshots []SnapshotInfo }

// SnapshotInfo describes a stored snapshot.
type SnapshotInfo struct {
	Stream   string
	Fold     string
	Version  firn.FoldVersion // as stored, which for a client's own fold is not the one it gave
	Revision firn.Revision
	Bytes    uint64
	Needed   bool // it stands for truncated or expired events, so it cannot be computed again

	// Partial says that the state lacks events which were hidden when it was computed, and Whole that
	// it lacks none. Neither is set if the snapshot is corrupt, or the node is of a release that does not say.
	Partial, Whole bool
}

func (*SnapshotList) Kind() Kind { return KindSnapshotList }

func (m *SnapshotList) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SnapshotList) fields(c *codec) {
	later := c.begin(1)
	list(c, &m.Snapshots, anyNumber, func(s *SnapshotInfo) {
		later := c.beginWith(6, oneIf(s.Partial || s.Whole))
		c.string(&s.Stream)
		c.string(&s.Fold)
		c.foldVersion(&s.Version)
		c.revision(&s.Revision)
		c.uint(&s.Bytes)
		c.bool(&s.Needed)
		if later > 0 {
			c.bool(&s.Partial)
			if c.reading {
				s.Whole = !s.Partial
			}
			later--
		}
		c.end(later)
	})
	c.end(later)
}

// RemoveSnapshots removes snapshots of a stream. The answer is Counted.
//
//	[stream str, fold str, force bool]
type RemoveSnapshots struct {
	Stream string
	Fold   string // "": of every fold
	Force  bool   // also those that are needed; see [SnapshotInfo]
}

func (*RemoveSnapshots) Kind() Kind { return KindRemoveSnapshots }

func (m *RemoveSnapshots) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *RemoveSnapshots) fields(c *codec) {
	later := c.begin(3)
	c.string(&m.Stream)
	c.string(&m.Fold)
	c.bool(&m.Force)
	c.end(later)
}
