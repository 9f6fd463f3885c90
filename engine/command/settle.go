package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Settle moves a consumer group forward by one step. It contains the group's
// progress after the answers that its coordinator on the leader has collected.
// It is refused unless it follows the group's last step, so a coordinator with
// old information changes nothing.
//
//	group     uvarint length, bytes
//	created   uvarint, position of the group's first definition
//	step      uvarint, one above the step that this one builds on
//	rewind    1 byte: 1, the group starts again after through; else 0
//	through   uvarint, position: up to here every event was looked at
//	open      uvarint count, then each: uvarint, position less the one before
//	counts    see Counts, uvarint each
//	removed   uvarint count, then each: see Aside, only up to the flags
//	added     uvarint count, then each: see Aside
//	hidden    uvarint, only if it or since is above 0; since VersionHiddenCount
//	since     uvarint, only if above 0; since VersionRedelivery
type Settle struct {
	Group   []byte
	Created firn.Position
	Step    uint64
	Rewind  bool
	Through firn.Position
	Open    []firn.Position // at or below Through, neither settled nor set aside; in ascending order
	Counts  Counts
	Removed []Aside // as they were before
	Added   []Aside
	Hidden  uint64 // events so far that were hidden before the group handled them

	Since firn.Position // from here on, the group leaves out no event; 0: unchanged
}

// Counts are the numbers of a group's asides.
type Counts struct {
	Due      uint64 // waiting for their delivery
	Retrying uint64 // of these, after a failed attempt
	Parked   uint64
	Waiting  uint64 // of the parked ones, those that hold their stream
}

// Add counts an aside.
func (c *Counts) Add(a *Aside) { c.change(a, 1) }

// Remove is the inverse of Add.
func (c *Counts) Remove(a *Aside) { c.change(a, ^uint64(0)) }

func (c *Counts) change(a *Aside, by uint64) {
	switch a.State {
	case AsideParked:
		c.Parked += by
		if a.Holds {
			c.Waiting += by
		}
	case AsideQueued:
		c.Due += by
	case AsideDue:
		if !a.Queued { // else its AsideQueued counts
			c.Due += by
		}
		if a.Attempts > 0 {
			c.Retrying += by
		}
	}
}

// Aside is an event that a group has set aside, so that it can deliver the
// events after it. If it holds its stream, all later events of the stream wait
// for it.
//
//	state     1 byte
//	position  uvarint
//	due       uvarint, µs since 1970
//	stream    uvarint length, bytes
//	flags     1 byte: 1 holds · 2 replay · 4 queued · 8 settled
//	revision  uvarint
//	attempts  uvarint
//	parked    uvarint, µs since 1970
//	reason    uvarint length, bytes
type Aside struct {
	State    AsideState
	Position firn.Position // of the event; for a stream that catches up, its next event is not before this position
	Due      uint64        // µs: when to deliver it; 0: at once
	Stream   []byte
	Holds    bool // the stream's later events wait for this one
	Replay   bool // it was parked or passed before
	Queued   bool // it is due or parked, and has come from its stream's queue
	Settled  bool // it was settled before its redelivery, so a rewind that cancels it leaves nothing out

	Revision uint64 // of the event; for a stream that catches up, its next event is not before this revision
	Attempts uint32 // number of failed ones
	Parked   uint64 // µs: when it was parked
	Reason   []byte // of the last failure
}

// AsideState is what an aside waits for.
type AsideState uint8

// The states. New ones are only added at the end.
const (
	AsideDue    AsideState = 1 // waits for the time of its delivery
	AsideParked AsideState = 2 // waits until somebody replays or drops it

	// Since VersionRedelivery.
	AsideQueued  AsideState = 3 // is delivered outside its stream's order; the first of a stream also has an AsideDue
	AsideAhead   AsideState = 4 // was delivered while its stream was held, so the stream continues without it
	AsideDropped AsideState = 5 // was parked and given up
)

// Known reports whether a cluster version has the state.
func (s AsideState) Known(version uint64) bool {
	if version < VersionRedelivery {
		return s == AsideDue || s == AsideParked
	}
	return s >= AsideDue && s <= AsideDropped
}

const (
	asideHolds   = 1
	asideReplay  = 2
	asideQueued  = 4
	asideSettled = 8
)

func (*Settle) kind() Kind { return KindSettle }

func (s *Settle) appendBody(dst []byte) []byte {
	dst = codec.AppendBytes(dst, s.Group)
	dst = binary.AppendUvarint(dst, uint64(s.Created))
	dst = binary.AppendUvarint(dst, s.Step)
	rewind := byte(0)
	if s.Rewind {
		rewind = 1
	}
	dst = binary.AppendUvarint(append(dst, rewind), uint64(s.Through))
	dst = AppendOpen(dst, s.Open)
	for _, n := range []uint64{s.Counts.Due, s.Counts.Retrying, s.Counts.Parked, s.Counts.Waiting} {
		dst = binary.AppendUvarint(dst, n)
	}
	dst = binary.AppendUvarint(dst, uint64(len(s.Removed)))
	for i := range s.Removed {
		dst = s.Removed[i].appendHead(dst)
	}
	dst = binary.AppendUvarint(dst, uint64(len(s.Added)))
	for i := range s.Added {
		a := &s.Added[i]
		dst = binary.AppendUvarint(a.appendHead(dst), a.Revision)
		dst = binary.AppendUvarint(dst, uint64(a.Attempts))
		dst = binary.AppendUvarint(dst, a.Parked)
		dst = codec.AppendBytes(dst, a.Reason)
	}
	return AppendGroupTail(dst, s.Hidden, s.Since)
}

