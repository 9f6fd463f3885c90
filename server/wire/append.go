package wire

import (
	"encoding/binary"
	"time"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// Append appends events atomically; the answer is Appended. Each record is the
// client part of a record, as package record encodes it.
//
//	[writes: array of [stream str, expectation, records: array of bin (, condition or nil)]]
type Append struct{ Writes []Write }

// Write is the part of an append for one stream. Without records it is only a
// condition.
type Write struct {
	Stream  string
	Expect  firn.Expectation
	Records [][]byte

	Condition *firn.Condition // instead of the other fields; needs FeatureTags
}

const (
	// writesMax is the most writes in one append, including conditions.
	writesMax = 2 * firn.AppendEventsMax

	// recordsMax limits the memory that is allocated for records. It is higher
	// than the limit of an append, so that a slightly larger append gets a proper
	// error.
	recordsMax = 4 * firn.AppendEventsMax
)

func (*Append) Kind() Kind { return KindAppend }

func (m *Append) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Append) fields(c *codec) {
	later := c.begin(1)
	c.writes(&m.Writes)
	c.end(later)
}

func (c *codec) writes(writes *[]Write) {
	room, names := recordsMax, namesMax
	list(c, writes, writesMax, func(w *Write) {
		later := c.beginWith(3, oneIf(w.Condition != nil))
		c.string(&w.Stream)
		c.expectation(&w.Expect)
		list(c, &w.Records, room, c.bin)
		room -= len(w.Records)
		if later > 0 {
			orNil(c, &w.Condition, func(v *firn.Condition) { c.condition(v, &names) })
			later--
		}
		c.end(later)
	})
}

// Appended answers Append and AppendAt. Streams and ids are those of the
// request, so only the numbers are sent: one entry for each write with records,
// in order.
//
//	[writes: array of [first revision uint, last revision uint, first position uint, last position uint],
//	 position uint, time, repeated bool, hidden bool]
//
// The last field is left out if it is false.
type Appended struct {
	Writes   []WrittenAt
	Position firn.Position
	Time     time.Time
	Repeated bool
	Hidden   bool
}

// WrittenAt says where the events of one write are.
type WrittenAt struct {
	FirstRevision, LastRevision firn.Revision
	FirstPosition, LastPosition firn.Position
}

func (*Appended) Kind() Kind { return KindAppended }

func (m *Appended) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *Appended) fields(c *codec) {
	later := c.beginWith(4, oneIf(m.Hidden))
	list(c, &m.Writes, writesMax, func(w *WrittenAt) {
		later := c.begin(4)
		c.revision(&w.FirstRevision)
		c.revision(&w.LastRevision)
		c.position(&w.FirstPosition)
		c.position(&w.LastPosition)
		c.end(later)
	})
	c.position(&m.Position)
	c.time(&m.Time)
	c.bool(&m.Repeated)
	if later > 0 {
		c.bool(&m.Hidden)
		later--
	}
	c.end(later)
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
	c := codec{out: appendArray(dst, 2)}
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
	c := codec{out: appendString(appendArray(w.Buf, 4), "")}
	c.out = appendArray(appendExpectation(c.out, firn.Any), 0)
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
//	[time, writes: array as in Append]
type AppendAt struct {
	Time   time.Time
	Writes []Write
}

func (*AppendAt) Kind() Kind { return KindAppendAt }

func (m *AppendAt) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *AppendAt) fields(c *codec) {
	later := c.begin(2)
	c.time(&m.Time)
	c.writes(&m.Writes)
	c.end(later)
}
