package rest

import (
	"bytes"
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/service"
)

// Take deliveries (long poll).
//
// Returns as soon as there are deliveries, or returns none after `wait`. The worker holds each delivery until
// it reports an outcome or the lease expires, even if its connection is lost.
//
//   - limit {type: integer}: The maximum number of deliveries, up to 4096. The default is 1
//   - prefetch {type: integer}: How many further deliveries the worker wants for its buffer, up to 4096 together with
//     `limit`. They are never retries or last attempts, and are left out if one of the first `limit` deliveries is.
func takeDeliveries(ctx context.Context, c *Call) (*jsonapi.Deliveries, error) {
	p := service.Poll{Group: c.name(), Most: c.limit(1), Bytes: pageBytes, Wait: c.Wait()}
	if n := c.Number("prefetch"); n > uint64(pageItemsMax-min(p.Most, pageItemsMax)) {
		c.Fail("prefetch=%d is out of range; together with limit=%d it must be at most %d", n, p.Most, pageItemsMax)
	} else {
		p.Prefetch = int(n)
	}
	if body := bytes.TrimSpace(c.Body); len(body) > 0 && string(body) != "{}" {
		c.Fail("unexpected request body %.40q; pass limit and wait in the query string", body)
	}
	if c.Err != nil {
		return nil, c.Err
	}
	taken, lease, err := c.Guard.Take(ctx, p)
	if err != nil {
		return nil, err
	}
	c.Undo = func() { // if this fails too, the leases end by themselves
		c.Guard.Answer(ctx, p.Group, mapped(taken, func(d *service.Delivery) firn.Settlement {
			return firn.Settlement{Token: d.Token, Outcome: firn.GiveBack}
		}))
	}
	page := c.beginList("deliveries")
	for _, d := range taken {
		e, err := page.decoder.Stored(&d.Stored)
		if err != nil {
			return nil, err
		}
		page.delivery(&e, &d)
	}
	return nil, page.end(map[string]any{"lease_seconds": lease.Seconds()})
}

// delivery is [list.eventIn] for a delivery. Encoding a map would take most of a poll's time.
func (l *list) delivery(e *firn.Event, d *service.Delivery) {
	l.beginEvent(e)
	b := strconv.AppendUint(append(l.out.AvailableBuffer(), `,"attempt":`...), uint64(d.Attempt), 10)
	b = strconv.AppendBool(append(b, `,"last_attempt":`...), d.LastAttempt)
	b = strconv.AppendBool(append(b, `,"replay":`...), d.Replay)
	b, _ = jsonapi.Token(d.Token).AppendText(append(b, `,"token":"`...))
	l.out.Write(append(b, `"}`...))
}

var outcomes = map[string]firn.Outcome{"ack": firn.Ack, "retry": firn.RetryLater, "park": firn.Park, "skip": firn.Skip, "release": firn.GiveBack, "not-now": firn.NotNow}

// Report the outcomes of deliveries, on any node.
//
// If a token is no longer valid, because its lease has expired or the leader has changed, the response is a
// `stale` problem. The other outcomes are still recorded. Continue to take deliveries.
func answerDeliveries(ctx context.Context, c *Call, r *jsonapi.AnswerRequest) (*jsonapi.Count, error) {
	answers := make([]firn.Settlement, len(r.Answers))
	for i, a := range r.Answers {
		outcome, ok := outcomes[a.Outcome]
		if !ok {
			return nil, invalid("answers[%d].outcome is %.40q; it must be ack, retry, not-now, park, skip or release", i, a.Outcome)
		}
		answers[i] = firn.Settlement{Token: firn.Token(a.Token), Outcome: outcome, Delay: time.Duration(a.Delay), Reason: a.Reason}
	}
	void, err := c.Guard.Answer(ctx, c.name(), answers)
	return &jsonapi.Count{Count: uint64(len(answers))}, cmp.Or(err, stale(void, len(answers)))
}

// Renew the leases of deliveries.
//
// If a token is no longer valid, the response is a `stale` problem. The other leases are still renewed.
func extendLeases(ctx context.Context, c *Call, r *jsonapi.ExtendRequest) (*jsonapi.Extended, error) {
	void, lease, err := c.Guard.Extend(ctx, c.name(), deliveryTokens(r.Tokens))
	return &jsonapi.Extended{LeaseSeconds: lease.Seconds()}, cmp.Or(err, stale(void, len(r.Tokens)))
}

// Ask which buffered deliveries may still be started.
//
// Send only deliveries that have not been started. One that is not returned has ended, and needs no outcome:
// its event was hidden or erased, its lease has expired, or the leader has changed. If its event is still
// due, it is delivered again.
func confirmDeliveries(ctx context.Context, c *Call, r *jsonapi.DueRequest) (*jsonapi.StillDue, error) {
	due, err := c.Guard.StillDue(ctx, c.name(), deliveryTokens(r.Tokens))
	return &jsonapi.StillDue{Due: mapped(due, func(t *firn.Token) jsonapi.Token { return jsonapi.Token(*t) })}, err
}

func deliveryTokens(tokens []jsonapi.Token) []firn.Token {
	return mapped(tokens, func(t *jsonapi.Token) firn.Token { return firn.Token(*t) })
}

func stale(void, of int) error {
	if void == 0 {
		return nil
	}
	return firn.Errorf(firn.ErrStale, "%d of %d tokens are no longer valid: the delivery was already settled, its lease expired, or the leader changed. The others were accepted; fetch deliveries again", void, of)
}
