package web

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/web/rest"
)

// sharedFlushAfter is how long the outcome of a shared append waits for those of the others.
const sharedFlushAfter = 10 * time.Millisecond

// outcome is that of one line of a shared request.
type outcome struct {
	index  int
	result any
	err    error
}

// answerShared runs each line of a request as a call of its own, and answers with a line for each, in
// the order in which they finish.
func (d *Door) answerShared(ctx context.Context, a *answer, c *rest.Call) error {
	calls, err := c.Split()
	if err != nil {
		return err
	}
	party, further := fair.Of(ctx), len(calls)-1 // each costs as much as a request
	a.meter.AddRequests(further)
	if !d.calls.TryTake(party, further, 0) {
		return d.tooManyRequests()
	}
	defer d.calls.Return(party, further)
	outcomes := make(chan outcome, len(calls))
	go d.startLines(ctx, calls, c.Timeout(), outcomes)
	return sendOutcomes(a, c.Out, outcomes, len(calls))
}

// startLines gives a call its goroutine only when there is room for it.
func (d *Door) startLines(ctx context.Context, calls []*rest.Call, timeout time.Duration, outcomes chan<- outcome) {
	for i, call := range calls {
		room, err := d.awaitRoom(ctx, call.Body)
		if err != nil {
			outcomes <- outcome{i, nil, timedOut(ctx, err, timeout)}
			continue
		}
		go func() {
			result, err := d.handleLine(ctx, call)
			room.Release()
			outcomes <- outcome{i, result, timedOut(ctx, err, timeout)}
		}()
	}
}

// handleLine contains a panic, as net/http does for a request's own goroutine.
func (d *Door) handleLine(ctx context.Context, c *rest.Call) (result any, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			d.o.Logger.Error("panic in a shared append", "cause", cause, "stack", string(debug.Stack()))
			err = firn.Errorf(firn.ErrUnknown, "the node failed during the append, so it may or may not have been applied; see the node's log")
		}
	}()
	if len(c.Body) > smallBodyBytes {
		if err := fair.Pass(ctx); err != nil {
			return nil, err
		}
	}
	return c.Route.Handle(ctx, c)
}

// sendOutcomes receives all outcomes, even if the client has gone, because the calls use the body
// of the request. If no call has found a leader, it sends nothing and returns that error.
func sendOutcomes(a *answer, out *bytes.Buffer, outcomes <-chan outcome, count int) error {
	var flush <-chan time.Time
	leaderless := 0
	for left := count; left > 0; {
		select {
		case o := <-outcomes:
			left--
			if errors.Is(o.err, firn.ErrNotLeader) {
				if leaderless++; leaderless == count && a.began.IsZero() {
					return o.err
				}
			}
			o.writeTo(out)
			if flush == nil {
				flush = time.After(sharedFlushAfter)
			}
		case <-flush:
			flush = nil
			if sendLines(a, out) == nil {
				_ = http.NewResponseController(a).Flush() // the last write reports a failure
			}
		}
	}
	if a.began.IsZero() {
		a.Header().Set("Content-Length", strconv.Itoa(out.Len()))
	}
	return sendLines(a, out)
}

func sendLines(a *answer, out *bytes.Buffer) error {
	if a.began.IsZero() {
		a.Header().Set("Content-Type", forms[ndjson])
		a.Header().Set("X-Content-Type-Options", "nosniff")
		a.Header().Set("X-Accel-Buffering", "no")
		a.uncached()
	}
	_, err := a.Write(out.Bytes())
	out.Reset()
	return err
}

func (o *outcome) writeTo(out *bytes.Buffer) {
	if o.err == nil {
		o.err = jsonapi.WriteLine(out, struct {
			Index  int `json:"index"`
			Result any `json:"result"`
		}{o.index, o.result})
	}
	if o.err != nil {
		fmt.Fprintf(out, `{"index":%d,"problem":%s}`+"\n", o.index, problem(o.err, statusOf[asError(o.err).Kind]))
	}
}
