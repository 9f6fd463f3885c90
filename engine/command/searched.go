package command

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
	"github.com/firndb/firn/internal/fixedtext"
)

// Searched is an item together with what its proposer has found in the archive, which Apply
// does not read, and among the other events.
//
//	item      an Append of any kind, a Fire, a ReviewSchedules or a Define of any kind, with its kind and length
//	epoch     uvarint
//	time      uvarint, µs
//	findings  uvarint count, then each: question, 16 bytes · position, uvarint. Unless that is 0:
//	          revision and time, uvarint each · stream and type, each uvarint length, bytes · id, 16 bytes
//	cleared   nothing, or a [Cleared]
type Searched struct {
	Item     Item
	Epoch    uint64 // of the archive when it was searched. It grows with whatever could change a finding
	Micros   int64  // the time by which ages were judged
	Findings []Finding
	Cleared  Cleared
}

// Question is a digest of what was searched for.
type Question [16]byte

// Finding is the first archived event that answers a question.
type Finding struct {
	Question     Question
	Position     firn.Position // 0: there is none
	Revision     firn.Revision
	Micros       int64
	Stream, Type string
	ID           firn.ID
}

var searchedKinds = []Kind{KindAppend, KindAppendAt, KindAppendHistory, KindFire, KindReviewSchedules, KindDefine, KindDefineAll}

func (*Searched) kind() Kind { return KindSearched }

func (s *Searched) appendBody(dst []byte) []byte {
	item := AppendItem(nil, s.Item)
	dst = append(slices.Grow(dst, len(item)+conditionBytes), item...)
	dst = binary.AppendUvarint(dst, s.Epoch)
	dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(s.Micros)), uint64(len(s.Findings)))
	for i := range s.Findings {
		f := &s.Findings[i]
		if dst = binary.AppendUvarint(append(dst, f.Question[:]...), uint64(f.Position)); f.Position == 0 {
			continue
		}
		dst = binary.AppendUvarint(binary.AppendUvarint(dst, uint64(f.Revision)), uint64(f.Micros))
		dst = append(codec.AppendBytes(codec.AppendBytes(dst, f.Stream), f.Type), f.ID[:]...)
	}
	return s.Cleared.append(dst)
}

func (s *Searched) parseBody(r *codec.Reader) {
	if s.Item = readInner(r, searchedKinds); s.Item == nil {
		return
	}
	s.Epoch, s.Micros = r.Uvarint(), int64(r.Uvarint())
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		var f Finding
		copy(f.Question[:], r.Take(len(f.Question)))
		if f.Position = firn.Position(r.Uvarint()); f.Position > 0 {
			f.Revision, f.Micros = firn.Revision(r.Uvarint()), int64(r.Uvarint())
			f.Stream, f.Type = string(r.Bytes()), string(r.Bytes())
			copy(f.ID[:], r.Take(len(f.ID)))
		}
		s.Findings = append(s.Findings, f)
	}
	s.Cleared.parse(r)
}

// Stale returns the refusal of an item that lacks a finding, or has an outdated one.
func Stale() *firn.Error { return &firn.Error{Kind: firn.ErrBusy, Message: fixedtext.ArchiveChanged} }

// IsStale reports whether an error is [Stale].
func IsStale(err error) bool {
	e, ok := errors.AsType[*firn.Error](err)
	return ok && e != nil && e.Kind == firn.ErrBusy && e.Message == fixedtext.ArchiveChanged
}
