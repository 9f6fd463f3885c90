package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Snapshot stores a fold's state of one stream at one revision.
//
//	actor     uvarint length, bytes
//	stream    uvarint length, bytes
//	fold      uvarint length, bytes
//	version   16 bytes
//	revision  uvarint
//	marks     1 byte, see [SnapshotMarks]
//	state     uvarint length, bytes
//	read at   uvarint, only if above 0; since VersionErasure
type Snapshot struct {
	Actor    []byte
	Stream   []byte
	Fold     []byte
	Version  firn.FoldVersion
	Revision firn.Revision
	Partial  bool
	State    []byte
	ReadAt   firn.Position // see [firn.Snapshot]

	Exact, Rounded bool          // see [SnapshotMarks]
	Checked        SnapshotMarks // MarkCheckedRules, MarkCheckedSteps, both or none
}

// SnapshotMarks say how a state was computed. Before VersionExactRules there is only MarkPartial.
type SnapshotMarks byte

// The marks.
const (
	MarkPartial SnapshotMarks = 1 // the stream's beginning was hidden
	MarkExact   SnapshotMarks = 2 // by rules or upcasters whose results have changed with VersionExactRules
	MarkRounded SnapshotMarks = 4 // they have lost digits; see [firn.Snapshot]

	// Since VersionCheckedRules.
	MarkCheckedRules SnapshotMarks = 8  // by rules that fail where lenient ones would not
	MarkCheckedSteps SnapshotMarks = 16 // likewise, by steps of upcasters

	checkedMarks = MarkCheckedRules | MarkCheckedSteps
	allMarks     = MarkPartial | MarkExact | MarkRounded | checkedMarks
)

// Has reports whether a mark is set.
func (m SnapshotMarks) Has(mark SnapshotMarks) bool { return m&mark != 0 }

// Known reports whether this release knows all the marks.
func (m SnapshotMarks) Known() bool { return m&^allMarks == 0 }

// Marks returns the snapshot's marks.
func (s *Snapshot) Marks() (marks SnapshotMarks) {
	if s.Partial {
		marks |= MarkPartial
	}
	if s.Exact {
		marks |= MarkExact
	}
	if s.Rounded {
		marks |= MarkRounded
	}
	return marks | s.Checked
}

func (*Snapshot) kind() Kind { return KindSnapshot }

func (s *Snapshot) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, s.Actor)
	dst = codec.AppendBytes(dst, s.Stream)
	dst = codec.AppendBytes(dst, s.Fold)
	dst = append(dst, s.Version[:]...)
	dst = binary.AppendUvarint(dst, uint64(s.Revision))
	dst = codec.AppendBytes(append(dst, byte(s.Marks())), s.State)
	if s.ReadAt == 0 {
		return dst
	}
	return binary.AppendUvarint(dst, uint64(s.ReadAt))
}

func (s *Snapshot) parseBody(r *codec.Reader) {
	s.Actor = r.Bytes()
	s.Stream = r.Bytes()
	s.Fold = r.Bytes()
	copy(s.Version[:], r.Take(len(s.Version)))
	s.Revision = firn.Revision(r.Uvarint())
	marks := SnapshotMarks(r.Byte())
	if !marks.Known() {
		r.Fail("marks")
	}
	s.Partial, s.Exact, s.Rounded = marks.Has(MarkPartial), marks.Has(MarkExact), marks.Has(MarkRounded)
	s.Checked = marks & checkedMarks
	if s.State = r.Bytes(); len(r.Rest) > 0 {
		if s.ReadAt = firn.Position(r.Uvarint()); s.ReadAt == 0 {
			r.Fail("read at")
		}
	}
}
