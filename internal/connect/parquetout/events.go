package parquetout

import (
	"cmp"
	"encoding/hex"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/parquet-go/parquet-go"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
)

const (
	batchEvents   = 1024     // are handed to the library at once
	batchBytes    = 1 << 20  // of values, after which fewer are
	rowGroupBytes = 32 << 20 // of values; a row group is in memory until it is full
)

// eventColumns are in the order in which [EventWriter.Write] fills them. Numbers are signed and ids
// are text, because Spark has no unsigned numbers and no UUIDs.
func eventColumns() []column {
	number, moment := parquet.Int(64), parquet.Timestamp(parquet.Microsecond)
	text, name := parquet.String(), parquet.Encoded(parquet.String(), &parquet.RLEDictionary)
	json, binary := parquet.Optional(parquet.JSON()), parquet.Optional(parquet.Leaf(parquet.ByteArrayType))
	small := parquet.Encoded(number, &parquet.RLEDictionary)
	return []column{
		{"position", number}, {"stream", text}, {"revision", number}, {"time", moment},
		{"id", text}, {"type", name}, {"schema", small}, {"content_type", name},
		{"data", json}, {"data_binary", binary}, {"metadata", json}, {"metadata_binary", binary},
		{"correlation_id", parquet.Optional(text)}, {"causation_id", parquet.Optional(text)}, {"occurred", parquet.Optional(moment)},
		{"tags", parquet.List(text)}, {"actor", parquet.Optional(name)}, {"index", small}, {"count", small},
		{"erased", parquet.Leaf(parquet.BooleanType)},
		{"stored_type", parquet.Optional(name)}, {"types_between", parquet.List(text)}, {"fault", parquet.Optional(text)},
	}
}

// EventWriter writes events to a Parquet file, which is complete only after Close.
type EventWriter struct {
	file *parquet.GenericWriter[any]

	batch          // is being filled
	next       int // the column that gets the next value
	groupBytes int // of the batches in the open row group

	// A goroutine encodes the batch before. It owns that and the file until it sends its result.
	previous batch
	encoded  chan error // nil: none is running
}

// batch holds events that the library does not have yet. The library takes a column's values as
// they are, so they carry no index of a column, and levels only where these are not 0.
type batch struct {
	values [][]parquet.Value // by column
	texts  []byte            // holds the text of values
	events int
	bytes  int
}

// NewEventWriter begins a file.
func NewEventWriter(out io.Writer) *EventWriter {
	columns := eventColumns()
	w := &EventWriter{file: newWriter(out, columns)}
	w.values, w.previous.values = make([][]parquet.Value, len(columns)), make([][]parquet.Value, len(columns))
	return w
}

// Write adds an event.
func (w *EventWriter) Write(e *firn.Event) error {
	var occurred parquet.Value // NULL
	if !e.Occurred.IsZero() {
		occurred = present(parquet.Int64Value(e.Occurred.UnixMicro()))
	}
	fault := ""
	if e.Fault != nil {
		fault = e.Fault.Error()
	}
	w.next = 0
	w.number(int64(e.Position))
	w.add(w.text(e.Stream))
	w.number(int64(e.Revision))
	w.number(e.Time.UnixMicro())
	w.add(w.id(e.ID))
	w.add(w.text(e.Type))
	w.number(int64(e.Schema))
	w.add(w.text(e.ContentType))
	w.content(e.Data, cloudevents.IsJSON(e.ContentType))
	w.content(e.Metadata, true)
	w.textOrNull(e.CorrelationID)
	w.textOrNull(e.CausationID)
	w.add(occurred)
	w.list(e.Tags)
	w.textOrNull(e.Actor)
	w.number(int64(e.Index))
	w.number(int64(e.Count))
	w.add(parquet.BooleanValue(e.Erased))
	w.textOrNull(e.StoredType)
	w.list(e.TypesBetween)
	w.textOrNull(fault)

	if w.events++; w.events < batchEvents && w.bytes < batchBytes {
		return nil
	}
	if err := w.startBatch(); err != nil || w.groupBytes < rowGroupBytes {
		return err
	}
	if err := w.wait(); err != nil {
		return err
	}
	w.groupBytes = 0
	return w.file.Flush()
}

