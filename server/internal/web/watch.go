package web

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/web/query"
	"github.com/firndb/firn/server/internal/web/rest"
	"github.com/firndb/firn/server/wire"
)

// watchHeartbeat lets a client tell within seconds that its node is frozen or unreachable.
const watchHeartbeat = 3 * time.Second

// watchByParams is for EventSource, which can only GET.
func (d *Door) watchByParams(a *answer, r *http.Request) error {
	c := &rest.Call{Guard: d.guard, Request: r, Params: query.Of(r, d.guard.Now(), "sql", "args", "allow-incomplete", "fail-on-warning", "local", "wait-for", "timeout")}
	q, err := c.SQLInParams()
	if err != nil {
		return err
	}
	return d.watch(a, c, q)
}

func (d *Door) watchByBody(a *answer, r *http.Request) error {
	c := &rest.Call{Guard: d.guard, Request: r, Params: query.Of(r, d.guard.Now(), "timeout")}
	q, err := d.sqlInBody(a, c)
	if err != nil {
		return refusedBody(r, err)
	}
	return d.watch(a, c, q)
}

// sqlInBody frees the body at once, because a watch can last for days.
func (d *Door) sqlInBody(a *answer, c *rest.Call) (q firn.SQLQuery, err error) {
	body, free, err := d.body(a, c.Request, min(d.o.BodyBytes, rest.SmallBodyBytes))
	defer free()
	if err != nil {
		return q, err
	}
	room, err := d.awaitParsing(c.Request.Context(), body)
	defer room.Release()
	if err != nil {
		return q, err
	}
	c.Body = body
	return c.SQLInBody()
}

// watch sends a query's answer, and again whenever it has changed, until the client
// disconnects or the node stops.
func (d *Door) watch(a *answer, c *rest.Call, q firn.SQLQuery) error {
	timeout := c.QueryTimeout()
	if c.Err != nil {
		return c.Err
	}
	ctx, began, end := limited(c.Request.Context(), d.following, timeout)
	defer end()
	a.uncached()
	a.Header().Set("Content-Type", forms[sse])
	if c.Request.Method == http.MethodHead {
		return nil
	}
	out := newMessages(a, d.o.StallTimeout, min(d.o.Heartbeat, watchHeartbeat))
	defer out.stop()
	out.resumed = c.Request.Header.Get("Last-Event-ID") != ""
	for message, err := range d.guard.WatchSQL(ctx, q, sqlMessage{d.guard}) {
		if err != nil {
			out.awaitsRepair = errors.Is(err, firn.ErrProgram)
			return out.failed(inTime(cause(ctx, err), timeout))
		}
		if message != nil || !c.Values.Has("timeout") { // the default is not for the wait for a turn
			began()
		}
		if message == nil {
			continue
		}
		if err := out.relay(message); err != nil {
			return out.failed(err)
		}
	}
	return out.failed(inTime(cause(ctx, errStopping), timeout))
}

// sqlMessage writes an answer as a server-sent event.
type sqlMessage struct{ guard service.Guard }

// Encode gives the message an id only so that EventSource says when it reconnects. Each answer is
// complete, so there is nothing to resume.
func (m sqlMessage) Encode(result *firn.SQLResult) ([]byte, error) {
	at, err := m.guard.CheckpointTime(result.Position)
	if err != nil {
		return nil, err
	}
	var message []byte
	if result.Position != 0 {
		message = append(appendMessageID([]byte("id: "), result.Position, firn.ID{}, firn.Beginning{}), '\n')
	}
	return append(jsonapi.AppendTimedSQLResult(append(message, "data: "...), result, at), '\n', '\n'), nil
}

// relay sends a complete message in parts, so that no watch has a copy of its own. The client gets
// a second more for each part.
func (m *messages) relay(message io.Reader) error {
	const partBytes = 64 << 10
	part := wire.NewBuffer(partBytes)
	defer part.Free()
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.buf) > 0 {
		m.err = m.flush()
	}
	for deadline := time.Now().Add(m.stall); m.err == nil; deadline = deadline.Add(time.Second) {
		n, err := message.Read(part.B[:partBytes])
		m.a.patient(min(m.stall, time.Until(deadline)))
		_, m.err = m.a.Write(part.B[:n])
		if err == io.EOF {
			break
		} else if err != nil {
			m.err = err // no message can follow a part of one
		}
	}
	return m.flush()
}
