package wire

import (
	"encoding/binary"
	"iter"
	"time"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// Append appends events atomically; the answer is Appended. Each record is the
// client part of a record, as package record encodes it.
//
//	[writes array of write; command or nil]
type Append struct {
	Writes  []Write
	Command *firn.Command
}

// Write is the part of an append for one stream. Without records it is only a
// condition.
//
//	write = [stream str, expectation, records array of bin; condition or nil; change or nil]
type Write struct {
	Stream  string
	Expect  firn.Expectation
	Records [][]byte

	Condition *firn.Condition // instead of the other fields
	Schedule  *ScheduleOp     // likewise
}

const (
	// writesMax is the most writes in one append, including conditions.
	writesMax = 2 * firn.AppendEventsMax

	// recordsMax limits the memory that is allocated for records. It is higher
	// than the limit of an append, so that a slightly larger append gets a proper
	// error.
	recordsMax = 4 * firn.AppendEventsMax

	// These are for an append together with its schedules, each of which may have conditions.
	allWritesMax = writesMax + 4*firn.ScheduleOpsMax
	allNamesMax  = namesMax + 8*firn.ScheduleOpsMax
)

func (*Append) Kind() Kind { return KindAppend }

func (m *Append) fields(c *codec) {
	outer := c.begin(length(1, m.Command != nil))
	c.writes(&m.Writes)
	if c.left > 0 {
		orNil(c, &m.Command, c.command)
	}
	c.end(outer)
}

// appendRoom is how much more an append may hold, together with its schedules.
type appendRoom struct{ writes, records, names int }

func newAppendRoom() *appendRoom { return &appendRoom{allWritesMax, recordsMax, allNamesMax} }

func (c *codec) writes(writes *[]Write) { c.writesIn(writes, newAppendRoom(), false) }

// writesIn is the writes of an append, or if scheduled is set, of a schedule.
func (c *codec) writesIn(writes *[]Write, room *appendRoom, scheduled bool) {
	list(c, writes, min(room.writes, writesMax), func(w *Write) {
		outer := c.begin(length(3, w.Condition != nil, w.Schedule != nil))
		c.string(&w.Stream)
		c.expectation(&w.Expect)
		list(c, &w.Records, room.records, c.bin)
		room.writes, room.records = room.writes-1, room.records-len(w.Records)
		if c.left == 0 {
			c.end(outer)
			return
		}
		orNil(c, &w.Condition, func(v *firn.Condition) { c.condition(v, &room.names) })
		orNil(c, &w.Schedule, func(op *ScheduleOp) {
			if c.reading && (scheduled || w.Stream != "" || w.Expect != firn.Any || len(w.Records) > 0 || w.Condition != nil) {
				c.fail("schedules: one is inside another, or shares its write")
				return
			}
			c.scheduleOp(op, room)
		})
		c.end(outer)
	})
}

// AllWrites yields the writes of an append, including those inside its schedules.
func AllWrites(writes []Write) iter.Seq[*Write] {
	return func(yield func(*Write) bool) {
		for i := range writes {
			w := &writes[i]
			if !yield(w) {
				return
			}
			for j := 0; w.Schedule != nil && j < len(w.Schedule.Writes); j++ {
				if !yield(&w.Schedule.Writes[j]) {
					return
				}
			}
		}
	}
}

// CheckWrites returns an ErrTooLarge for writes that a node would refuse to parse for their number.
func CheckWrites(writes []Write) error {
	var used appendRoom
	for w := range AllWrites(writes) {
		used.writes, used.records = used.writes+1, used.records+len(w.Records)
		if w.Condition != nil {
			for _, item := range w.Condition.FailIfEventsMatch {
				used.names += 1 + len(item.Types) + len(item.Tags)
			}
		}
	}
	if used.records > firn.AppendEventsMax || used.writes > allWritesMax || used.names > allNamesMax {
		return firn.Errorf(firn.ErrTooLarge, "with its schedules the append has %d events, %d writes, and %d items, types and tags in conditions; the limits are %d, %d and %d, so split it into several appends",
			used.records, used.writes, used.names, firn.AppendEventsMax, allWritesMax, allNamesMax)
	}
	return nil
}

// Appended answers Append and AppendAt. Streams and ids are those of the
// request, so only the numbers are sent: one entry for each write with records,
// in order.
//
//	[writes array of written, position uint, time, repeated bool; hidden bool; schedules array of schedule result;
//	 last unchecked str]
type Appended struct {
	Writes   []WrittenAt
	Position firn.Position
	Time     time.Time
	Repeated bool
	Hidden   bool

	Schedules []firn.ScheduleResult // their keys are not sent

	LastUnchecked string
}

// WrittenAt says where the events of one write are.
//
//	written = [first revision uint, last revision uint, first position uint, last position uint]
type WrittenAt struct {
	FirstRevision, LastRevision firn.Revision
	FirstPosition, LastPosition firn.Position
}

func (*Appended) Kind() Kind { return KindAppended }

func (m *Appended) fields(c *codec) {
	outer := c.begin(length(4, m.Hidden, len(m.Schedules) > 0, m.LastUnchecked != ""))
	list(c, &m.Writes, writesMax, c.writtenAt)
	c.position(&m.Position)
	c.time(&m.Time)
	c.bool(&m.Repeated)
	if c.left > 0 {
		c.bool(&m.Hidden)
		list(c, &m.Schedules, firn.ScheduleOpsMax, func(r *firn.ScheduleResult) { c.tagged(r) })
		c.string(&m.LastUnchecked)
	}
	c.end(outer)
}

func (c *codec) writtenAt(w *WrittenAt) {
	if !c.reading { // in one step, because every append pays for it
		out := appendUint(appendUint(appendArray(c.out, 4), uint64(w.FirstRevision)), uint64(w.LastRevision))
		c.left, c.out = c.left-1, appendUint(appendUint(out, uint64(w.FirstPosition)), uint64(w.LastPosition))
		return
	}
	outer := c.begin(4)
	c.revision(&w.FirstRevision)
	c.revision(&w.LastRevision)
	c.position(&w.FirstPosition)
	c.position(&w.LastPosition)
	c.end(outer)
}

// AppendWriter writes the body of an Append directly from drafts. Call Write
// for each write, and after it Record as often as announced.
type AppendWriter struct{ Buf []byte }

// BeginAppend starts a body with this number of writes, after the content of
// dst.
func BeginAppend(dst []byte, writes int) AppendWriter {
	return AppendWriter{appendArray(appendArray(dst, 1), writes)}
}

// BeginAppendAt is like BeginAppend, for an AppendAt.
func BeginAppendAt(dst []byte, at time.Time, writes int) AppendWriter {
	c := writer(appendArray(dst, 2))
	c.time(&at)
	return AppendWriter{appendArray(c.out, writes)}
}

// Write starts the next write.
func (w *AppendWriter) Write(stream string, expect firn.Expectation, records int) {
	w.Buf = appendString(appendArray(w.Buf, 3), stream)
	w.Buf = appendExpectation(w.Buf, expect)
	w.Buf = appendArray(w.Buf, records)
}

// Condition adds a write that is a condition.
func (w *AppendWriter) Condition(v *firn.Condition) {
	w.Buf = appendString(appendArray(w.Buf, 4), "")
	c := writer(appendArray(appendExpectation(w.Buf, firn.Any), 0))
	c.condition(v, new(namesMax))
	w.Buf = c.out
}

// Record adds a draft as a record, and returns the size of the record. The
// draft must have an id.
func (w *AppendWriter) Record(d *firn.Draft) int {
	// The length comes before the record but is only known after it. So it gets
	// the widest form, which every reader accepts.
	w.Buf = append(w.Buf, msgpcode.Bin32, 0, 0, 0, 0)
	start := len(w.Buf)
	w.Buf = record.AppendDraft(w.Buf, d)
	size := len(w.Buf) - start
	binary.BigEndian.PutUint32(w.Buf[start-4:], uint32(size))
	return size
}

// AppendAt is like Append, for events with a given time instead of the
// leader's. The answer is Appended.
//
//	[time, writes array of write]
type AppendAt struct {
	Time   time.Time
	Writes []Write
}

func (*AppendAt) Kind() Kind { return KindAppendAt }

func (m *AppendAt) fields(c *codec) {
	outer := c.begin(2)
	c.time(&m.Time)
	c.writes(&m.Writes)
	c.end(outer)
}
