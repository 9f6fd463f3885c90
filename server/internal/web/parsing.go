package web

import (
	"bytes"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
)

// A body of small events takes over ten times its size once it is parsed. So bodies wait for their
// turns as text, and only as many are parsed as keep the log busy.
const (
	parsedKiBMax = 16 << 10

	smallBodyBytes = 1 << 10 // a request with no larger body does not wait
)

// parsedKiB estimates the memory of a call, from parsing its body to its answer. It leaves out copies
// of the body's text, which the limit on bodies bounds.
func parsedKiB(body []byte) int {
	const callBytes, eventBytes = 16 << 10, 512
	events := min(max(bytes.Count(body, []byte("{")), bytes.Count(body, []byte(","))/16), firn.AppendEventsMax)
	return (callBytes + events*eventBytes) >> 10
}

// awaitRoom waits until there is memory to parse a body. The caller releases it after the call.
func (d *Door) awaitRoom(ctx context.Context, body []byte) (fair.Place, error) {
	return d.parsed.AcquireMany(ctx, fair.Of(ctx), parsedKiB(body))
}

// awaitParsing is awaitRoom for a whole request, and then waits for its turn.
func (d *Door) awaitParsing(ctx context.Context, body []byte) (room fair.Place, err error) {
	if len(body) <= smallBodyBytes {
		return room, nil
	}
	if room, err = d.awaitRoom(ctx, body); err != nil {
		return room, err
	}
	return room, fair.Pass(ctx)
}
