package rest

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/times"
)

// List streams, sorted by name.
//
//   - prefix: Only names that begin with this
//   - category: Only the streams of this category
//   - after: Only names after this one
//   - bytes {type: boolean}: Include each stream's size. This reads all of its events
func listStreams(ctx context.Context, c *Call) (*jsonapi.StreamPage, error) {
	limit := c.limit(pageItemsDefault)
	q := firn.StreamQuery{
		Prefix: c.Values.Get("prefix"), After: c.Values.Get("after"), // these two may be empty
		Category: c.Text("category"), Limit: uint64(limit) + 1, Bound: c.Point("at", false),
		System: c.Flag("system"), Bytes: c.Flag("bytes"), Consistency: c.Consistency(),
	}
	if match := c.Match(); match != nil {
		q.Match = &match
	}
	if c.Err != nil {
		return nil, c.Err
	}
	page := jsonapi.StreamPage{Streams: []jsonapi.Stream{}, Next: q.After}
	for info, err := range c.Guard.Streams(ctx, q) {
		if page.More = len(page.Streams) == limit; page.More || err != nil {
			return &page, err
		}
		page.Streams, page.Next = append(page.Streams, jsonapi.StreamOf(&info)), info.Name
	}
	return &page, nil
}

// Describe a stream, including its retention policy and metadata.
func getStream(ctx context.Context, c *Call) (*jsonapi.Stream, error) {
	name, at, consistency := c.required("stream"), c.Point("at", true), c.Consistency()
	if c.Err != nil {
		return nil, c.Err
	}
	info, err := c.Guard.Stream(ctx, name, at, consistency)
	stream := jsonapi.StreamOf(&info)
	stream.Expires = info.Expires
	if jsonline.Valid(info.Metadata) {
		stream.Metadata = info.Metadata
	} else if len(info.Metadata) > 0 {
		stream.Metadata = jsonline.AppendString(nil, string(info.Metadata))
	}
	return &stream, err
}

func (c *Call) change(ctx context.Context, stream string, expect jsonapi.Expectation, life firn.Life) (*jsonapi.Changed, error) {
	done, err := changed(c.Guard.Change(ctx, c.changeID(), stream, expect.Expectation, life))
	if err == nil {
		done.CheckpointTime, _ = c.Guard.CheckpointTime(done.Position) // the change stands, even if the node is stopping
	}
	return done, err
}

// Delete a stream. It can still be read as of earlier points in time, and appended to again.
//
//   - Idempotency-Key
func deleteStream(ctx context.Context, c *Call, r *jsonapi.DeleteRequest) (*jsonapi.Changed, error) {
	return c.change(ctx, r.Stream, r.Expect, firn.Delete{})
}

// Delete a stream and permanently retire its name.
//
//   - Idempotency-Key
func tombstoneStream(ctx context.Context, c *Call, r *jsonapi.DeleteRequest) (*jsonapi.Changed, error) {
	return c.change(ctx, r.Stream, r.Expect, firn.Tombstone{})
}

// Hide the events before a revision, even from reads of the past.
//
//   - Idempotency-Key
func truncateStream(ctx context.Context, c *Call, r *jsonapi.TruncateRequest) (*jsonapi.Changed, error) {
	return c.change(ctx, r.Stream, r.Expect, firn.Truncate{Before: r.Before})
}

// Replace the metadata of a stream.
//
//   - Idempotency-Key
func setMetadata(ctx context.Context, c *Call, r *jsonapi.MetadataRequest) (*jsonapi.Changed, error) {
	var m firn.Metadata
	if string(r.Metadata) != "null" {
		m.Data = jsonline.Compact(nil, r.Metadata)
	}
	return c.change(ctx, r.Stream, r.Expect, m)
}

func checkLimited(l *jsonapi.Limits) error {
	if (l.Stream == "") == (l.Category == "") {
		return invalid("stream is %.64q and category is %.64q; exactly one of them is required", l.Stream, l.Category)
	}
	return nil
}

// Get the retention policy of a stream or a category.
//
//   - stream: The stream
//   - category: The category, instead of a stream
func getLimits(ctx context.Context, c *Call) (*jsonapi.Limits, error) {
	l, consistency := jsonapi.Limits{Stream: c.Text("stream"), Category: c.Text("category")}, c.Consistency()
	if err := cmp.Or(c.Err, checkLimited(&l)); err != nil {
		return nil, err
	}
	if l.Stream != "" {
		info, err := c.Guard.Stream(ctx, l.Stream, firn.Point{}, consistency)
		l.MaxAge, l.MaxCount = jsonapi.Duration(info.MaxAge), info.MaxCount
		return &l, err
	}
	limits, err := c.Guard.CategoryLimits(ctx, l.Category, consistency)
	l.MaxAge, l.MaxCount = jsonapi.Duration(limits.MaxAge), limits.MaxCount
	return &l, err
}

// Replace the retention policy of a stream or a category. An omitted setting is removed.
//
//   - Idempotency-Key
func setLimits(ctx context.Context, c *Call, l *jsonapi.Limits) (*jsonapi.Changed, error) {
	if err := checkLimited(l); err != nil {
		return nil, err
	}
	var written struct {
		MaxAge string `json:"max_age"`
	}
	if err := json.Unmarshal(c.text(), &written); err != nil {
		return nil, invalid("invalid body: %v", err)
	}
	if err := times.CheckRetention(written.MaxAge); err != nil {
		return nil, invalid("max_age: %v", err)
	}
	limits := firn.Limits{Category: l.Category, MaxAge: time.Duration(l.MaxAge), MaxCount: l.MaxCount}
	return c.change(ctx, cmp.Or(l.Stream, firn.CategoriesStream), jsonapi.Expectation{}, limits)
}
