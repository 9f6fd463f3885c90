package command

import (
	"encoding/binary"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
)

// Append appends to one or more streams: to all or to none.
//
//	actor   uvarint length, bytes
//	writes  uvarint count, then each:
//	        stream       uvarint length, bytes
//	        expectation  1 byte kind, plus 128 if lenient; for an exact one the revision, uvarint
//	        records      uvarint count, then each: uvarint length, client part
//	        or, since Version3, a part that is not about one stream:
//	        0, 0x40      a condition follows, see record.AppendCondition
//	        0, 0x41      a ScheduleOp follows
//	        0, 0x42      a condition follows, then its stream, category and prefix, each as
//	                     uvarint length, bytes; since VersionNarrowed
type Append struct {
	Actor  []byte
	Writes []Write
}

// Write is the part for one stream. Without records it is only a condition.
type Write struct {
	Stream  []byte
	Expect  firn.Expectation
	Records [][]byte // client parts, see package record

	// Lenient selects KurrentDB's rules, since Version3. A known id is a repetition
	// whatever its content, and even if the stream was deleted since. Types may begin
	// with '$'. An earlier write of the append may expect something of the same stream.
	Lenient bool

	Condition *firn.Condition // if set, all other fields are zero; since Version3
	Schedule  *ScheduleOp     // likewise
}

const (
	lenientBit    = 0x80
	partCondition = 0x40 // in place of the expectation
	partSchedule  = 0x41
	partNarrowed  = 0x42
)

// Conditions returns the conditions among the writes.
func Conditions(writes []Write) (conditions []*firn.Condition) {
	for i := range writes {
		if c := writes[i].Condition; c != nil {
			conditions = append(conditions, c)
		}
	}
	return conditions
}

func (*Append) kind() Kind { return KindAppend }

// conditionBytes is room for a usual condition, or for what its search has cleared.
const conditionBytes = 64

func (a *Append) appendBody(dst []byte) []byte {
	size := 16 + len(a.Actor)
	for i := range a.Writes {
		size += 32 + len(a.Writes[i].Stream)
		if a.Writes[i].Condition != nil {
			size += conditionBytes
		}
		for _, r := range a.Writes[i].Records {
			size += 4 + len(r)
		}
	}
	return AppendWrites(codec.AppendBytes(slices.Grow(dst, size), a.Actor), a.Writes)
}

// AppendWrites appends the writes of an Append or of a schedule.
func AppendWrites(dst []byte, writes []Write) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(writes)))
	for i := range writes {
		w := &writes[i]
		if w.Schedule != nil {
			dst = w.Schedule.append(append(dst, 0, partSchedule))
			continue
		}
		if c := w.Condition; c != nil && c.Narrowed() {
			dst = record.AppendCondition(append(dst, 0, partNarrowed), c)
			dst = codec.AppendBytes(codec.AppendBytes(codec.AppendBytes(dst, c.Stream), c.Category), c.Prefix)
			continue
		}
		if w.Condition != nil {
			dst = record.AppendCondition(append(dst, 0, partCondition), w.Condition)
			continue
		}
		dst = codec.AppendBytes(dst, w.Stream)
		kind := len(dst)
		dst = appendExpectation(dst, w.Expect)
		if w.Lenient {
			dst[kind] |= lenientBit
		}
		dst = binary.AppendUvarint(dst, uint64(len(w.Records)))
		for _, r := range w.Records {
			dst = codec.AppendBytes(dst, r)
		}
	}
	return dst
}

func (a *Append) parseBody(r *codec.Reader) {
	a.Actor = r.Bytes()
	a.Writes = readWritesInto(a.Writes, r, true)
}

// newAppend returns an Append to parse into. One allocation holds it with room for one write
// of one record, which is all that most appends have.
func newAppend() *Append {
	a := new(struct {
		Append
		write  [1]Write
		record [1][]byte
	})
	a.write[0].Records = a.record[:]
	a.Writes = a.write[:]
	return &a.Append
}

// resized returns room if it has n elements, and otherwise a new slice.
func resized[T any](room []T, n int) []T {
	if n > 0 && len(room) == n {
		return room
	}
	return make([]T, n)
}

func readWrites(r *codec.Reader, withSchedules bool) []Write {
	return readWritesInto(nil, r, withSchedules)
}

func readWritesInto(room []Write, r *codec.Reader, withSchedules bool) []Write {
	writes := resized(room, r.Count())
	for i := range writes {
		w := &writes[i]
		w.Stream = r.Bytes()
		kind := r.Byte()
		if len(w.Stream) == 0 && kind == partCondition {
			*w = Write{Condition: record.ReadCondition(r)}
			continue
		}
		if len(w.Stream) == 0 && kind == partNarrowed {
			*w = Write{Condition: readNarrowed(r)}
			continue
		}
		if len(w.Stream) == 0 && kind == partSchedule && withSchedules {
			*w = Write{Schedule: readScheduleOp(r)}
			continue
		}
		w.Expect, w.Lenient = readExpectationOf(r, kind&^lenientBit), kind&lenientBit != 0
		w.Records = resized(w.Records, r.Count())
		for j := range w.Records {
			w.Records[j] = r.Bytes()
		}
	}
	return writes
}

func readNarrowed(r *codec.Reader) *firn.Condition {
	c := record.ReadCondition(r)
	c.Stream, c.Category, c.Prefix = string(r.Bytes()), string(r.Bytes()), string(r.Bytes())
	if !c.Narrowed() {
		r.Fail("narrowed condition")
	}
	return c
}

// AppendOf returns the Append in an append of any kind, and nil for other items.
func AppendOf(item Item) *Append {
	switch item := Unwrap(item).(type) {
	case *Append:
		return item
	case *AppendAt:
		return &item.Append
	case *AppendHistory:
		return &item.Append
	}
	return nil
}

// WritesOf returns the writes of an append of any kind, and nil for other items.
func WritesOf(item Item) []Write {
	if a := AppendOf(item); a != nil {
		return a.Writes
	}
	return nil
}
