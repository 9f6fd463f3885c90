package web

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web/rest"
)

const (
	retryPause  = 50 * time.Millisecond  // between attempts to reach a leader
	leaderPause = 250 * time.Millisecond // between checks that the node that was asked still leads
)

// answerAtLeader has a call answered by the leader, be that this node or another. During
// an election it tries again while there is time.
func (d *Door) answerAtLeader(ctx context.Context, a *answer, c *rest.Call, timeout, wait time.Duration) error {
	start, mayBeDone := time.Now(), false
	for {
		var err error
		if leader := d.guard.OtherLeader(); leader != "" {
			err = d.pass(ctx, a, c, leader)
		} else {
			err = d.answerHere(ctx, a, c)
		}
		if err == nil || !a.began.IsZero() {
			return err
		}
		unknown := errors.Is(err, firn.ErrUnknown)
		mayBeDone = mayBeDone || unknown
		mayPass := errors.Is(err, firn.ErrUnavailable) && !asError(err).Final
		again := errors.Is(err, firn.ErrNotLeader) || mayPass || unknown && !c.Route.Is(rest.Once)
		if again && time.Since(start)+retryPause < timeout+wait {
			select {
			case <-time.After(retryPause):
				if wait > 0 { // a long poll ends when it would have
					c.Values.Set("wait", max(0, wait-time.Since(start)).String())
				}
				continue
			case <-ctx.Done():
			}
		}
		// What the last attempt says about itself does not hold for an earlier one.
		if mayBeDone && (unknown || ctx.Err() != nil || asError(err).Retry() == firn.RetrySafe) {
			return c.Unknown()
		}
		return err
	}
}

// pass sends a call to another node, and its answer to the client. It returns the node's
// refusal as an error.
func (d *Door) pass(ctx context.Context, a *answer, c *rest.Call, leader string) error {
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	defer time.AfterFunc(leaderPause, func() { d.cancelIfDeposed(asking, leader, cancel) }).Stop()
	var sent atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }}
	trace.Got1xxResponse = func(_ int, h textproto.MIMEHeader) error {
		c.SetProgress(h.Get(jsonapi.ProgressHeader))
		return nil
	}
	out, err := passedRequest(httptrace.WithClientTrace(asking, trace), c, leader)
	if err != nil {
		return err
	}
	answered, err := d.relay(a, out)
	switch {
	case answered:
		return err
	case sent.Load() && out.Method != http.MethodGet && !c.Route.Is(rest.Waits):
		return firn.Errorf(firn.ErrUnknown, "no response from the leader, node %s: %v", leader, err)
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, firn.ErrUnsupported):
		return firn.Errorf(firn.ErrUnsupported, "the leader, node %s, runs a release without this route; upgrade it, or transfer leadership (firn cluster transfer)", leader)
	}
	return firn.Errorf(firn.ErrUnavailable, "no response from the leader, node %s (%v); try again, or use another node", leader, err)
}

// relay sends a request to another node, and its answer to the client. If the node has answered,
// the error is its refusal, or that of copying the answer.
func (d *Door) relay(a *answer, out *http.Request) (answered bool, err error) {
	in, err := d.toNodes.RoundTrip(out)
	if err != nil {
		return false, err
	}
	defer in.Body.Close()
	if in.StatusCode == http.StatusOK {
		a.endProgress()
		maps.Copy(a.Header(), in.Header) // with Content-Length, so the client notices if the rest is missing
		a.WriteHeader(in.StatusCode)
		to := io.Writer(a)
		if in.ContentLength < 0 { // the node sends each part when it is ready
			to = flushing{a}
		}
		_, err = io.Copy(to, in.Body)
		return true, err
	}
	var p jsonapi.Problem
	if err := json.NewDecoder(in.Body).Decode(&p); err != nil {
		return false, err
	}
	return true, p.WithPlan(&refusal{p.Err(), in.StatusCode})
}

// flushing sends each write to the client at once.
type flushing struct{ a *answer }

func (f flushing) Write(b []byte) (int, error) {
	n, err := f.a.Write(b)
	if err != nil {
		return n, err
	}
	return n, http.NewResponseController(f.a).Flush()
}

func passedRequest(ctx context.Context, c *rest.Call, node string) (*http.Request, error) {
	r := c.Request
	method := r.Method
	if method == http.MethodHead { // a refusal is read from its body
		method = http.MethodGet
	}
	out, err := http.NewRequestWithContext(ctx, method, "http://"+node+r.URL.EscapedPath()+"?"+c.Values.Encode(), bytes.NewReader(c.Body))
	if err != nil {
		return nil, err
	}
	for _, name := range []string{"Authorization", "Content-Type", "Idempotency-Key", jsonapi.ProgressHeader} {
		out.Header[name] = r.Header[name]
	}
	from, err := json.Marshal(passed{connectionOf(r), c.Seed})
	out.Header.Set(passedHeader, string(from))
	return out, err
}

// cancelIfDeposed ends a request to a leader that hangs or is cut off, once another node leads.
func (d *Door) cancelIfDeposed(ctx context.Context, leader string, cancel func()) {
	defer cancel()
	for {
		if d.guard.OtherLeader() != leader {
			if s, err := d.guard.Status(ctx); err != nil || s.Leader != "" && s.Leader != leader {
				return
			}
		}
		select {
		case <-time.After(leaderPause):
		case <-ctx.Done():
			return
		}
	}
}
