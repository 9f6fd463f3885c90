package web

import (
	"net/http"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
	"github.com/firndb/firn/server/internal/web/query"
	"github.com/firndb/firn/server/internal/web/rest"
)

// watchByParams is for EventSource, which can only GET.
func (d *Door) watchByParams(a *answer, r *http.Request) error {
	c := &rest.Call{Request: r, Params: query.Of(r, "sql", "args", "strict", "fail-on-warning", "local", "wait-for", "timeout")}
	q, err := c.SQLInParams()
	if err != nil {
		return err
	}
	return d.watch(a, c, q)
}

func (d *Door) watchByBody(a *answer, r *http.Request) error {
	c := &rest.Call{Request: r, Params: query.Of(r, "timeout")}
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
	out := newMessages(a, d.o.StallTimeout, d.o.Heartbeat)
	defer out.stop()
	out.resumed = c.Request.Header.Get("Last-Event-ID") != ""
	for result, err := range d.guard.WatchSQL(ctx, q) {
		if err != nil {
			return out.failed(inTime(cause(ctx, err), timeout))
		}
		began()
		if err := d.sendWatched(out, &result); err != nil {
			return out.failed(err)
		}
	}
	return out.failed(inTime(cause(ctx, errStopping), timeout))
}

// sendWatched gives the message an id only so that EventSource says when it reconnects. Each
// answer is complete, so there is nothing to resume.
func (d *Door) sendWatched(m *messages, result *firn.SQLResult) error {
	data := jsonapi.AppendSQLResult(nil, result)
	if len(data) > linesBytes {
		free, err := d.holdPage(int64(len(data)))
		defer free()
		if err != nil {
			return err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if err := m.message("", result.Position, data); err != nil {
		return err
	}
	return m.flush()
}
