package web

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web/query"
	"github.com/firndb/firn/server/internal/web/rest"
)

// restRoutes returns the routes under /v1.
func restRoutes() (all []route) {
	for i := range rest.Routes {
		to := &rest.Routes[i]
		method, path, _ := strings.Cut(to.Pattern, " ")
		params := append(strings.Fields(to.Params), "timeout")
		all = append(all, route{method: method, path: path, handle: func(d *Door, a *answer, r *http.Request) error {
			return d.call(a, &rest.Call{Route: to, Guard: d.guard, Request: r, Params: query.Of(r, d.guard.Now(), params...)})
		}})
	}
	return all
}

// noLimit is longer than any request takes.
const noLimit = 365 * 24 * time.Hour

// queryEndTime lets a long query fail with its own error, which is final. Clients wait for half a second.
const queryEndTime = 250 * time.Millisecond

// call reads the body of a request under /v1, and has it answered here or by the leader.
func (d *Door) call(a *answer, c *rest.Call) (err error) {
	r := c.Request
	timeoutOf := c.Timeout
	if c.Route.Is(rest.Query) {
		timeoutOf = c.QueryTimeout
	}
	timeout, wait := timeoutOf(), c.Wait()
	c.Payloads() // a wrong value is refused before anything is done
	if c.Err != nil {
		return c.Err
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		if c.Key, err = idOf(r.Header.Values("Idempotency-Key")); err != nil {
			return err
		}
		c.Seed = firn.NewID()
	}
	if r.Body != nil && r.Body != http.NoBody { // net/http notices that a client has gone only after the body
		var free func()
		c.Body, free, err = d.body(a, r, c.Route.BodyBytes(d.o.BodyBytes))
		defer free()
		if err != nil {
			return err
		}
	}
	stopping := d.reading
	if c.Route.Is(rest.Waits) {
		stopping = d.following
	}
	limit := timeout + wait
	if c.Route.Is(rest.Long) && !c.Values.Has("timeout") {
		limit = noLimit
	} else if c.LongQueryTime() > 0 {
		limit += queryEndTime
	}
	ctx, _, end := limited(r.Context(), stopping, limit)
	defer end()
	a.patient(limit + d.o.StallTimeout)
	if err := a.beginProgress(c); err != nil {
		return err
	}
	defer a.endProgress()
	switch from := passedOf(r); {
	case from != nil: // never passed on again
		c.Seed = from.Seed
		err = d.answerHere(ctx, a, c)
	case c.Route.Is(rest.Leader):
		err = d.answerAtLeader(ctx, a, c, timeout, wait)
	case c.Route.Is(rest.Member):
		err = d.answerAtMember(ctx, a, c)
	default:
		err = d.answerHere(ctx, a, c)
	}
	return refusedBody(r, timedOut(ctx, err, timeout))
}

// timedOut replaces the error of a context by the reason why it has ended.
func timedOut(ctx context.Context, err error, timeout time.Duration) error {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return inTime(cause(ctx, err), timeout)
	}
	return err
}

// refusedBody gives a wrong content type its status. Other errors stay as they are.
func refusedBody(r *http.Request, err error) error {
	if errors.Is(err, rest.ErrContentType) {
		return refused(http.StatusUnsupportedMediaType, firn.ErrUnsupported, "the body has the content type %.80q; send Content-Type: application/json", r.Header.Get("Content-Type"))
	}
	return err
}

// buffers are for answers.
var buffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

func (d *Door) answerHere(ctx context.Context, a *answer, c *rest.Call) error {
	c.Out = buffers.Get().(*bytes.Buffer)
	defer func() {
		if c.Out.Reset(); c.Out.Cap() <= linesKept {
			buffers.Put(c.Out)
		}
	}()
	if c.Route.Is(rest.Shared) {
		return d.answerShared(ctx, a, c)
	}
	result, err := d.handle(ctx, c)
	if err == nil && result != nil {
		err = jsonapi.WriteLine(c.Out, result)
	}
	if err == nil {
		err = d.send(a, c)
	}
	if err != nil && c.Undo != nil {
		c.Undo()
	}
	return err
}

func (d *Door) handle(ctx context.Context, c *rest.Call) (any, error) {
	if !c.Route.Is(rest.Waits|rest.Long) && c.LongQueryTime() == 0 { // these would keep the room for long
		room, err := d.awaitParsing(ctx, c.Body)
		defer room.Release()
		if err != nil {
			return nil, err
		}
	}
	return c.Route.Handle(ctx, c)
}

// holdPage counts a large answer until free is called. Large answers share a budget, because
// slow clients keep them in memory.
func (d *Door) holdPage(size int64) (free func(), err error) {
	if d.pageBytes.Add(size) > d.o.MaxBytesInFlight {
		err = firn.Errorf(firn.ErrBusy, "this node is at its limit of %d bytes of responses waiting for clients; retry shortly, or use a lower limit", d.o.MaxBytesInFlight)
	}
	return func() { d.pageBytes.Add(-size) }, err
}

// send writes an answer. The answer to a change that stands is always sent, however large.
func (d *Door) send(a *answer, c *rest.Call) error {
	refusable := c.Request.Method == http.MethodGet || c.Route.Is(rest.Query) || c.Undo != nil
	if refusable && c.Out.Len() > linesBytes {
		free, err := d.holdPage(int64(c.Out.Cap()))
		defer free()
		if err != nil {
			return err
		}
	}
	a.endProgress()
	h := a.Header()
	h.Set("Content-Type", firn.JSON)
	h.Set("Content-Length", strconv.Itoa(c.Out.Len()))
	h.Set("X-Content-Type-Options", "nosniff")
	setMark(h, c.Mark)
	a.uncached()
	a.patient(d.o.StallTimeout + time.Duration(c.Out.Len()>>16)*time.Second)
	_, err := a.Write(c.Out.Bytes())
	return err
}
