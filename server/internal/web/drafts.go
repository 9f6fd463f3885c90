package web

import (
	"bytes"
	"context"
	"errors"
	"mime"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/internal/web/query"
)

const (
	typeEvent = "application/cloudevents+json"
	typeBatch = "application/cloudevents-batch+json"
)

// mode is a way to send events.
type mode struct {
	bytesMax int      // largest body
	params   []string // allowed query parameters
	parse    func(p *query.Params, body []byte) ([]firn.Draft, error)
}

// modeOf returns the mode in which a request sends its events. It refuses
// content types that a web page of another origin can send without permission:
// none, text and forms.
func (d *Door) modeOf(a *answer, r *http.Request, stream string) (mode, error) {
	contentType := r.Header.Get("Content-Type")
	media, _, _ := mime.ParseMediaType(contentType)
	attributes, err := attributes(r.Header)
	switch {
	case err != nil:
		return mode{}, err
	case media == typeEvent:
		return mode{d.o.BodyBytes, nil, func(_ *query.Params, body []byte) ([]firn.Draft, error) {
			return one(cloudevents.ParseFor(stream, body))
		}}, nil
	case media == typeBatch:
		return mode{d.o.BodyBytes, nil, func(_ *query.Params, body []byte) ([]firn.Draft, error) {
			return batch(stream, body, d.o.AppendEvents)
		}}, nil
	case strings.HasPrefix(media, "application/cloudevents"): // in an unsupported format
		return mode{}, unsupported(a, contentType)
	case len(attributes) > 0:
		return mode{d.o.EventBytes, nil, func(_ *query.Params, body []byte) ([]firn.Draft, error) {
			if contentType != "" {
				if err := checkData(contentType, body); err != nil {
					return nil, err
				}
			}
			return one(cloudevents.ParseBinary(stream, attributes, contentType, body))
		}}, nil
	case media == firn.JSON:
		return mode{d.o.EventBytes, []string{"type", "id", "schema", "metadata", "tag", "correlation", "causation"}, func(p *query.Params, body []byte) ([]firn.Draft, error) {
			return one(plain(p, body))
		}}, nil
	}
	return mode{}, unsupported(a, contentType)
}

// posted is what a request asks to append, and how long its caller waits.
type posted struct {
	drafts    []firn.Draft
	condition *firn.Condition // nil: none
	timeout   time.Duration
	deadline  time.Time
	keyed     bool // the id comes from the header Idempotency-Key
}

// readPosted reads a request. The drafts refer to the body until free is called.
func (d *Door) readPosted(a *answer, r *http.Request, stream string) (in posted, free func(), err error) {
	free = func() {}
	m, err := d.modeOf(a, r, stream)
	if err != nil {
		return in, free, err
	}
	p := query.Of(r, d.guard.Now(), slices.Concat(m.params, query.ConditionParams, []string{"timeout"})...)
	if in.timeout, in.condition = p.Timeout(), p.Condition(stream); p.Err != nil {
		return in, free, p.Err
	}
	body, freeBody, err := d.body(a, r, m.bytesMax)
	if err != nil {
		return in, freeBody, err
	}
	in.deadline = time.Now().Add(in.timeout)
	ctx, cancel := context.WithDeadline(r.Context(), in.deadline)
	defer cancel()
	room, err := d.awaitParsing(ctx, body)
	free = func() {
		room.Release()
		freeBody()
	}
	if err != nil {
		return in, free, inTime(err, in.timeout)
	}
	if contentType := r.Header.Get("Content-Type"); contentType != "" && cloudevents.IsJSON(contentType) {
		body = bytes.TrimPrefix(body, []byte("\uFEFF")) // which RFC 8259 lets a reader pass over
	}
	in.drafts, err = m.parse(p, body)
	if err == nil && len(in.drafts) == 1 && in.drafts[0].ID.IsZero() { // a CloudEvent always has an id
		in.drafts[0].ID, err = idOf(r.Header.Values("Idempotency-Key"))
		in.keyed = !in.drafts[0].ID.IsZero()
	}
	return in, free, err
}

func one(d firn.Draft, err error) ([]firn.Draft, error) { return []firn.Draft{d}, err }

func batch(stream string, body []byte, most int) ([]firn.Draft, error) {
	events, err := jsonline.Elements(body, most)
	if errors.As(err, new(jsonline.TooMany)) {
		return nil, firn.Errorf(firn.ErrTooLarge, "the batch has more than %d events; split it", most)
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the batch: %v", err)
	}
	drafts, known := make([]firn.Draft, len(events)), make(map[firn.ID]int, len(events))
	for i, event := range events {
		if drafts[i], err = cloudevents.ParseFor(stream, event); err != nil {
			return nil, firn.Errorf(firn.ErrInvalid, "event %d of the batch: %v", i+1, err)
		}
		if first, again := known[drafts[i].ID]; again {
			cloudevents.Distinguish(&drafts[i], &firn.Event{ID: drafts[first].ID, Metadata: drafts[first].Metadata})
		} else {
			known[drafts[i].ID] = i
		}
	}
	return drafts, nil
}

