package rest

import (
	"bytes"
	"context"
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/planned"
)

// Deliver up to 10,000 selected events again, handled or not.
//
//   - timeout {default: 10s, example: 30s}: How long to wait for the response, at most 5 minutes. A request that omits it has no time
//     limit.
func redeliverEvents(ctx context.Context, c *Call, r *jsonapi.Redelivery) (_ *jsonapi.Redelivered, err error) {
	if err := refuseEmptySelectors(c.Body); err != nil {
		return nil, err
	}
	oneStream := len(r.Streams) == 1 // then a bare number reads like a revision, which is refused
	which := firn.Redelivery{IDs: r.IDs, Streams: r.Streams, Types: r.Types, Where: r.Where, Through: r.Through, DryRun: r.DryRun}
	if which.From, err = times.ParsePoint("from", r.From, oneStream, c.Guard.Now()); err != nil {
		return nil, err
	}
	if which.To, err = times.ParsePoint("to", r.To, oneStream, c.Guard.Now()); err != nil {
		return nil, err
	}
	ctx, plan := planned.With(ctx, r.Plan, r.IDs, r.Streams, r.Types, r.From, r.To, r.Where)
	done, err := c.Guard.Redeliver(ctx, c.name(), which)
	shown := jsonapi.RedeliveredOf(&done)
	if r.DryRun {
		shown.Plan = plan.Found()
	}
	return &shown, err
}

// refuseEmptySelectors keeps a variable without a value from widening a selection.
func refuseEmptySelectors(body []byte) error {
	var fields map[string]any
	if err := json.Unmarshal(bytes.TrimPrefix(body, []byte("\uFEFF")), &fields); err != nil {
		return invalid("the body must be a JSON object in UTF-8 that selects events: %v", err)
	}
	for _, name := range []string{"ids", "streams", "types", "from", "to", "where"} {
		value, given := fields[name]
		if isEmpty := value == nil || value == ""; given && isEmpty {
			return invalid("%s is empty; set a value, or omit it", name)
		}
	}
	return nil
}
