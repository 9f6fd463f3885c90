package command

import (
	"encoding/binary"
	"math"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Scavenge makes everything that is hidden at its position gone, for reads as
// of any point. After it, each node may remove the bytes.
//
//	actor  uvarint length, bytes
//	id     16 bytes, of the event that will record it
type Scavenge struct {
	Actor []byte
	ID    firn.ID
}

func (*Scavenge) kind() Kind { return KindScavenge }

func (s *Scavenge) appendBody(dst []byte) []byte {
	return append(codec.AppendBytes(dst, s.Actor), s.ID[:]...)
}

func (s *Scavenge) parseBody(r *codec.Reader) {
	s.Actor = r.Bytes()
	copy(s.ID[:], r.Take(len(s.ID)))
}

// ScavengeAt is a Scavenge that judges by a time of its own which events are too
// old, and not by the store's, which may be ahead of every clock.
//
//	time  uvarint, µs since 1970, at least 1
//	then as Scavenge
//	salt  16 bytes, unless they are all 0; since VersionNoDigests
//	kept  if there is one, which needs a salt; since VersionHolds
type ScavengeAt struct {
	Micros int64
	Scavenge

	// Salt is random, and stored nowhere but in the Raft log. The hash chain covers it, so
	// once the entry is purged nobody can compute the chain from guesses of earlier events.
	Salt firn.ID

	Kept *Kept // nil: all that is hidden goes
}

func (*ScavengeAt) kind() Kind { return KindScavengeAt }

func (s *ScavengeAt) appendBody(dst []byte) []byte {
	dst = s.Scavenge.appendBody(binary.AppendUvarint(dst, uint64(s.Micros)))
	if s.Salt.IsZero() {
		return dst
	}
	if dst = append(dst, s.Salt[:]...); s.Kept == nil {
		return dst
	}
	return s.Kept.Append(dst)
}

func (s *ScavengeAt) parseBody(r *codec.Reader) {
	micros := r.Uvarint()
	if micros == 0 || micros > math.MaxInt64 {
		r.Fail("time")
	}
	s.Micros = int64(micros)
	s.Scavenge.parseBody(r)
	if len(r.Rest) > 0 {
		if copy(s.Salt[:], r.Take(len(s.Salt))); s.Salt.IsZero() {
			r.Fail("salt")
		}
	}
	if len(r.Rest) > 0 {
		s.Kept = ReadKept(r)
	}
}
