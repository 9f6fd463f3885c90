package web

import (
	"net/http"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// messages writes server-sent events (HTML, section 9.2):
//
//	event: caught-up          none: an event of the store
//	id: 120-01a2…             the position after which a client continues; see messageid.go
//	data: {…}                 on one line
//
// If there is nothing to send for a while, it writes a comment. That keeps
// proxies from closing the connection, and shows whether the client is still
// there.
type messages struct {
	// Set before the first message, then only read.
	a        *answer
	stall    time.Duration
	beat     time.Duration
	resumed  bool // the client has reconnected
	payloads jsonapi.Payloads

	awaitsRepair bool // set before failed: the error passes once a person has repaired a view

	// Guarded by mu, which is also held while a message is written to the client.
	// Only the heartbeat's timer competes for it.
	mu      sync.Mutex
	history firn.ID        // of the positions
	began   firn.Beginning // of the subscription
	decoder record.Decoder
	buf     []byte
	heart   *time.Timer
	stopped bool
	hasID   bool  // a message had one
	err     error // of the first failed write
}

func newMessages(a *answer, stall, beat time.Duration) *messages {
	// A client that has lost its connection retries after a second.
	m := &messages{a: a, stall: stall, beat: beat, buf: []byte("retry: 1000\n\n")}
	m.heart = time.AfterFunc(beat, m.beatOnce)
	return m
}

// stop stops the heartbeat. Nothing is written after that.
func (m *messages) stop() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stopped = true
	m.heart.Stop()
}

func (m *messages) beatOnce() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stopped || m.err != nil || m.a.began.IsZero() {
		return
	}
	m.buf = append(m.buf, ":\n\n"...)
	m.flush()
}

// message adds a message. Position 0 means that it has none.
func (m *messages) message(kind string, at firn.Position, data []byte) error {
	if kind != "" {
		m.buf = append(append(append(m.buf, "event: "...), kind...), '\n')
	}
	if at != 0 {
		m.hasID = true
		m.buf = append(appendMessageID(append(m.buf, "id: "...), at, m.history, m.began), '\n')
	}
	m.buf = append(append(append(m.buf, "data: "...), data...), '\n', '\n')
	if len(m.buf) < linesBytes {
		return nil
	}
	return m.flush()
}

// flush sends what was collected. A client that takes none of it for a while is
// disconnected.
func (m *messages) flush() error {
	if m.err != nil {
		return m.err
	}
	m.heart.Reset(m.beat)
	m.a.patient(m.stall)
	if _, m.err = m.a.Write(m.buf); m.err == nil {
		m.err = http.NewResponseController(m.a).Flush()
	}
	if m.buf = m.buf[:0]; cap(m.buf) > linesKept {
		m.buf = nil
	}
	return m.err
}
