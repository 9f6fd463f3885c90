// Package spelling finds the name that a user probably meant, and lists stored names to choose from.
// Each list has a bounded cost, so it can be incomplete for a large store.
package spelling

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/firndb/firn"
)

const (
	listingsMax  = 100 // for one list of categories
	listedAtOnce = 16
	streamsMax   = 100
	recentEvents = 500
	recentBytes  = 4 << 20
)

// StreamLister is the part of a store that knows streams and categories.
type StreamLister interface {
	Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error]
}

// Store also knows types and tags.
type Store interface {
	StreamLister
	Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error]
	SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error)
}

var anyNode = firn.Consistency{Local: true}

func streamNames(ctx context.Context, store StreamLister, q firn.StreamQuery) (names []string, _ error) {
	for s, err := range store.Streams(ctx, q) {
		if err != nil {
			return names, err
		}
		names = append(names, s.Name)
	}
	return names, ctx.Err()
}

// Streams returns the first streams with a prefix, as far as they can be listed.
func Streams(ctx context.Context, store StreamLister, prefix string) []string {
	names, _ := streamNames(ctx, store, firn.StreamQuery{Prefix: prefix, Limit: streamsMax, Consistency: anyNode})
	return names
}

// StreamsToComplete is like [Streams]. If there are too many, it adds the categories as "order-", or
// else the prefix, so that a shell does not insert what only the first names have in common.
func StreamsToComplete(ctx context.Context, store StreamLister, prefix string) []string {
	names := Streams(ctx, store, prefix)
	if len(names) < streamsMax {
		return names
	}
	categories, _ := Categories(ctx, store, prefix, anyNode)
	if len(categories) == 0 || firn.Category(prefix) != "" {
		return append(names, prefix)
	}
	for _, category := range categories {
		names = append(names, category+"-")
	}
	return names
}

// Categories returns the first categories with a prefix, by skipping from one to the next. With an error,
// it returns those that it had found.
func Categories(ctx context.Context, store StreamLister, prefix string, c firn.Consistency) ([]string, error) {
	return listCategories(ctx, store, prefix, c, listingsMax)
}

func listCategories(ctx context.Context, store StreamLister, prefix string, c firn.Consistency, listings int) (categories []string, _ error) {
	after := ""
	for range listings {
		names, err := streamNames(ctx, store, firn.StreamQuery{Prefix: prefix, After: after, Limit: listedAtOnce, Consistency: c})
		for _, name := range names {
			after = name
			if category := firn.Category(name); category != "" {
				categories, after = append(categories, category), category+string('-'+1)
			}
		}
		if err != nil || len(names) < listedAtOnce {
			return slices.Compact(categories), err
		}
	}
	return slices.Compact(categories), nil
}

// eachRecent visits the newest events of a category, or of all streams for "". It reports whether there may be more.
func eachRecent(ctx context.Context, store Store, category string, visit func(*firn.Event)) (more bool) {
	events, bytes := 0, 0
	for e, err := range store.Read(ctx, firn.Query{Category: category, All: category == "", Backwards: true, Limit: recentEvents, Consistency: anyNode}) {
		if err != nil {
			return false
		}
		visit(&e)
		events, bytes = events+1, bytes+len(e.Data)+len(e.Metadata)
		if bytes > recentBytes {
			return true
		}
	}
	return events == recentEvents
}

// RecentTypes returns the types of the newest events of a category, or of all streams for "". more
// says that older events may have others.
func RecentTypes(ctx context.Context, store Store, category string) (types []string, more bool) {
	found := map[string]bool{}
	more = eachRecent(ctx, store, category, func(e *firn.Event) { found[e.Type] = true })
	return slices.Sorted(maps.Keys(found)), more
}

// Types is like [RecentTypes], but returns all types if the node can count them before ctx ends.
func Types(ctx context.Context, store Store, category string) []string {
	types, more := RecentTypes(ctx, store, category)
	if !more {
		return types
	}
	// A node computes these counts from its indexes, without reading the events.
	q := firn.SQLQuery{SQL: "SELECT type, count(*) FROM events GROUP BY type", Consistency: anyNode}
	if category != "" {
		q.SQL, q.Args = "SELECT type, count(*) FROM events WHERE category = ? GROUP BY type", []any{category}
	}
	counts, _ := store.SQL(ctx, q) // without them, the recent types are still useful
	for _, row := range counts.Rows {
		if typ, ok := row[0].(string); ok {
			types = append(types, typ)
		}
	}
	slices.Sort(types)
	return slices.Compact(types)
}
