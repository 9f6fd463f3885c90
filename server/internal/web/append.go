package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/proxied"
	"github.com/firndb/firn/server/internal/web/query"
)

// append answers POST /streams/{name}: it appends the events in the body
// atomically.
func (d *Door) append(a *answer, r *http.Request) error {
	stream := r.PathValue("name")
	// Check this first, so that the client need not send the body twice.
	if err := d.elsewhere(a, r, nil); err != nil {
		return err
	}
	if err := firn.CheckWritable(stream); err != nil {
		return err
	}
	expect, err := expectation(r.Header)
	if err != nil {
		return err
	}
	in, free, err := d.readPosted(a, r, stream)
	defer free()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithDeadline(r.Context(), in.deadline)
	defer cancel()
	a.patient(in.timeout + d.o.StallTimeout)
	if len(in.drafts) == 0 { // an empty batch
		if expect != firn.Any || in.condition != nil {
			return firn.Errorf(firn.ErrInvalid, "the batch has no events, so it cannot have a condition (If-Match, If-None-Match, unless)")
		}
		a.WriteHeader(http.StatusNoContent)
		return nil
	}
	writes := []firn.Write{firn.To(stream, expect, in.drafts...)}
	if in.condition != nil {
		writes = append(writes, firn.Write{Condition: in.condition})
	}
	var done firn.Appended
	if in.keyed {
		done, err = d.guard.AppendWithKey(ctx, d.guard.AppendDrafts, writes...)
	} else {
		done, err = d.guard.AppendDrafts(ctx, writes...)
	}
	if cloudevents.Separate(ctx, d.guard.Read, writes, err) {
		done, err = d.guard.AppendDrafts(ctx, writes...)
	}
	if err != nil {
		if moved := d.elsewhere(a, r, err); moved != nil {
			return moved
		}
		return inTime(err, in.timeout)
	}
	return a.appended(proxied.Of(r).Prefix, stream, &done)
}

func (a *answer) appended(prefix, stream string, done *firn.Appended) error {
	w := &done.Writes[0]
	h := a.Header()
	h.Set("ETag", etag(w.LastRevision))
	h.Set("Location", fmt.Sprintf("%s/streams/%s?from=%d&limit=%d", prefix, escaped(stream), w.FirstRevision, len(w.IDs)))
	h.Set("Content-Type", "application/json")
	a.uncached()
	status := http.StatusCreated
	if done.Repeated {
		status = http.StatusOK
	}
	a.WriteHeader(status)
	_, err := a.Write(append(jsonapi.Appended(done), '\n'))
	return err
}

// escaped returns a name as a part of a path. "." and ".." would change the
// path.
func escaped(name string) string {
	if name == "." || name == ".." {
		return strings.ReplaceAll(name, ".", "%2E")
	}
	return url.PathEscape(name)
}

// elsewhere redirects the client to the leader, if that is another node whose
// HTTP address is known. err is the error with which this node refused the
// append; nil: it was not tried yet.
func (d *Door) elsewhere(a *answer, r *http.Request, err error) error {
	if err != nil && !errors.Is(err, firn.ErrNotLeader) {
		return nil
	}
	address := d.guard.LeaderAddress(DoorName)
	if address == "" {
		return nil
	}
	scheme := "http"
	if r.TLS != nil || proxiedTLS(r.Header) {
		scheme = "https"
	}
	location := scheme + "://" + address + r.URL.RequestURI()
	a.Header().Set("Location", location)
	if err == nil {
		err = firn.Errorf(firn.ErrNotLeader, "this node is not the leader, and nothing was applied; send the request to %s (with curl, use -L)", location)
	}
	return &refusal{asError(err), http.StatusTemporaryRedirect}
}

// forwardedPair matches one pair of a Forwarded header (RFC 7239, 4). A value in
// quotes may hold anything, also what looks like a pair.
var forwardedPair = regexp.MustCompile(`([^\s=;,"]+)=("(?:[^"\\]|\\.)*"|[^\s;,"]*)`)

// proxiedTLS reports whether a client sent its request over TLS to a proxy before
// this node. It must not be sent elsewhere in the clear, with its token. Of several
// proxies, the first that names a protocol counts: it is the nearest to the client.
func proxiedTLS(h http.Header) bool {
	first, _, _ := strings.Cut(h.Get("X-Forwarded-Proto"), ",")
	if strings.EqualFold(strings.TrimSpace(first), "https") {
		return true
	}
	for _, pair := range forwardedPair.FindAllStringSubmatch(strings.Join(h.Values("Forwarded"), ","), -1) {
		if strings.EqualFold(pair[1], "proto") {
			return strings.EqualFold(unquoted(pair[2]), "https")
		}
	}
	return false
}

// asError returns err as an *Error.
func asError(err error) *firn.Error {
	var e *firn.Error
	if errors.As(err, &e) {
		return e
	}
	return firn.Errorf(firn.ErrInternal, "%v", err)
}

// inTime replaces the error of an expired context by one that says what
// happened. An append whose time ran out before it was sent has done nothing.
func inTime(err error, timeout time.Duration) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return firn.Errorf(firn.ErrTimeout, "the request timed out after %v; nothing was applied. Retry with a longer timeout (timeout=%v)", timeout, min(2*timeout, query.TimeoutMax))
	}
	return err
}

// expectation reads the expected state of the stream from the standard HTTP
// headers. The ETag of a stream is its last revision.
func expectation(h http.Header) (firn.Expectation, error) {
	match, noneMatch := h.Values("If-Match"), h.Values("If-None-Match")
	switch {
	case len(match)+len(noneMatch) == 0:
		return firn.Any, nil
	case len(match)+len(noneMatch) > 1:
		return firn.Any, firn.Errorf(firn.ErrInvalid, "the request has several expectations (If-Match, If-None-Match); send only one")
	case len(noneMatch) == 1:
		if noneMatch[0] != "*" {
			return firn.Any, firn.Errorf(firn.ErrInvalid, "If-None-Match: %.40s is not valid for an append; use * to require that the stream does not exist", noneMatch[0])
		}
		return firn.None, nil
	case match[0] == "*":
		return firn.Exists, nil
	}
	revision, ok := parseETag(match[0])
	if !ok {
		return firn.Any, firn.Errorf(firn.ErrInvalid, `If-Match: %.40s is not valid; use the stream's last revision in double quotes, as in its ETag (If-Match: "7"), or * to require that the stream exists`, match[0])
	}
	return firn.At(revision), nil
}