// AppendHidden appends a group's count of hidden events as the last field. 0 is left
// out, so that earlier releases can read what has no count.
func AppendHidden(dst []byte, n uint64) []byte {
	if n == 0 {
		return dst
	}
	return binary.AppendUvarint(dst, n)
}

// ReadHidden is the inverse of AppendHidden.
func ReadHidden(r *codec.Reader) (n uint64) {
	if len(r.Rest) == 0 {
		return 0
	}
	if n = r.Uvarint(); n == 0 {
		r.Fail("hidden")
	}
	return n
}

// AppendGroupTail is like AppendHidden, and also appends [Settle.Since] if that is above 0.
func AppendGroupTail(dst []byte, hidden uint64, since firn.Position) []byte {
	if since == 0 {
		return AppendHidden(dst, hidden)
	}
	return binary.AppendUvarint(binary.AppendUvarint(dst, hidden), uint64(since))
}

// ReadGroupTail is the inverse of AppendGroupTail.
func ReadGroupTail(r *codec.Reader) (hidden uint64, since firn.Position) {
	if _, size := binary.Uvarint(r.Rest); size == len(r.Rest) {
		return ReadHidden(r), 0
	}
	hidden, since = r.Uvarint(), firn.Position(r.Uvarint())
	if since == 0 {
		r.Fail("since")
	}
	return hidden, since
}

// AppendOpen appends positions in ascending order, in the format described at
// [Settle].
func AppendOpen(dst []byte, open []firn.Position) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(open)))
	before := firn.Position(0)
	for _, p := range open {
		dst = binary.AppendUvarint(dst, uint64(p-before))
		before = p
	}
	return dst
}

func (a *Aside) appendHead(dst []byte) []byte {
	dst = binary.AppendUvarint(append(dst, byte(a.State)), uint64(a.Position))
	dst = codec.AppendBytes(binary.AppendUvarint(dst, a.Due), a.Stream)
	return append(dst, a.Flags())
}

// Flags returns Holds, Replay, Queued and Settled as one byte.
func (a *Aside) Flags() (flags byte) {
	if a.Holds {
		flags |= asideHolds
	}
	if a.Replay {
		flags |= asideReplay
	}
	if a.Queued {
		flags |= asideQueued
	}
	if a.Settled {
		flags |= asideSettled
	}
	return flags
}

// SetFlags is the inverse of Flags. ok is false for a byte that Flags never
// returns.
func (a *Aside) SetFlags(flags byte) (ok bool) {
	a.Holds, a.Replay, a.Queued = flags&asideHolds > 0, flags&asideReplay > 0, flags&asideQueued > 0
	a.Settled = flags&asideSettled > 0
	return flags == a.Flags()
}

func (s *Settle) parseBody(r *codec.Reader) {
	s.Group = r.Bytes()
	s.Created, s.Step = firn.Position(r.Uvarint()), r.Uvarint()
	rewind := r.Byte()
	if rewind > 1 {
		r.Fail("rewind")
	}
	s.Rewind = rewind == 1
	s.Through = firn.Position(r.Uvarint())
	s.Open = make([]firn.Position, r.Count())
	before := firn.Position(0)
	for i := range s.Open {
		s.Open[i] = before + firn.Position(r.Uvarint())
		before = s.Open[i]
	}
	s.Counts = Counts{r.Uvarint(), r.Uvarint(), r.Uvarint(), r.Uvarint()}
	s.Removed = make([]Aside, r.Count())
	for i := range s.Removed {
		s.Removed[i].parseHead(r)
	}
	s.Added = make([]Aside, r.Count())
	for i := range s.Added {
		a := &s.Added[i]
		a.parseHead(r)
		a.Revision = r.Uvarint()
		attempts := r.Uvarint()
		if attempts > 1<<32-1 {
			r.Fail("attempts")
		}
		a.Attempts, a.Parked, a.Reason = uint32(attempts), r.Uvarint(), r.Bytes()
	}
	s.Hidden, s.Since = ReadGroupTail(r)
}

func (a *Aside) parseHead(r *codec.Reader) {
	a.State, a.Position, a.Due = AsideState(r.Byte()), firn.Position(r.Uvarint()), r.Uvarint()
	a.Stream = r.Bytes()
	if !a.SetFlags(r.Byte()) {
		r.Fail("flags")
	}
}
