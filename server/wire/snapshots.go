package wire

import "github.com/firndb/firn"

// Snapshots asks which snapshots are stored. The node answers with SnapshotList frames
// as far as the credit allows, then End.
type Snapshots struct {
	Stream string // "": every stream that the caller may read
	Credit uint64 // bytes; see Credit
}

func (*Snapshots) Kind() Kind { return KindSnapshots }

// SnapshotList is a part of the answer to Snapshots, which is sorted by stream, version
// and revision.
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

// RemoveSnapshots removes snapshots of a stream. The answer is Counted.
type RemoveSnapshots struct {
	Stream string
	Fold   string // "": of every fold
	Force  bool   // also those that are needed; see [SnapshotInfo]
}

func (*RemoveSnapshots) Kind() Kind { return KindRemoveSnapshots }

// snapshotInfo leaves out partial if that is unknown.
//
//	snapshot info = [stream str, fold str, version bin of 16 bytes, revision uint, bytes uint,
//	                 needed bool; partial bool]
func (c *codec) snapshotInfo(s *SnapshotInfo) {
	outer := c.begin(length(6, s.Partial || s.Whole))
	c.string(&s.Stream)
	c.string(&s.Fold)
	c.fixed(s.Version[:], "version of the fold: it is not 16 bytes")
	c.revision(&s.Revision)
	c.uint(&s.Bytes)
	c.bool(&s.Needed)
	isKnown := c.left > 0
	if c.bool(&s.Partial); isKnown && c.reading {
		s.Whole = !s.Partial
	}
	c.end(outer)
}
