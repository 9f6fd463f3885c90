package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Fire fires schedules, each as an append of its own. It leaves alone those that are
// not due by the time of the entry, or have changed since the leader saw them. Its result
// lists the others in Appended.Schedules.
//
//	defined  uvarint
//	firings  uvarint count, then each:
//	         key       uvarint length, bytes
//	         position  uvarint
//	         refusal   1 byte, a kind of error; unless 0, its message: uvarint length, bytes
//	advances to the end, in order, each: the index of a firing, uvarint; its [Advance]
//	dated    if so: the number of firings again, uvarint
type Fire struct {
	// Defined is a fingerprint of the definitions by which the leader has checked rights
	// and schemas. If they have changed, nothing fires.
	Defined uint64
	Firings []Firing

	// Dated says that events without a time of their own have occurred when they were due. It is
	// false only in entries from before VersionPeriods.
	Dated bool
}

// Firing names a schedule that is due.
type Firing struct {
	Key      string        // as it is stored; see [ScheduleOp]
	Position firn.Position // at which it was set or last moved
	Refusal  *firn.Error   // why its events must not be appended, by the leader's checks
	Advance  *Advance      // if it recurs
}

func (*Fire) kind() Kind { return KindFire }

func (f *Fire) appendBody(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, f.Defined)
	dst = binary.AppendUvarint(dst, uint64(len(f.Firings)))
	for _, x := range f.Firings {
		dst = binary.AppendUvarint(codec.AppendBytes(dst, x.Key), uint64(x.Position))
		dst = appendRefusal(dst, x.Refusal)
	}
	return f.appendAdvances(dst)
}

func appendRefusal(dst []byte, refusal *firn.Error) []byte {
	if refusal == nil {
		return append(dst, 0)
	}
	return codec.AppendBytes(append(dst, byte(refusal.Kind)), refusal.Message)
}

func readRefusal(r *codec.Reader) *firn.Error {
	kind := firn.Kind(r.Byte())
	if kind == 0 {
		return nil
	}
	return &firn.Error{Kind: kind, Message: string(r.Bytes())}
}

func (f *Fire) parseBody(r *codec.Reader) {
	f.Defined = r.Uvarint()
	for n := r.Count(); n > 0 && r.Failed == ""; n-- {
		f.Firings = append(f.Firings, Firing{Key: string(r.Bytes()), Position: firn.Position(r.Uvarint()), Refusal: readRefusal(r)})
	}
	f.readAdvances(r)
}

// PauseSchedules pauses or resumes the firing of all schedules.
//
//	paused  1 byte, 0 or 1
type PauseSchedules struct{ Paused bool }

func (*PauseSchedules) kind() Kind { return KindPauseSchedules }

func (p *PauseSchedules) appendBody(dst []byte) []byte {
	if p.Paused {
		return append(dst, 1)
	}
	return append(dst, 0)
}

func (p *PauseSchedules) parseBody(r *codec.Reader) {
	paused := r.Byte()
	if p.Paused = paused == 1; paused > 1 {
		r.Fail("flag")
	}
}

// ReviewSchedules takes the next step of the review of schedules that is under way, if
// there is one. It then has no body.
//
//	key  only if there is one: uvarint length, bytes
type ReviewSchedules struct {
	Key string // the stored key of one schedule to review instead; since VersionSingleReviews
}

func (*ReviewSchedules) kind() Kind { return KindReviewSchedules }

func (v *ReviewSchedules) appendBody(dst []byte) []byte {
	if v.Key == "" {
		return dst
	}
	return codec.AppendBytes(dst, v.Key)
}

func (v *ReviewSchedules) parseBody(r *codec.Reader) {
	if len(r.Rest) == 0 {
		return
	}
	if v.Key = string(r.Bytes()); v.Key == "" {
		r.Fail("key")
	}
}