// Close ends the file. It does not close what the file was written to.
func (w *EventWriter) Close() error {
	if err := cmp.Or(w.startBatch(), w.wait()); err != nil {
		return err
	}
	w.groupBytes = 0
	return w.file.Close()
}

// startBatch has the batch encoded in the background. That only fills memory: the output is
// written by Flush and Close, in the caller's goroutine.
func (w *EventWriter) startBatch() error {
	if err := w.wait(); err != nil || w.events == 0 {
		return err
	}
	w.groupBytes += w.bytes
	w.batch, w.previous = w.previous, w.batch
	w.encoded = make(chan error, 1)
	go func(result chan<- error) { result <- w.previous.moveTo(w.file) }(w.encoded)
	return nil
}

func (w *EventWriter) wait() (err error) {
	if w.encoded != nil {
		err, w.encoded = <-w.encoded, nil
	}
	return err
}

func (b *batch) moveTo(file *parquet.GenericWriter[any]) error {
	for i, c := range file.ColumnWriters() {
		if _, err := c.WriteRowValues(b.values[i]); err != nil {
			return err
		}
		b.values[i] = b.values[i][:0]
	}
	b.texts, b.events, b.bytes = b.texts[:0], 0, 0
	return nil
}

func (w *EventWriter) add(v parquet.Value) {
	w.values[w.next] = append(w.values[w.next], v)
	w.next++
}

// present marks the value of an optional column as not NULL.
func present(v parquet.Value) parquet.Value { return v.Level(0, 1, 0) }

func (w *EventWriter) number(n int64) {
	w.bytes += 8
	w.add(parquet.Int64Value(n))
}

func (w *EventWriter) textOrNull(s string) {
	var v parquet.Value
	if s != "" {
		v = present(w.text(s))
	}
	w.add(v)
}

// content fills two columns, of which at most one has a value: JSON, and binary.
func (w *EventWriter) content(b []byte, mayBeJSON bool) {
	var json, binary parquet.Value
	switch {
	case len(b) == 0:
	case mayBeJSON && isReadableJSON(b):
		json = present(parquet.ByteArrayValue(b))
	default:
		binary = present(parquet.ByteArrayValue(b))
	}
	w.bytes += len(b)
	w.add(json)
	w.add(binary)
}

func (w *EventWriter) list(items []string) {
	values := w.values[w.next]
	if len(items) == 0 {
		values = append(values, parquet.Value{})
	}
	for i, item := range items {
		values = append(values, w.text(item).Level(min(i, 1), 1, 0))
	}
	w.values[w.next] = values
	w.next++
}

// text replaces what is not UTF-8, for which readers refuse a whole file.
func (w *EventWriter) text(s string) parquet.Value {
	if !utf8.ValidString(s) {
		s = strings.ToValidUTF8(s, "\uFFFD")
	}
	start := len(w.texts)
	w.texts = append(w.texts, s...)
	return w.textFrom(start)
}

// id is [firn.ID.String] without an allocation.
func (w *EventWriter) id(id firn.ID) parquet.Value {
	start := len(w.texts)
	for _, part := range [][]byte{id[:4], id[4:6], id[6:8], id[8:10]} {
		w.texts = append(hex.AppendEncode(w.texts, part), '-')
	}
	w.texts = hex.AppendEncode(w.texts, id[10:])
	return w.textFrom(start)
}

func (w *EventWriter) textFrom(start int) parquet.Value {
	w.bytes += len(w.texts) - start
	return parquet.ByteArrayValue(w.texts[start:])
}
