package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Erase is one step of an erasure. It appends an event to [firn.ErasuresStream], and makes
// the changes that the leader has computed. The engine knows no rule for personal data.
//
//	actor      uvarint length, bytes
//	id         16 bytes
//	unchanged  an expectation, as in Append
//	defined    uvarint
//	type       uvarint length, bytes
//	data       uvarint length, bytes
//	erasure    16 bytes
//	subject    uvarint length, bytes
//	tombstone  uvarint length, bytes
//	events     uvarint count, then each: stream and record, each uvarint length, bytes
//	schedules  uvarint count, then each: stored key, uvarint length, bytes · set, uvarint ·
//	           cancel, 1 byte · writes, as in Append
//	review     1 byte, 0 or 1
//	salt       16 bytes
//	snapshots  only if there are any, or a later field: uvarint count, then each: stream, uvarint
//	           length, bytes · last, uvarint
//	tombstones only if there are any, or a later field: uvarint count, then each: uvarint length, bytes
//	accepted   only if it is set, or there are reasons: 1 byte, 0 or 1
//	reasons    only if there are any: uvarint count, then each: group, uvarint length, bytes · state,
//	           1 byte · queued, 1 byte · position, uvarint · stream, uvarint length, bytes
type Erase struct {
	Actor []byte
	ID    firn.ID // of the event; those of further events derive from it

	// The step is refused unless the store is as the leader has read it. So two erasures of
	// one event cannot undo each other.
	Unchanged firn.Expectation // of firn.ErasuresStream
	Defined   firn.Position    // of the newest definition

	Type, Data []byte // of the event

	Erasure firn.ID // with Subject, what followers are told
	Subject []byte

	Tombstone []byte // a stream that is erased as a whole; empty: none
	Events    []Replacement
	Schedules []ScheduleReplacement
	Snapshots []SnapshotRemoval

	// Review has the conditions of schedules judged, before events lose tags.
	Review bool

	// Salt begins a purge, unless it is zero. It seals the open layer, and does to the hash
	// chain what [ScavengeAt.Salt] does.
	Salt firn.ID

	Tombstones [][]byte // further streams like Tombstone; since VersionTenantErasure

	// Accepted tombstones streams although their category is permanent. The erasure was accepted while
	// it was not: earlier, or in the history that a restore has left. Since VersionConstraints.
	Accepted bool

	Reasons []ReasonRemoval // since VersionErasedReasons
}

// ReasonRemoval removes the reason that a consumer gave for a failure, if the group still has the [Aside].
type ReasonRemoval struct {
	Group    string
	State    AsideState
	Queued   bool
	Position firn.Position
	Stream   []byte
}

// Replacement is the whole record that an event has from now on.
type Replacement struct{ Stream, Record []byte }

// ScheduleReplacement is the writes that a schedule has from now on.
type ScheduleReplacement struct {
	Key    string        // as stored
	Set    firn.Position // where the schedule was set
	Cancel bool          // if it is pending or has failed
	Writes []Write
}

// SnapshotRemoval removes all snapshots of a stream, because they cover events up to a revision
// that are gone. Followers are told that these were erased.
type SnapshotRemoval struct {
	Stream []byte
	Last   firn.Revision
}

func (*Erase) kind() Kind { return KindErase }

func (e *Erase) appendBody(dst []byte) []byte {
	dst = append(codec.AppendBytes(dst, e.Actor), e.ID[:]...)
	dst = binary.AppendUvarint(appendExpectation(dst, e.Unchanged), uint64(e.Defined))
	dst = codec.AppendBytes(codec.AppendBytes(dst, e.Type), e.Data)
	dst = codec.AppendBytes(append(dst, e.Erasure[:]...), e.Subject)
	dst = binary.AppendUvarint(codec.AppendBytes(dst, e.Tombstone), uint64(len(e.Events)))
	for _, r := range e.Events {
		dst = codec.AppendBytes(codec.AppendBytes(dst, r.Stream), r.Record)
	}
	dst = binary.AppendUvarint(dst, uint64(len(e.Schedules)))
	for _, s := range e.Schedules {
		dst = binary.AppendUvarint(codec.AppendBytes(dst, s.Key), uint64(s.Set))
		dst = AppendWrites(appendYes(dst, s.Cancel), s.Writes)
	}
	dst = append(appendYes(dst, e.Review), e.Salt[:]...)
	hasAccepted := e.Accepted || len(e.Reasons) > 0
	if len(e.Snapshots)+len(e.Tombstones) > 0 || hasAccepted {
		dst = binary.AppendUvarint(dst, uint64(len(e.Snapshots)))
	}
	for _, s := range e.Snapshots {
		dst = binary.AppendUvarint(codec.AppendBytes(dst, s.Stream), uint64(s.Last))
	}
	if len(e.Tombstones) > 0 || hasAccepted {
		dst = binary.AppendUvarint(dst, uint64(len(e.Tombstones)))
	}
	for _, stream := range e.Tombstones {
		dst = codec.AppendBytes(dst, stream)
	}
	if hasAccepted {
		dst = appendYes(dst, e.Accepted)
	}
	if len(e.Reasons) > 0 {
		dst = binary.AppendUvarint(dst, uint64(len(e.Reasons)))
	}
	for _, r := range e.Reasons {
		dst = appendYes(append(codec.AppendBytes(dst, r.Group), byte(r.State)), r.Queued)
		dst = codec.AppendBytes(binary.AppendUvarint(dst, uint64(r.Position)), r.Stream)
	}
	return dst
}

func (e *Erase) parseBody(r *codec.Reader) {
	e.Actor = r.Bytes()
	copy(e.ID[:], r.Take(len(e.ID)))
	e.Unchanged, e.Defined = readExpectation(r), firn.Position(r.Uvarint())
	e.Type, e.Data = r.Bytes(), r.Bytes()
	copy(e.Erasure[:], r.Take(len(e.Erasure)))
	e.Subject, e.Tombstone = r.Bytes(), r.Bytes()
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		e.Events = append(e.Events, Replacement{r.Bytes(), r.Bytes()})
	}
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		e.Schedules = append(e.Schedules, ScheduleReplacement{string(r.Bytes()), firn.Position(r.Uvarint()), readYes(r), ReadScheduled(r)})
	}
	e.Review = readYes(r)
	copy(e.Salt[:], r.Take(len(e.Salt)))
	if len(r.Rest) == 0 {
		return
	}
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		e.Snapshots = append(e.Snapshots, SnapshotRemoval{r.Bytes(), firn.Revision(r.Uvarint())})
	}
	if len(r.Rest) == 0 {
		if len(e.Snapshots) == 0 {
			r.Fail("snapshots")
		}
		return
	}
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		e.Tombstones = append(e.Tombstones, r.Bytes())
	}
	if len(r.Rest) == 0 {
		if len(e.Tombstones) == 0 {
			r.Fail("tombstones")
		}
		return
	}
	if e.Accepted = readYes(r); e.Accepted && len(r.Rest) == 0 {
		return
	}
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		e.Reasons = append(e.Reasons, ReasonRemoval{string(r.Bytes()), AsideState(r.Byte()), readYes(r), firn.Position(r.Uvarint()), r.Bytes()})
	}
	if len(e.Reasons) == 0 {
		r.Fail("reasons")
	}
}

func appendYes(dst []byte, yes bool) []byte {
	if yes {
		return append(dst, 1)
	}
	return append(dst, 0)
}

func readYes(r *codec.Reader) bool {
	b := r.Byte()
	if b > 1 {
		r.Fail("flag")
	}
	return b == 1
}
