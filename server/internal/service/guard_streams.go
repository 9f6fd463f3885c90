package service

import (
	"cmp"
	"context"
	"iter"

	"github.com/firndb/firn"
)

// Stream is [Service.Stream].
func (g Guard) Stream(ctx context.Context, name string, at firn.Point, c firn.Consistency) (firn.StreamInfo, error) {
	if err := firn.CheckStreamName(name); err != nil {
		return firn.StreamInfo{}, err
	}
	who, err := g.identifyAt(ctx, &c)
	if err != nil {
		return firn.StreamInfo{}, err
	}
	// Whoever changes one limit must know the other, unless an exception hides the stream.
	changesLimits := who.Covers(firn.RightDelete, name) && !who.HasExceptions(firn.RightRead, name)
	if !changesLimits && !readsPolicies(who.Account, name) {
		if err := g.refused(who, who.Require(firn.RightRead, "read the stream", name)); err != nil {
			return firn.StreamInfo{}, err
		}
	}
	g.auditRead(who, "description of the stream", name)
	return g.s.Stream(ctx, name, at, c)
}

// Streams is [Service.Streams].
func (g Guard) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	return visibleStreams(ctx, g, q, g.s.Streams, func(info firn.StreamInfo) string { return info.Name })
}

// StreamNames is [Service.StreamNames].
func (g Guard) StreamNames(ctx context.Context, q firn.StreamQuery) iter.Seq2[string, error] {
	return visibleStreams(ctx, g, q, g.s.StreamNames, func(name string) string { return name })
}

// visibleStreams returns the part of a list of streams that the caller may read.
func visibleStreams[T any](
	ctx context.Context, g Guard, q firn.StreamQuery,
	list func(context.Context, firn.StreamQuery) iter.Seq2[T, error], nameOf func(T) string,
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		q := q
		prefixes, who, err := g.visiblePrefixes(ctx, &q)
		if err != nil {
			failed[T](err)(yield)
			return
		}
		limit, filtered := q.Limit, who.HasExceptions(firn.RightRead, q.Prefix)
		if filtered {
			q.Limit = 0
		}
		listed := uint64(0)
		for _, q.Prefix = range prefixes {
			for info, err := range whileAllowed(g, who, list(ctx, q)) {
				if err == nil && filtered && !who.Covers(firn.RightRead, nameOf(info)) {
					continue
				}
				if listed++; !yield(info, err) || err != nil || listed == limit {
					return
				}
			}
		}
	}
}

// visiblePrefixes returns the prefixes of the names that the caller may see in a
// list, sorted, and none of them a prefix of another.
func (g Guard) visiblePrefixes(ctx context.Context, q *firn.StreamQuery) (prefixes []string, who principal, err error) {
	if err := q.Check(); err != nil {
		return nil, who, err
	}
	if who, err = g.identifyAt(ctx, &q.Consistency); err != nil {
		return nil, who, err
	}
	g.auditReadOf(who, "names of streams", cmp.Or(q.Prefix, q.Category, "(all)"), q.System)
	switch {
	case q.System:
		err = who.RequireSystem("list system streams")
	case q.Category != "" && !who.CoversSome(firn.RightRead, q.Category+"-"):
		err = who.RequireAll(firn.RightRead, "list the streams of the category "+q.Category, q.Category+"-")
	}
	if err == nil {
		prefixes, err = who.Narrow("list these streams", []string{q.Prefix})
	}
	if len(prefixes) == 0 {
		prefixes = []string{""}
	}
	return prefixes, who, g.refused(who, err)
}
