//go:build integration

package servertest_test

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// httpDoor subscribes with server-sent events, and uses /v1 for everything else.
type httpDoor struct {
	client     *http.Client
	url, token string
}

type jsonObject = map[string]any

// send returns the response if it is a success. headers are names and values.
func (d httpDoor) send(ctx context.Context, route string, body any, headers ...string) (*http.Response, error) {
	var text []byte
	if body != nil {
		var err error
		if text, err = json.Marshal(body); err != nil {
			return nil, err
		}
		headers = append(headers, "Content-Type", "application/json")
	}
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(ctx, method, d.url+path, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	if d.token != "" {
		request.Header.Set("Authorization", "Bearer "+d.token)
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := d.client.Do(request)
	if err != nil {
		return nil, firn.Errorf(firn.ErrUnknown, "%v", err)
	}
	if response.StatusCode < 300 {
		return response, nil
	}
	defer response.Body.Close()
	return nil, decodeHTTPError(json.NewDecoder(response.Body))
}

// decodeHTTPError reads a problem document, or the error of a route outside /v1.
func decodeHTTPError(from *json.Decoder) error {
	var document struct {
		jsonapi.Problem
		Error *struct{ Kind, Message string }
	}
	if err := from.Decode(&document); err != nil {
		return err
	}
	if e := document.Error; e != nil {
		document.Kind, document.Detail = e.Kind, e.Message
	}
	return document.Err()
}

// do decodes the response into result, unless that is nil.
func (d httpDoor) do(ctx context.Context, route string, body, result any, headers ...string) error {
	response, err := d.send(ctx, route, body, headers...)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if result == nil {
		result = new(any)
	}
	return json.NewDecoder(response.Body).Decode(result)
}

func (d httpDoor) append(ctx context.Context, writes []firn.Write) error {
	return d.do(ctx, "POST /v1/append", appendBody(writes, true), nil)
}

func appendBody(writes []firn.Write, withIDs bool) jsonObject {
	lists := map[string][]jsonObject{}
	for _, w := range writes {
		for _, draft := range w.Drafts {
			event := jsonObject{"stream": w.Stream, "type": draft.Type, "data": json.RawMessage(draft.Data)}
			if withIDs {
				event["id"] = draft.ID
			}
			if draft.Tags != nil {
				event["tags"] = draft.Tags
			}
			if revision, exact := w.Expect.Exact(); exact {
				event["expect"] = revision
			}
			lists["events"] = append(lists["events"], event)
		}
		if c := w.Condition; c != nil {
			condition := jsonObject{"failIfEventsMatch": jsonObject{"items": c.FailIfEventsMatch}, "after": c.After}
			for member, name := range map[string]string{"stream": c.Stream, "category": c.Category, "prefix": c.Prefix} {
				if name != "" {
					condition[member] = name
				}
			}
			lists["conditions"] = append(lists["conditions"], condition)
		}
		if op := w.Schedule; op != nil {
			change := appendBody(op.Writes, false)
			verb := map[firn.ScheduleAction]string{firn.ScheduleSet: "schedule", firn.ScheduleMove: "reschedule", firn.ScheduleCancel: "cancel"}[op.Action]
			change[verb], change["id"] = op.Key, op.ID
			if op.In != nil {
				change["due"] = op.In.String()
			}
			lists["schedules"] = append(lists["schedules"], change)
		}
	}
	body := jsonObject{}
	for name, list := range lists {
		body[name] = list
	}
	return body
}

func (d httpDoor) change(ctx context.Context, _ firn.ID, stream string, change firn.Life) error {
	route, body := "", jsonObject{"stream": stream}
	switch change := change.(type) {
	case firn.Delete:
		route = "POST /v1/stream/delete"
	case firn.Tombstone:
		route = "POST /v1/stream/tombstone"
	case firn.Truncate:
		route, body["before"] = "POST /v1/stream/truncate", change.Before
	case firn.Limits:
		if route = "PUT /v1/limits"; change.Category != "" {
			body = jsonObject{"category": change.Category}
		}
		if change.MaxCount > 0 {
			body["max_count"] = change.MaxCount
		}
		if change.MaxAge > 0 {
			body["max_age"] = fmt.Sprint(change.MaxAge.Microseconds(), "us")
		}
	}
	return d.do(ctx, route, body, nil)
}

// encodeParameters takes names and values, and leaves out those without a value.
func encodeParameters(pairs ...string) string {
	values := url.Values{}
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			values.Set(pairs[i], pairs[i+1])
		}
	}
	return values.Encode()
}

