package wire_test

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// FuzzBody feeds bodies to the decoder of every kind. What it accepts must stay the same when it is
// encoded and read again.
func FuzzBody(f *testing.F) {
	for _, s := range samples() {
		f.Add(uint8(s.message.Kind()), wire.AppendBody(nil, s.message))
	}
	f.Fuzz(func(t *testing.T, kind uint8, body []byte) {
		m, err := wire.Parse(wire.Kind(kind), body)
		if err == nil {
			checkStable(t, wire.AppendFrame(nil, 1, m))
		} else if _, ok := errors.AsType[*firn.Error](err); !ok {
			t.Fatalf("%x: the error %v is not an *firn.Error", body, err)
		}
	})
}

// checkStable reads a frame that was written here, and writes it again.
func checkStable(t *testing.T, frame []byte) {
	h, m, err := read(frame)
	if err != nil || !bytes.Equal(wire.AppendFrame(nil, h.Call, m), frame) {
		t.Fatalf("%x is read as %+v (%v), which is written differently", frame, m, err)
	}
}

// FuzzEventsReader holds the reader that walks over a body against the one that
// makes a message of it.
func FuzzEventsReader(f *testing.F) {
	for _, s := range samples() {
		if s.message.Kind() == wire.KindEvents {
			f.Add(wire.AppendBody(nil, s.message))
		}
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		var walked wire.Events
		var r wire.EventsReader
		r.Reset(body)
		for {
			stream, record, ok := r.Next()
			if !ok {
				break
			}
			walked.Records = append(walked.Records, wire.Record{Stream: stream, Bytes: record})
		}
		m, err := wire.Parse(wire.KindEvents, body)
		if (err == nil) != (r.Err() == nil) {
			t.Fatalf("%x: walking over it ends with %v, parsing it with %v", body, r.Err(), err)
		}
		if err == nil && !reflect.DeepEqual(m, &walked) {
			t.Fatalf("%x: walked over %+v, parsed %+v", body, walked, m)
		}
	})
}

// FuzzFrame feeds whole frames, of any kind.
func FuzzFrame(f *testing.F) {
	for _, s := range samples() {
		f.Add(wire.AppendFrame(nil, s.call, s.message))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		h, m, err := read(frame)
		if err != nil || len(frame) < wire.HeaderBytes {
			return
		}
		checkStable(t, wire.AppendFrame(nil, h.Call, m))
	})
}

// TestEventsWriter holds the frames made event by event against those made at
// once.
func TestEventsWriter(t *testing.T) {
	events := &wire.Events{}
	prefix := []byte("kept")
	w := wire.BeginEvents(bytes.Clone(prefix), 10)
	for _, stream := range []string{"a", "a", "b", "a", "a"} {
		r := someRecord(stream, 1, 0)
		w.Add(stream, r)
		events.Records = append(events.Records, wire.Record{Stream: stream, Bytes: r})
	}
	w.End()
	if want := wire.AppendFrame(prefix, 10, events); !bytes.Equal(w.Buf, want) || w.Bytes() != len(want)-len(prefix) {
		t.Errorf("made event by event it is %x (%d bytes), made at once %x", w.Buf, w.Bytes(), want)
	}
}

// TestDeliveriesWriter holds the frames made delivery by delivery against those
// made at once.
func TestDeliveriesWriter(t *testing.T) {
	m := &wire.Deliveries{}
	prefix := []byte("kept")
	w := wire.BeginDeliveries(bytes.Clone(prefix), 10)
	for i := range 3 {
		m.Items = append(m.Items, wire.Delivery{Stream: "a", Token: firn.Token{Epoch: 1 << 40, Number: uint64(i)}, Attempt: 300, Replay: i == 1, Record: someRecord("a", 1, 0)})
		w.Add(&m.Items[i])
	}
	w.End()
	if want := wire.AppendFrame(prefix, 10, m); !bytes.Equal(w.Buf, want) || w.Bytes() != len(want)-len(prefix) || w.Count() != 3 {
		t.Errorf("made one by one it is %x (%d bytes, %d deliveries), made at once %x", w.Buf, w.Bytes(), w.Count(), want)
	}
}

// TestAppendWriter holds an append made draft by draft against one made at once.
func TestAppendWriter(t *testing.T) {
	d := firn.Draft{ID: someID, Type: "OrderPlaced", Data: []byte("x")}
	w := wire.BeginAppend(nil, 2)
	w.Write("order-42", firn.At(3), 2)
	first := w.Record(&d)
	w.Record(&d)
	w.Write("limit-1", firn.None, 0)
	m, err := wire.Parse(wire.KindAppend, w.Buf)
	if err != nil {
		t.Fatal(err)
	}
	writes := m.(*wire.Append).Writes
	if len(writes) != 2 || writes[0].Expect != firn.At(3) || len(writes[0].Records) != 2 || len(writes[0].Records[1]) != first || writes[1].Stream != "limit-1" || writes[1].Records != nil {
		t.Errorf("read as %+v", writes)
	}
}