// idOf returns the id of an event by the Idempotency-Key of its request: the key
// itself if it is a UUID. Without a key there is no id.
func idOf(keys []string) (firn.ID, error) {
	if len(keys) == 0 {
		return firn.ID{}, nil
	}
	key := unquoted(keys[0])
	if key == "" {
		return firn.ID{}, firn.Errorf(firn.ErrInvalid, "the Idempotency-Key header is empty; set a value, or omit it")
	}
	if id, err := firn.ParseID(key); err == nil && !id.IsZero() {
		return id, nil
	}
	return cloudevents.DeriveID("idempotency-key", key), nil
}

// plain returns an event with JSON data whose type is in the query. This mode
// is for people who type requests by hand.
func plain(p *query.Params, body []byte) (firn.Draft, error) {
	d := firn.Draft{Type: p.Text("type"), Data: body, Tags: p.Values["tag"], CorrelationID: p.Text("correlation"), CausationID: p.Text("causation")}
	if d.Type == "" && p.Err == nil {
		return d, firn.Errorf(firn.ErrInvalid, "the event type is required; pass it in the query string (?type=OrderPlaced), or send a CloudEvent (%s)", typeEvent)
	}
	if id := p.Text("id"); id != "" {
		var err error
		if d.ID, err = firn.ParseID(id); err != nil {
			return d, firn.Errorf(firn.ErrInvalid, "id: %v", err)
		}
		if d.ID.IsZero() {
			return d, firn.Errorf(firn.ErrInvalid, "id=%s: the zero UUID is not a valid event id", id)
		}
	}
	if text := p.Text("schema"); text != "" {
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return d, firn.Errorf(firn.ErrInvalid, "schema=%.40s is not a number from 0 to %d", text, uint32(1<<32-1))
		}
		d.Schema = uint32(n)
	}
	if text := p.Text("metadata"); text != "" {
		if err := jsonline.Check([]byte(text)); err != nil {
			return d, firn.Errorf(firn.ErrInvalid, "metadata: %v", err)
		}
		d.Metadata = []byte(text)
	}
	if p.Err != nil {
		return d, p.Err
	}
	return d, checkData(firn.JSON, body)
}

// checkData returns an error if data is declared as JSON and is not valid JSON.
func checkData(contentType string, data []byte) error {
	if len(data) == 0 || !cloudevents.IsJSON(contentType) {
		return nil
	}
	if err := jsonline.Check(data); err != nil {
		return firn.Errorf(firn.ErrInvalid, "invalid body: %v", err)
	}
	return nil
}

// attributes returns the attributes of a CloudEvent in binary mode, by name.
// Headers have printable ASCII only; everything else is percent-encoded.
func attributes(h http.Header) (map[string]string, error) {
	all := map[string]string{}
	for name, values := range h {
		attribute, ok := strings.CutPrefix(strings.ToLower(name), "ce-")
		if !ok {
			continue
		}
		text, err := url.PathUnescape(unquoted(values[0]))
		if err != nil || len(values) > 1 || !utf8.ValidString(text) || attribute == "" {
			return nil, firn.Errorf(firn.ErrInvalid, "the header %.64s: %.64q is not one value in percent-encoded UTF-8", strings.ToLower(name), values)
		}
		all[attribute] = text
	}
	return all, nil
}

// quoted is a string in double quotes, as senders of older versions of CloudEvents
// write values (RFC 9110, 5.6.4).
var quoted = regexp.MustCompile(`^"((?:[^"\\]|\\.)*)"$`)

func unquoted(value string) string {
	if inner := quoted.FindStringSubmatch(value); inner != nil {
		return regexp.MustCompile(`\\(.)`).ReplaceAllString(inner[1], "$1")
	}
	return value
}

const accepted = typeEvent + ", " + typeBatch + ", " + firn.JSON

func unsupported(a *answer, contentType string) error {
	a.Header().Set("Accept-Post", accepted)
	if contentType == "" {
		contentType = "(none)"
	}
	return refused(http.StatusUnsupportedMediaType, firn.ErrUnsupported,
		"the content type %.80s cannot be appended; send %s, %s, %s with ?type=T, or anything with the headers ce-specversion, ce-id, ce-source and ce-type", contentType, typeEvent, typeBatch, firn.JSON)
}
