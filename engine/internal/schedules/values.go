package schedules

import (
	"cmp"
	"encoding/binary"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// A value is keys.ValueVersion and then the fields of its type in their order: times as
// varints, other numbers and flags as uvarints, texts and lists after their length. Fields
// that later cluster versions have added are at the end, and are left out while they are zero.

// Schedule is a schedule without its writes.
type Schedule struct {
	ID         firn.ID
	Key, Actor string // Key is the stored one
	Time, Due  int64  // µs; Time is when it was set
	State      firn.ScheduleState
	Reason     firn.Kind     // why it was skipped or has failed
	Previous   firn.Position // Set of the schedule that had the key before; 0: none
	Set, Moved firn.Position // Previous < Set <= Moved
	Ended      firn.Position // 0 while it is pending, then not before Moved
	Failed     firn.Position // where it had failed, if it was cancelled after that
	Events     int
	Erased     bool // a cut has found it pending, but without its writes
	Streams    []string

	FirstSet firn.Position // Set of the first of the schedules that this one continues; 0: none
	Stop     Stop

	Recurrence firn.Recurrence
	Start      time.Time // see [firn.Series]
	Progress
}

func (s *Schedule) encode() []byte {
	b := append(append(make([]byte, 0, 128), keys.ValueVersion), s.ID[:]...)
	b = codec.AppendBytes(codec.AppendBytes(b, s.Key), s.Actor)
	b = binary.AppendVarint(binary.AppendVarint(b, s.Time), s.Due)
	b = appendNumbers(b, uint64(s.State), uint64(s.Reason))
	b = appendNumbers(b, s.Previous, s.Set, s.Moved, s.Ended, s.Failed)
	b = appendNumbers(b, uint64(s.Events), flag(s.Erased), uint64(len(s.Streams)))
	for _, stream := range s.Streams {
		b = codec.AppendBytes(b, stream)
	}
	if s.FirstSet > 0 || s.Stop.Since > 0 || s.recurs() {
		b = appendNumbers(b, s.FirstSet, s.Stop.Since, s.Stop.Event, firn.Position(s.Stop.Condition))
	}
	if s.recurs() {
		b = binary.AppendVarint(command.AppendRecurrence(b, s.Recurrence), record.Micros(s.Start))
		b = appendProgress(b, s.Progress)
	}
	return b
}

func readSchedule(r *codec.Reader) *Schedule {
	s := new(Schedule)
	copy(s.ID[:], r.Take(len(s.ID)))
	s.Key, s.Actor, s.Time, s.Due = string(r.Bytes()), string(r.Bytes()), r.Varint(), r.Varint()
	s.State, s.Reason = firn.ScheduleState(r.Uvarint()), firn.Kind(r.Uvarint())
	s.Previous, s.Set, s.Moved, s.Ended, s.Failed = position(r), position(r), position(r), position(r), position(r)
	s.Events, s.Erased = int(r.Uvarint32()), r.Uvarint() == 1
	for range r.Count() {
		s.Streams = append(s.Streams, string(r.Bytes()))
	}
	if len(r.Rest) > 0 {
		s.FirstSet, s.Stop = position(r), Stop{Since: position(r), Event: position(r), Condition: int(r.Uvarint32())}
	}
	if len(r.Rest) > 0 {
		s.Recurrence, s.Start, s.Progress = command.ReadRecurrence(r), record.Time(r.Varint()), readProgress(r)
	}
	if s.State == firn.ScheduleNone || s.State > firn.ScheduleFailed || s.Previous >= s.Set || s.Set > s.Moved || s.pending() != (s.Ended == 0) {
		r.Fail("state")
	}
	return s
}

// pending reports whether s is a pending schedule. s may be nil.
func (s *Schedule) pending() bool { return s != nil && s.State == firn.SchedulePending }

// open reports whether s is pending, or has failed and waits for somebody. s may be nil.
func (s *Schedule) open() bool { return s.pending() || s != nil && s.State == firn.ScheduleFailed }

func (s *Schedule) position() firn.Position { return cmp.Or(s.Ended, s.Moved) }

// result is the answer to an operation that has left s at a time. s may be nil.
func (s *Schedule) result(key string, now int64) firn.ScheduleResult {
	if s == nil {
		return firn.ScheduleResult{Key: key}
	}
	return firn.ScheduleResult{Key: key, ID: s.ID, State: s.State, Due: record.Time(s.Due), Position: s.position(), Overdue: s.pending() && s.Due <= now}
}

// info describes s, without its reason and its writes.
func (s *Schedule) info() firn.ScheduleInfo {
	return firn.ScheduleInfo{
		Key: givenKey(s.Key), ID: s.ID, State: s.State, Due: record.Time(s.Due), Position: s.position(),
		Actor: s.Actor, Streams: s.Streams, Events: s.Events, Recurrence: s.Recurrence, Fired: s.Fired, LastDue: s.lastDue(),
	}
}

func appendProgress(dst []byte, p Progress) []byte {
	return binary.AppendVarint(appendNumbers(dst, p.Fired), p.LastDue)
}

func readProgress(r *codec.Reader) Progress { return Progress{r.Uvarint(), r.Varint()} }

func (f *beforeFiring) encode() []byte {
	return appendProgress(binary.AppendVarint(appendNumbers([]byte{keys.ValueVersion}, f.Moved), f.Due), f.Progress)
}

func readFiring(r *codec.Reader) *beforeFiring {
	return &beforeFiring{position(r), r.Varint(), readProgress(r)}
}

// receipt is kept for good of each operation, to recognise its repetition and to take it
// back in a cut.
type receipt struct {
	Action     firn.ScheduleAction
	Key        string
	Set        firn.Position // of the schedule that it has set or found; 0: none
	Begin, End firn.Position // the head before and after its append
	Moved      firn.Position // if it has moved the schedule: Moved and Due before that
	Due        int64
	Given      given
	Doom       doom // only with a Given
}

func (c *receipt) encode() []byte {
	b := codec.AppendBytes(append(make([]byte, 0, 64), keys.ValueVersion, byte(c.Action)), c.Key)
	b = binary.AppendVarint(appendNumbers(b, c.Set, c.Begin, c.End, c.Moved), c.Due)
	if c.Given.Kind != givenNothing {
		b = binary.AppendVarint(append(b, c.Given.Kind), c.Given.Value)
	}
	if c.Doom.Cause != doomNone {
		b = appendNumbers(append(b, c.Doom.Cause), uint64(c.Doom.Index), uint64(c.Doom.Event))
	}
	return b
}

func readReceipt(r *codec.Reader) *receipt {
	c := &receipt{firn.ScheduleAction(r.Byte()), string(r.Bytes()), position(r), position(r), position(r), position(r), r.Varint(), given{}, doom{}}
	if len(r.Rest) > 0 {
		c.Given = given{r.Byte(), r.Varint()}
	}
	if len(r.Rest) > 0 {
		c.Doom = doom{r.Byte(), int(r.Uvarint32()), position(r)}
	}
	return c
}

// encode returns nil for a nil review.
func (v *Review) encode() []byte {
	if v == nil {
		return nil
	}
	b := appendNumbers([]byte{keys.ValueVersion}, v.Sweepable, v.Goal)
	return appendNumbers(codec.AppendBytes(b, v.Next), flag(v.Again))
}

func readReview(r *codec.Reader) *Review {
	return &Review{Sweepable: position(r), Goal: position(r), Next: string(r.Bytes()), Again: r.Uvarint() == 1}
}

// Totals are about all schedules. The zero value is not stored.
type Totals struct {
	Paused bool
	Keys   [firn.ScheduleFailed + 1]uint64 // by the state of their latest schedule; stored from SchedulePending on
}

func (t *Totals) open() uint64 { return t.Keys[firn.SchedulePending] + t.Keys[firn.ScheduleFailed] }

func (t *Totals) encode() []byte {
	if *t == (Totals{}) {
		return nil
	}
	return appendNumbers(append(make([]byte, 0, 32), keys.ValueVersion, byte(flag(t.Paused))), t.Keys[firn.SchedulePending:]...)
}

func readTotals(r *codec.Reader) (t Totals) {
	t.Paused = r.Uvarint() == 1
	for s := firn.SchedulePending; s <= firn.ScheduleFailed; s++ {
		t.Keys[s] = r.Uvarint()
	}
	return t
}

func encodeWrites(writes []command.Write) []byte {
	return command.AppendWrites(append(make([]byte, 0, 256), keys.ValueVersion), writes)
}

func encodeText(text string) []byte { return codec.AppendBytes([]byte{keys.ValueVersion}, text) }

func readText(r *codec.Reader) string { return string(r.Bytes()) }

// parse parses a whole value.
func parse[T any](key, value []byte, read func(*codec.Reader) T) (parsed T, err error) {
	r := codec.Reader{Rest: value}
	if r.Byte() == keys.ValueVersion {
		if v := read(&r); r.Done() {
			return v, nil
		}
	}
	return parsed, keys.DamagedValue(key, value)
}

func position(r *codec.Reader) firn.Position { return firn.Position(r.Uvarint()) }

func appendNumbers[T ~uint64](dst []byte, numbers ...T) []byte {
	for _, n := range numbers {
		dst = binary.AppendUvarint(dst, uint64(n))
	}
	return dst
}

func flag(set bool) uint64 {
	if set {
		return 1
	}
	return 0
}
