package wire

import (
	"encoding/binary"

	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// EventsWriter writes one Events frame to Buf. Start with BeginEvents; the
// frame is complete after End.
type EventsWriter struct {
	Buf    []byte
	frame  int // where the frame starts
	items  int // where the number of items is
	count  uint32
	stream string
}

// BeginEvents starts an Events frame after the content of dst.
func BeginEvents(dst []byte, call uint64) EventsWriter {
	frame := len(dst)
	w := beginEvents(BeginFrame(dst, KindEvents, call))
	w.frame = frame
	return w
}

func beginEvents(dst []byte) EventsWriter {
	dst = append(appendArray(dst, 1), msgpcode.Array32, 0, 0, 0, 0)
	return EventsWriter{Buf: dst, items: len(dst) - 4}
}

// Add adds an event. It copies the record.
func (w *EventsWriter) Add(stream string, record []byte) {
	if w.count == 0 || stream != w.stream {
		w.Buf = appendString(w.Buf, stream)
		w.stream = stream
		w.count++
	}
	w.Buf = appendBin(w.Buf, record)
	w.count++
}

// Bytes returns the size of the frame so far.
func (w *EventsWriter) Bytes() int { return len(w.Buf) - w.frame }

// End completes the frame.
func (w *EventsWriter) End() {
	w.endEvents()
	EndFrame(w.Buf, w.frame)
}

func (w *EventsWriter) endEvents() { binary.BigEndian.PutUint32(w.Buf[w.items:], w.count) }