func (d httpDoor) read(ctx context.Context, s eventSelection) (got []givenEvent, err error) {
	var page jsonapi.EventPage
	query := encodeParameters("stream", s.stream, "category", s.category, "stream-prefix", s.prefix, "types", s.typ, "tag", s.tag)
	err = d.do(ctx, "GET /v1/events?"+query, nil, &page) // a run has fewer events than fit a page
	for _, e := range page.Events {
		got = append(got, givenOfEvent(e.Event))
	}
	return got, err
}

func (d httpDoor) subscribe(ctx context.Context, s eventSelection, after doorCheckpoint, yield func(givenEvent) bool) error {
	path := "/all"
	if s.stream != "" {
		path = "/streams/" + s.stream
	} else if s.category != "" {
		path = "/categories/" + s.category
	}
	var from, history string
	if after.at != nil {
		from = fmt.Sprint("@", *after.at+1)
	}
	if !after.history.IsZero() {
		history = after.history.String()
	}
	query := encodeParameters("stream-prefix", s.prefix, "types", s.typ, "tag", s.tag, "from", from, "history", history,
		"began", after.began.String(), "accept-missed", fmt.Sprint(after.acceptMissed))
	response, err := d.send(ctx, "GET "+path+"?"+query, nil, "Accept", "text/event-stream")
	if err != nil {
		return err
	}
	defer response.Body.Close()

	kind, began := "", after.began
	for lines := bufio.NewScanner(response.Body); lines.Scan(); {
		switch field, value, _ := strings.Cut(lines.Text(), ": "); {
		case lines.Text() == "":
			kind = ""
		case field == "event":
			kind = value
		case field == "id":
			if _, text, has := strings.Cut(value, ":"); has {
				if err := began.UnmarshalText([]byte(text)); err != nil {
					return err
				}
			}
		case field == "data" && kind == "failure":
			return decodeHTTPError(json.NewDecoder(strings.NewReader(value)))
		case field == "data" && kind == "caught-up":
			var mark struct{ History firn.ID }
			if err := json.Unmarshal([]byte(value), &mark); err != nil || !yield(givenEvent{caughtUp: true, checkpoint: doorCheckpoint{history: mark.History}}) {
				return err
			}
		case field == "data" && kind == "":
			var e jsonapi.Event
			if err := json.Unmarshal([]byte(value), &e); err != nil || !yield(givenOfEvent(e.Event).with(began)) {
				return err
			}
		}
	}
	return firn.Errorf(firn.ErrUnavailable, "the connection has ended")
}

func (d httpDoor) createGroup(ctx context.Context, name string, s eventSelection) error {
	g := crossingGroup(name, s)
	body := jsonObject{
		"name": name, "on_park": "continue", "max_attempts": g.MaxAttempts,
		"lease": g.Lease.String(), "retry_min": g.RetryMin.String(), "retry_max": g.RetryMax.String(),
	}
	switch {
	case g.Stream != "":
		body["stream"] = g.Stream
	case g.Category != "":
		body["category"] = g.Category
	default:
		body["all"] = true
	}
	if g.StreamPrefixes != nil {
		body["stream_prefixes"] = g.StreamPrefixes
	}
	if g.Types != nil {
		body["types"] = g.Types
	}
	if g.Match != nil {
		body["query"] = jsonObject{"items": g.Match}
	}
	return d.do(ctx, "POST /v1/groups", body, nil)
}

func (d httpDoor) consume(ctx context.Context, name string, _ eventSelection, answer func(givenEvent) firn.Outcome) error {
	outcomes := map[firn.Outcome]string{firn.Ack: "ack", firn.Park: "park", firn.GiveBack: "release"}
	// An abandoned poll could take an event of a later step, and hold it for a whole lease.
	whole := context.WithoutCancel(ctx)
	for leaving := false; !leaving && ctx.Err() == nil; {
		var taken jsonapi.Deliveries
		if err := d.do(whole, "POST /v1/groups/"+name+"/take?limit=100&wait=2ms", nil, &taken); err != nil {
			return err
		}
		var request jsonapi.AnswerRequest
		for _, delivery := range taken.Deliveries {
			outcome := answer(givenOfEvent(delivery.Event.Event))
			leaving = leaving || outcome == firn.GiveBack
			request.Answers = append(request.Answers, jsonapi.Answer{Token: delivery.Token, Outcome: outcomes[outcome]})
		}
		if request.Answers == nil {
			continue
		}
		if err := d.do(whole, "POST /v1/groups/"+name+"/answer", request, nil); err != nil && !errors.Is(err, firn.ErrStale) {
			return err
		}
	}
	return nil
}
