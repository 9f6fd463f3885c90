package web

import (
	"net/http"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const (
	linesBytes = 32 << 10 // are collected before they are written
	linesKept  = 1 << 20  // largest buffer that is kept after a large event
)

// lines writes events. Nothing is sent before the first buffer is full, so most
// errors can still have their own status.
type lines struct {
	a        *answer
	form     form
	payloads jsonapi.Payloads
	stall    time.Duration
	head     bool       // only headers are requested
	mark     *firn.Mark // for the headers; nil: none

	buf   []byte
	count int
}

func (l *lines) event(e *firn.Event) error {
	if l.head {
		return nil
	}
	switch {
	case l.form == array && l.count == 0:
		l.buf = append(l.buf, '[')
	case l.form == array:
		l.buf = append(l.buf, ',', '\n')
	}
	l.buf = append(l.buf, l.payloads.EventIn(l.buf[len(l.buf):], e)...)
	if l.form == ndjson {
		l.buf = append(l.buf, '\n')
	}
	l.count++
	if len(l.buf) < linesBytes {
		return nil
	}
	return l.flush()
}

// flush writes what was collected. A client that takes none of it for a while
// is disconnected.
func (l *lines) flush() error {
	if l.a.began.IsZero() {
		l.a.Header().Set("Content-Type", forms[l.form])
		l.a.Header().Set("X-Content-Type-Options", "nosniff")
		setMark(l.a.Header(), l.mark)
		l.a.WriteHeader(http.StatusOK)
	}
	l.a.patient(l.stall)
	_, err := l.a.Write(l.buf)
	if l.buf = l.buf[:0]; cap(l.buf) > linesKept {
		l.buf = nil
	}
	return err
}

// end writes the rest.
func (l *lines) end() error {
	switch {
	case l.head || l.form == ndjson:
	case l.count == 0:
		l.buf = append(l.buf, "[]\n"...)
	default:
		l.buf = append(l.buf, "]\n"...)
	}
	return l.flush()
}

// broken ends the answer with an error. If nothing has been sent yet, the error
// gets its own status. Otherwise it becomes the last line, and the connection
// is aborted, so that nobody takes the answer for complete.
func (l *lines) broken(err error) error {
	if l.a.began.IsZero() {
		return err
	}
	if l.form == ndjson {
		l.buf = append(append(l.buf, jsonapi.Error(err)...), '\n')
	}
	if l.flush() == nil {
		http.NewResponseController(l.a).Flush()
	}
	panic(http.ErrAbortHandler)
}
