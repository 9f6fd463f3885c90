package rest

import (
	"cmp"
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

func listStreams(ctx context.Context, c *Call) (any, error) {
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
			return page, err
		}
		page.Streams, page.Next = append(page.Streams, jsonapi.StreamOf(&info)), info.Name
	}
	return page, nil
}

func getStream(ctx context.Context, c *Call) (any, error) {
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
	return stream, err
}

func (c *Call) change(ctx context.Context, stream string, expect jsonapi.Expectation, life firn.Life) (any, error) {
	return changed(c.Guard.Change(ctx, c.changeID(), stream, expect.Expectation, life))
}

func deleteStream(ctx context.Context, c *Call, r *jsonapi.DeleteRequest) (any, error) {
	return c.change(ctx, r.Stream, r.Expect, firn.Delete{})
}

func tombstoneStream(ctx context.Context, c *Call, r *jsonapi.DeleteRequest) (any, error) {
	return c.change(ctx, r.Stream, r.Expect, firn.Tombstone{})
}

func truncateStream(ctx context.Context, c *Call, r *jsonapi.TruncateRequest) (any, error) {
	return c.change(ctx, r.Stream, r.Expect, firn.Truncate{Before: r.Before})
}

func setMetadata(ctx context.Context, c *Call, r *jsonapi.MetadataRequest) (any, error) {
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

func getLimits(ctx context.Context, c *Call) (any, error) {
	l, consistency := jsonapi.Limits{Stream: c.Text("stream"), Category: c.Text("category")}, c.Consistency()
	if err := cmp.Or(c.Err, checkLimited(&l)); err != nil {
		return nil, err
	}
	if l.Stream != "" {
		info, err := c.Guard.Stream(ctx, l.Stream, firn.Point{}, consistency)
		l.MaxAge, l.MaxCount = jsonapi.Duration(info.MaxAge), info.MaxCount
		return l, err
	}
	limits, err := c.Guard.CategoryLimits(ctx, l.Category, consistency)
	l.MaxAge, l.MaxCount = jsonapi.Duration(limits.MaxAge), limits.MaxCount
	return l, err
}

func setLimits(ctx context.Context, c *Call, l *jsonapi.Limits) (any, error) {
	if err := checkLimited(l); err != nil {
		return nil, err
	}
	limits := firn.Limits{Category: l.Category, MaxAge: time.Duration(l.MaxAge), MaxCount: l.MaxCount}
	return c.change(ctx, cmp.Or(l.Stream, firn.CategoriesStream), jsonapi.Expectation{}, limits)
}
