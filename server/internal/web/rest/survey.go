package rest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// The routes of this file have no index. They scan for a limited time, and say where to
// continue. Each takes at least one item, so a caller that continues always makes progress.
// They stop only at an item that the caller may read, so next reveals nothing.

const (
	budgetDefault = time.Second
	budgetMax     = 5 * time.Second
)

// budget returns a function that reports whether the time for a scan is used up.
func (c *Call) budget() (spent func() bool) {
	text := cmp.Or(c.Text("budget"), budgetDefault.String())
	budget, err := time.ParseDuration(text)
	if err != nil || budget < 0 || budget > budgetMax {
		c.Fail("budget=%.40q is not valid; use a duration of up to %v, such as 200ms", text, budgetMax)
	}
	start := time.Now()
	return func() bool { return time.Since(start) >= budget }
}

func (c *Call) namesQuery() firn.StreamQuery {
	return firn.StreamQuery{Category: c.Text("category"), After: c.Values.Get("after"), Consistency: c.Consistency()}
}

// Search stream names by substring.
//
// Deleted streams are included. A page can be empty even if `more` is true.
//
//   - contains: Only names that contain this, ignoring case
//   - after: The `next` of the previous page
//   - category: Only the streams of this category
func searchNames(ctx context.Context, c *Call) (*jsonapi.NamePage, error) {
	q, limit, spent := c.namesQuery(), c.limit(pageItemsDefault), c.budget()
	if c.Err != nil {
		return nil, c.Err
	}
	wanted := strings.ToLower(c.Values.Get("contains"))
	page := jsonapi.NamePage{Names: []string{}, Next: q.After}
	for name, err := range c.Guard.StreamNames(ctx, q) {
		if err != nil {
			return nil, err
		}
		matches := strings.Contains(strings.ToLower(name), wanted)
		if page.More = matches && len(page.Names) == limit; page.More {
			break
		}
		if page.More = page.Checked > 0 && spent(); page.More {
			break
		}
		if page.Checked, page.Next = page.Checked+1, name; matches {
			page.Names = append(page.Names, name)
		}
	}
	return &page, nil
}

// tally counts up to limit different names.
type tally struct {
	limit  int
	spent  func() bool
	counts map[string]uint64
	total  uint64
	more   bool
}

func (c *Call) newTally() *tally {
	return &tally{limit: c.limit(pageItemsDefault), spent: c.budget(), counts: map[string]uint64{}}
}

// add counts a name, or reports false if the name is left for the next page.
func (t *tally) add(name string) bool {
	full := len(t.counts) == t.limit && t.counts[name] == 0
	if t.more = t.total > 0 && (full || t.spent()); t.more {
		return false
	}
	t.counts[name]++
	t.total++
	return true
}

func (t *tally) page(next string) jsonapi.CountPage {
	page := jsonapi.CountPage{Counts: []jsonapi.NameCount{}, Total: t.total, Next: next, More: t.more}
	for _, name := range slices.Sorted(maps.Keys(t.counts)) {
		page.Counts = append(page.Counts, jsonapi.NameCount{Name: name, Count: t.counts[name]})
	}
	return page
}

// Count the streams of each category.
//
// Deleted streams are included. Streams without a category are counted under the empty name.
//
//   - after: The `next` of the previous page
//   - category: Only the streams of this category
func countCategories(ctx context.Context, c *Call) (*jsonapi.CountPage, error) {
	q, categories := c.namesQuery(), c.newTally()
	if c.Err != nil {
		return nil, c.Err
	}
	next := q.After
	for name, err := range c.Guard.StreamNames(ctx, q) {
		if err != nil {
			return nil, err
		}
		if !categories.add(firn.Category(name)) {
			break
		}
		next = name
	}
	return new(categories.page(next)), nil
}

// Count the events of each type.
//
// Reads the visible events, newest first, and counts their types after upcasting.
//
//   - from: The `next` of the previous page
//   - category: Only the streams of this category
func countTypes(ctx context.Context, c *Call) (*jsonapi.CountPage, error) {
	q := firn.Query{Category: c.Text("category"), From: c.Point("from", false), Backwards: true, Consistency: c.Consistency()}
	q.All = q.Category == ""
	types := c.newTally()
	if c.Err != nil {
		return nil, c.Err
	}
	for e, err := range c.Guard.Read(ctx, q) {
		if err != nil {
			return nil, err
		}
		if !types.add(e.Type) {
			return new(types.page(firn.PositionPoint(e.Position).String())), nil
		}
	}
	return new(types.page(firn.StartPoint().String())), nil
}
