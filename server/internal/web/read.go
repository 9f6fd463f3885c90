package web

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web/query"
	"github.com/firndb/firn/server/internal/web/rest"
)

func (d *Door) readStream(a *answer, r *http.Request) error {
	return d.read(a, r, firn.Query{Stream: r.PathValue("name")})
}

func (d *Door) readAll(a *answer, r *http.Request) error {
	return d.read(a, r, firn.Query{All: true})
}

func (d *Door) readCategory(a *answer, r *http.Request) error {
	return d.read(a, r, firn.Query{Category: r.PathValue("category")})
}

// read answers a GET with events, in the form that the client prefers.
func (d *Door) read(a *answer, r *http.Request, q firn.Query) error {
	a.Header().Add("Vary", "Accept")
	form, err := formOf(r.Header.Values("Accept"))
	if err != nil {
		return err
	}
	p := query.Of(r, d.guard.Now(), "from", "history", "checkpoint-time", "limit", "backwards", "at", "types", "tag", "query", "type-prefix", "stream-prefix", "raw", "base64", "system", "erasures", "began", "accept-missed", "local", "wait-for", "timeout")
	p.Selection(&q)
	q.Limit = p.Number("limit")
	timeout, erasures, payloads := p.Timeout(), p.Flag("erasures"), p.Payloads()
	for name, isSet := range map[string]bool{"erasures": erasures, "began": !q.Began.IsZero(), "accept-missed": q.AcceptMissed} {
		if isSet && form != sse {
			p.Fail("the parameter %s applies only to subscriptions; send Accept: text/event-stream, or omit it", name)
		}
	}
	if p.Err != nil {
		return p.Err
	}
	if form == sse {
		return d.follow(a, r, q, erasures, payloads, timeout)
	}
	if err := q.Check(); err != nil {
		return err
	}
	ctx, began, end := limited(r.Context(), d.reading, timeout)
	defer end()
	a.patient(timeout + d.o.StallTimeout)
	local := q.Consistency.Local
	done, err := d.describe(ctx, a, r, &q, form)
	if done || err != nil {
		return inTime(cause(ctx, err), timeout)
	}
	l := &lines{a: a, form: form, payloads: payloads, stall: d.o.StallTimeout, head: r.Method == http.MethodHead}
	if l.mark, err = d.markOf(ctx, &q); err != nil {
		return inTime(cause(ctx, err), timeout)
	}
	empty := true
	for e, err := range d.guard.Read(ctx, q) {
		began()
		empty = false
		if err == nil {
			err = l.event(&e)
		}
		if err != nil {
			return l.broken(inTime(cause(ctx, err), timeout))
		}
		if l.head {
			break // one event is enough to notice an error
		}
	}
	if empty && !local {
		if err := rest.CheckBeginning(ctx, d.guard, &q); err != nil {
			return inTime(cause(ctx, err), timeout)
		}
	}
	return l.end()
}

// markOf returns the mark for the headers of a read; nil if they have none. It is set by the time
// that q yields its first event.
func (d *Door) markOf(ctx context.Context, q *firn.Query) (*firn.Mark, error) {
	if !rest.HasMark(q) {
		return nil, nil
	}
	if q.Limit == 0 || q.Backwards {
		q.Mark = new(firn.Mark)
		return q.Mark, nil
	}
	// A limit lowers the mark at the last event, which is too late for a header. So the events are
	// read twice. The second read reaches at least as far as the first.
	first := *q
	first.Mark = new(firn.Mark)
	for _, err := range d.guard.Records(ctx, first) {
		if err != nil {
			return nil, err
		}
	}
	return first.Mark, nil
}

// limited returns a context that ends with ctx, or with other (and its cause),
// or if the answer has not begun before the timeout.
func limited(ctx, other context.Context, timeout time.Duration) (limited context.Context, began, end func()) {
	limited, cancel := context.WithCancelCause(ctx)
	late := time.AfterFunc(timeout, func() { cancel(context.DeadlineExceeded) })
	stop := context.AfterFunc(other, func() { cancel(context.Cause(other)) })
	return limited, func() { late.Stop() }, func() {
		late.Stop()
		stop()
		cancel(nil)
	}
}

// cause returns why the context ended, if that is the reason for the error.
func cause(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// describe sets the headers that say what the answer is as of. done is true if
// the client already has this answer.
//
// The revision is read before the events. So an event that is appended in
// between can be in the answer but not in the ETag. If the client then appends
// with the ETag as expectation, it gets a conflict.
func (d *Door) describe(ctx context.Context, a *answer, r *http.Request, q *firn.Query, f form) (done bool, err error) {
	h := a.Header()
	at, open := firn.Position(0), false
	switch {
	case q.Stream != "":
		info, err := d.guard.Stream(ctx, q.Stream, q.Bound, q.Consistency)
		if err != nil {
			return false, err
		}
		at, open = info.Position, info.Open
		if info.State == firn.Live {
			tag, err := d.etagOf(&info, q, f)
			if err != nil {
				return false, err
			}
			h.Set("ETag", tag)
			h.Set("Cache-Control", "no-cache") // may be cached, but must be revalidated
			if matches(r.Header.Values("If-None-Match"), tag) {
				a.WriteHeader(http.StatusNotModified)
				return true, nil
			}
		}
	case !q.Bound.IsZero():
		if at, open, err = d.guard.Resolve(ctx, q.Bound, q.Consistency); err != nil {
			return false, err
		}
	default:
		a.uncached()
		return false, nil
	}
	// This node has reached what the read must see.
	q.Consistency = firn.Consistency{Local: true}
	if !q.Bound.IsZero() {
		h.Set("Firn-Position", strconv.FormatUint(uint64(at), 10))
		h.Set("Firn-Open", strconv.FormatBool(open))
	}
	if h.Get("Cache-Control") == "" {
		a.uncached()
	}
	return false, nil
}

// matches reports whether a list of ETags includes tag, by the comparison of
// If-None-Match.
func matches(lists []string, tag string) bool {
	for _, list := range lists {
		for one := range strings.SplitSeq(list, ",") {
			if one = strings.TrimSpace(one); one == "*" || strings.TrimPrefix(one, "W/") == tag {
				return true
			}
		}
	}
	return false
}
