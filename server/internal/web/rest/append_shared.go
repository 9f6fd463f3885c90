package rest

import (
	"bytes"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// sharedAppendsMax is how many appends may share a request.
const sharedAppendsMax = 1024

// Make several independent appends in one request.
//
// Each line is an `AppendRequest`, and succeeds or fails by itself, as if it were sent to `/v1/append`. A
// request has up to 1,024 lines that are not blank. They run concurrently, in no particular order. The
// content type may also be application/x-ndjson.
//
// The response has one `AppendOutcome` for each, in the order in which they finish. If an outcome is missing,
// that append may or may not have been made: retry it with the same event ids.
//
// OpenAPI: {requestBody: {required: true, content: {application/octet-stream: {schema: {type: string, format: binary}}}},
// response: {description: "Lines of the type application/x-ndjson, each an `AppendOutcome`"}}
func appendIndependently(ctx context.Context, line *Call) (*jsonapi.AppendResult, error) {
	return appendEvents(ctx, line)
}

// Split returns a call of POST /v1/append for each line of a [Shared] request that is not blank.
func (c *Call) Split() ([]*Call, error) {
	if !c.Key.IsZero() {
		return nil, invalid("an Idempotency-Key cannot identify several appends; leave it out, and give each event an id")
	}
	// Generators of clients know no NDJSON, so the OpenAPI description has the second type.
	if len(c.Body) > 0 && !c.hasType(ndjson) && !c.hasType("application/octet-stream") {
		return nil, invalid("the body has the content type %.80q; send Content-Type: %s, with one append on each line",
			c.Request.Header.Get("Content-Type"), ndjson)
	}
	var calls []*Call
	for line := range bytes.Lines(c.text()) {
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		if len(calls) == sharedAppendsMax {
			return nil, firn.Errorf(firn.ErrTooLarge, "the body has more than %d appends, and none was made; split the request", sharedAppendsMax)
		}
		one := *c
		one.Body, one.Seed, one.isLine = line, firn.NewID(), true
		calls = append(calls, &one)
	}
	if len(calls) == 0 {
		return nil, invalid("the request has no appends; send one on each line, as described in /openapi.json")
	}
	return calls, nil
}
