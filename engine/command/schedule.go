package command

import (
	"cmp"
	"context"
	"encoding/binary"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// ScheduleOp is the part of an Append that sets, moves or cancels a schedule.
//
//	action       1 byte
//	flags        1 byte: 1 has a moment, 2 has a duration, 4 requires pending, 8 limited,
//	             16 has a target, 32 recurs, 64 follows, 128 seen
//	id           16 bytes
//	key          uvarint length, bytes
//	target       if flagged: uvarint length, bytes
//	moment       if flagged: varint, µs since 1970
//	duration     if flagged: varint, ns
//	recurrence   if flagged: see [AppendRecurrence]; then first: varint, µs since 1970
//	follows      if flagged: varint, µs since 1970
//	seen         if flagged: uvarint
//	correlation  uvarint length, bytes
//	causation    uvarint length, bytes
//	allowed      uvarint count, then each: uvarint length, bytes
//	writes       as in Append, without operations on schedules
type ScheduleOp struct {
	firn.ScheduleOp         // its Writes are nil
	Writes          []Write // the records have the ids and causes that firn.ScheduleOp.Completed gives

	// If Limited, the schedule that the key has when the operation is applied must not
	// append to other streams than these, which are sorted. The service sets both when
	// it checks the caller's rights.
	Limited bool
	Allowed []string

	// Target is the key under which the schedule is stored, if that is not Key: because
	// several schedules have Key, or Key is the schedule's id. The service sets it.
	Target string

	// The service sets these from the [firn.SchedulePlan] of a recurring setting. Warning is not in the log,
	// and neither are DueIsDate and UntilIsDate. Without Follows, Apply computes the First of an interval itself.
	First, Follows time.Time
	Warning        string

	// Seen is the position of the schedule as the caller has seen it; 0: none. The operation is refused if
	// the schedule has changed since, other than by recurring.
	Seen firn.Position
}

// StoredKey returns the key under which the operation's schedule is stored.
func (op *ScheduleOp) StoredKey() string { return cmp.Or(op.Target, op.Key) }

const (
	flagMoment = 1 << iota
	flagDuration
	flagPending
	flagLimited
	flagTarget
	flagRecurs
	flagFollows
	flagSeen
)

// HasSchedules reports whether one of the writes is an operation on a schedule.
func HasSchedules(writes []Write) bool {
	for i := range writes {
		if writes[i].Schedule != nil {
			return true
		}
	}
	return false
}

// EncodeWrites completes, checks and encodes the parts of an append.
func EncodeWrites(ctx context.Context, writes []firn.Write) ([]Write, error) {
	encoded := make([]Write, len(writes))
	var first []firn.Write // the first write with drafts, so that not every operation searches for it
	for i := range writes {
		if len(writes[i].Drafts) > 0 {
			first = writes[i : i+1]
			break
		}
	}
	for i := range writes {
		w := &writes[i]
		err := w.Check()
		if err != nil {
			return nil, err
		}
		if w.Schedule != nil {
			op := &ScheduleOp{ScheduleOp: *w.Schedule.Completed(ctx, first)}
			if op.Writes, err = EncodeWrites(ctx, op.ScheduleOp.Writes); err != nil {
				return nil, err
			}
			op.ScheduleOp.Writes, encoded[i].Schedule = nil, op
			continue
		}
		encoded[i] = Write{Stream: []byte(w.Stream), Expect: w.Expect, Records: make([][]byte, len(w.Drafts)), Condition: w.Condition.Clone()}
		for j := range w.Drafts {
			d := w.Drafts[j]
			d.Complete(ctx)
			if err := record.CheckDraft(&d); err != nil {
				return nil, err
			}
			encoded[i].Records[j] = record.AppendDraft(nil, &d)
		}
	}
	return encoded, nil
}

// DecodeScheduled returns the writes of a schedule with drafts instead of records. Data
// and metadata point into the records.
func DecodeScheduled(writes []Write) (decoded []firn.Write, err error) {
	var decoder record.Decoder
	for _, w := range writes {
		to := firn.Write{Stream: string(w.Stream), Expect: w.Expect, Condition: w.Condition}
		for _, b := range w.Records {
			e, err := decoder.Join(to.Stream, &record.Node{}, b)
			if err != nil {
				return nil, err
			}
			to.Drafts = append(to.Drafts, firn.Draft{
				ID: e.ID, Type: e.Type, Schema: e.Schema, ContentType: e.ContentType, Data: e.Data, Metadata: e.Metadata,
				Tags: e.Tags, CorrelationID: e.CorrelationID, CausationID: e.CausationID, Occurred: e.Occurred,
			})
		}
		decoded = append(decoded, to)
	}
	return decoded, nil
}

func (op *ScheduleOp) append(dst []byte) []byte {
	flags := byte(0)
	for i, set := range []bool{!op.Due.IsZero(), op.In != nil, op.RequirePending, op.Limited, op.Target != "", !op.Recurrence.IsZero(), !op.Follows.IsZero(), op.Seen > 0} {
		if set {
			flags |= 1 << i
		}
	}
	dst = append(append(dst, byte(op.Action), flags), op.ID[:]...)
	dst = codec.AppendBytes(dst, op.Key)
	if flags&flagTarget != 0 {
		dst = codec.AppendBytes(dst, op.Target)
	}
	if flags&flagMoment != 0 {
		dst = binary.AppendVarint(dst, record.Micros(op.Due.Add(time.Microsecond-1)))
	}
	if flags&flagDuration != 0 {
		dst = binary.AppendVarint(dst, int64(*op.In))
	}
	if flags&flagRecurs != 0 {
		dst = appendTime(AppendRecurrence(dst, op.Recurrence), op.First)
	}
	if flags&flagFollows != 0 {
		dst = appendTime(dst, op.Follows)
	}
	if flags&flagSeen != 0 {
		dst = binary.AppendUvarint(dst, uint64(op.Seen))
	}
	dst = codec.AppendBytes(codec.AppendBytes(dst, op.CorrelationID), op.CausationID)
	dst = binary.AppendUvarint(dst, uint64(len(op.Allowed)))
	for _, stream := range op.Allowed {
		dst = codec.AppendBytes(dst, stream)
	}
	return AppendWrites(dst, op.Writes)
}

func readScheduleOp(r *codec.Reader) *ScheduleOp {
	op := new(ScheduleOp)
	op.Action = firn.ScheduleAction(r.Byte())
	flags := r.Byte()
	op.RequirePending, op.Limited = flags&flagPending != 0, flags&flagLimited != 0
	copy(op.ID[:], r.Take(len(op.ID)))
	op.Key = string(r.Bytes())
	if flags&flagTarget != 0 {
		if op.Target = string(r.Bytes()); op.Target == "" {
			r.Fail("target")
		}
	}
	if flags&flagMoment != 0 {
		op.Due = record.Time(r.Varint())
	}
	if flags&flagDuration != 0 {
		op.In = new(time.Duration(r.Varint()))
	}
	if flags&flagRecurs != 0 {
		op.Recurrence, op.First = ReadRecurrence(r), readTime(r)
	}
	if flags&flagFollows != 0 {
		if op.Follows = readTime(r); op.Follows.IsZero() {
			r.Fail("follows")
		}
	}
	if flags&flagSeen != 0 {
		op.Seen = firn.Position(r.Uvarint())
	}
	if flags&flagSeen != 0 && op.Seen == 0 || flags&flagMoment != 0 && op.Due.IsZero() {
		r.Fail("schedule")
	}
	op.CorrelationID, op.CausationID = string(r.Bytes()), string(r.Bytes())
	for range r.Count() {
		op.Allowed = append(op.Allowed, string(r.Bytes()))
	}
	op.Writes = ReadScheduled(r)
	return op
}

// ReadScheduled reads what AppendWrites has appended for the writes of a schedule.
func ReadScheduled(r *codec.Reader) []Write { return readWrites(r, false) }
