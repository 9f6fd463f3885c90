package web

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/service"
)

// slow is how long a client may take to receive what was written before the
// subscription rests.
const slow = 100 * time.Millisecond

// follow answers a GET with the existing events and then new ones, until the
// client disconnects or the node stops.
func (d *Door) follow(a *answer, r *http.Request, q firn.Query, erasures bool, payloads jsonapi.Payloads, timeout time.Duration) error {
	id := r.Header.Get("Last-Event-ID")
	if id != "" {
		seen, err := parseMessageID(id)
		if err != nil {
			return err
		}
		from := firn.PositionPoint(seen.At + 1)
		if !q.From.IsZero() && q.From != from {
			q.CheckpointTime = time.Time{} // EventSource repeats its first URL, whose time is of an earlier event
		}
		q.From, q.History, q.Began = from, cmp.Or(seen.History, q.History), cmp.Or(seen.Began, q.Began)
	}
	if err := q.CheckSubscribe(); err != nil {
		return err
	}
	ctx, began, end := limited(r.Context(), d.following, timeout)
	defer end()
	a.uncached()
	a.Header().Set("Content-Type", forms[sse])
	if r.Method == http.MethodHead {
		return nil
	}
	out := newMessages(a, d.o.StallTimeout, d.o.Heartbeat)
	defer out.stop()
	out.resumed, out.payloads, out.began = id != "", payloads, q.Began
	s, err := d.guard.Follow(ctx, q)
	if err != nil {
		return out.failed(inTime(cause(ctx, err), timeout))
	}
	defer s.Close()
	d.metrics.Following(1)
	defer d.metrics.Following(-1)
	for isFirst := true; ; isFirst = false {
		step, err := s.Next(ctx)
		if err != nil {
			return out.failed(inTime(cause(ctx, err), timeout))
		}
		if isFirst && out.resumed && step.Mark != nil && !step.Mark.Began.IsZero() {
			continue // after this repetition of its id, EventSource could not be stopped by a status
		}
		began() // until here, an error can have its own status
		if !erasures {
			service.HideErasure(&step)
		}
		start := time.Now()
		if err := out.step(&step, s.History()); err != nil {
			return out.failed(err)
		}
		if time.Since(start) > slow {
			s.Rest()
		}
	}
}

// step writes a step. It sends it to the client if no other step follows at
// once, or if much has been collected.
func (m *messages) step(s *service.Step, history firn.ID) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.history = history
	if s.Mark != nil {
		m.began = cmp.Or(s.Mark.Began, m.began)
	}
	for i := range s.Events {
		e, err := m.decoder.Stored(&s.Events[i])
		if err != nil {
			return err
		}
		var o jsonline.Object
		m.payloads.AddEvent(&o, &e)
		if err := m.message("", s.Events[i].Position, o.Bytes()); err != nil {
			return err
		}
	}
	if s.Mark != nil {
		var o jsonline.Object
		jsonapi.AddMark(&o, s.Mark)
		if err := m.message(s.Mark.Kind.String(), s.Mark.At, o.Bytes()); err != nil {
			return err
		}
	}
	if s.More {
		return nil
	}
	return m.flush()
}

// failed ends the answer. If nothing has been sent yet, the error gets its own
// status, otherwise the client gets a message that says why. There is one
// exception: EventSource gives up after any status except 200. So if a client
// reconnects to a node that cannot answer at the moment, it gets a message as
// well, and tries again.
func (m *messages) failed(err error) error {
	passes := m.awaitsRepair || asError(err).Retry() == firn.RetrySafe
	comeAgain := m.resumed && passes && !errors.Is(err, context.Canceled)
	followsEvents := m.hasID && (errors.Is(err, firn.ErrMissed) || errors.Is(err, firn.ErrProgram)) // they may still be in the buffer
	if m.a.began.IsZero() && !comeAgain && !followsEvents {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.message("failure", 0, jsonapi.Error(err)); err != nil {
		return err
	}
	return m.flush()
}
