package engine

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/wakeup"
)

// Wakeup returns a channel that receives a value when the follower may have an event to return, when
// definitions other than users and roles have changed, or when the engine is closed. Other appends do
// not wake it, and Next skips them. The caller must end with [Follower.Close].
func (f *Follower) Wakeup() <-chan struct{} {
	f.hasWaited = true
	return f.engine.store.Followers.Arm(&f.waiter, f.at, f.interest)
}

// QuietThrough returns how far the follower has nothing to return after a position that it has reached,
// as far as that is known without reading. Any goroutine may call it.
func (f *Follower) QuietThrough(after firn.Position) firn.Position {
	return f.engine.store.Followers.QuietThrough(&f.waiter, after)
}

// skipQuiet passes the appends that have not woken the follower.
func (f *Follower) skipQuiet() {
	if f.hasWaited {
		f.at = f.QuietThrough(f.at)
	}
}

// Close is like [Follower.Rest], and also releases what Wakeup has registered.
func (f *Follower) Close() {
	f.Rest()
	if f.hasWaited {
		f.engine.store.Followers.Remove(&f.waiter)
	}
}

// interestSizeMax limits the memory of a follower's filters; see [wakeup.Filter.Size].
const interestSizeMax = 512

// interest describes at least the events that the follower returns. If that is too large, it leaves out
// the types, then the tags, and at last the streams.
func (f *Follower) interest() wakeup.Interest {
	streams, contents := f.streamPatterns(), f.contentInterest()
	isTooLarge := func() bool {
		size := 0
		for i := range contents.Filters {
			size += contents.Filters[i].Size()
		}
		return len(streams)*size > interestSizeMax
	}
	if isTooLarge() {
		contents.Filters = withoutTypes(contents.Filters)
	}
	if isTooLarge() {
		contents = wakeup.Interest{Filters: []wakeup.Filter{{}}}
	}
	if isTooLarge() {
		streams = []wakeup.Pattern{{}}
	}
	// A category's limits can hide the events that a group holds, also if it follows a single stream.
	filters := []wakeup.Filter{{Stream: wakeup.Pattern{Text: firn.CategoriesStream, Exact: true}}}
	for _, stream := range streams {
		filters = append(filters, wakeup.Filter{Stream: wakeup.Pattern{Text: firn.LifeStream(stream.Text), Exact: stream.Exact}})
		for _, filter := range contents.Filters {
			filter.Stream = stream
			filters = append(filters, filter)
		}
	}
	return wakeup.Interest{Filters: filters, Derivations: contents.Derivations}
}

func withoutTypes(filters []wakeup.Filter) []wakeup.Filter {
	for i := range filters {
		filters[i].Type = wakeup.Pattern{}
	}
	return slices.CompactFunc(filters, func(a, b wakeup.Filter) bool { return slices.Equal(a.Tags, b.Tags) })
}

func (f *Follower) streamPatterns() []wakeup.Pattern {
	if f.stream != "" {
		return patternsOf([]string{f.stream}, nil)
	}
	selected := f.scan.scope
	selected.changes = false
	return patternsOf(nil, selected.heads())
}

// contentInterest describes the types and tags that the follower wants, in any stream.
func (f *Follower) contentInterest() (in wakeup.Interest) {
	if f.matching == nil {
		for _, typ := range patternsOf(f.types.names, f.types.prefixes) {
			in.Filters = append(in.Filters, wakeup.Filter{Type: typ})
		}
		return in
	}
	for _, item := range f.matching.Items {
		var tags []string
		for _, tag := range item.Tags {
			tags = append(tags, tag.Text)
			if tag.Derived != nil {
				in.Derivations = append(in.Derivations, tag.Derived)
			}
		}
		for _, typ := range patternsOf(item.StoredTypes, nil) {
			in.Filters = append(in.Filters, wakeup.Filter{Type: typ, Tags: tags})
		}
	}
	return in
}

// patternsOf selects every name if it gets neither names nor prefixes.
func patternsOf(names, prefixes []string) (all []wakeup.Pattern) {
	for _, name := range names {
		all = append(all, wakeup.Pattern{Text: name, Exact: true})
	}
	for _, prefix := range prefixes {
		all = append(all, wakeup.Pattern{Text: prefix})
	}
	if all == nil {
		return []wakeup.Pattern{{}}
	}
	return all
}
