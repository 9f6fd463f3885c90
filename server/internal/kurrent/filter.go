package kurrent

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/testing/planted"
)

const (
	prefixesMax = 1024
	listedMax   = 256 // names of a regular expression that are given to the engine; a group takes no more
)

// filterOptions select events of $all. They are stored with a persistent subscription.
type filterOptions struct {
	ByStream bool     `json:"by_stream,omitempty"` // otherwise by type
	Regex    string   `json:"regex,omitempty"`
	Prefixes []string `json:"prefixes,omitempty"` // only without Regex
}

func parseFilter(m *pb.FilterOptions) filterOptions {
	expression := cmp.Or(m.GetStreamIdentifier(), m.GetEventType())
	o := filterOptions{ByStream: m.GetStreamIdentifier() != nil, Regex: expression.GetRegex()}
	if o.Regex == "" && !slices.Contains(expression.GetPrefix(), "") {
		o.Prefixes = expression.GetPrefix()
	}
	return o
}

// filter must be used by one goroutine at a time.
type filter struct {
	byStream bool
	regex    *nameRegex // nil: it has prefixes
	listed   nameList   // the prefixes, or the names that the expression lists
}

// newFilter returns nil for options that select everything.
func newFilter(o filterOptions) (*filter, error) {
	switch {
	case len(o.Prefixes) > prefixesMax:
		return nil, invalid("the filter has %d prefixes; the limit is %d", len(o.Prefixes), prefixesMax)
	case len(o.Prefixes) > 0:
		return &filter{byStream: o.ByStream, listed: nameList{prefixes: o.Prefixes}}, nil
	case o.Regex == "":
		return nil, nil
	}
	regex, err := compileRegex(o.Regex)
	if err != nil {
		return nil, err
	}
	return &filter{o.ByStream, regex, listOf(o.Regex)}, nil
}

// narrow gives the listed names to the engine, which then skips layers without them. In
// a group's definition they also tell rights and firn upcaster check what it follows.
func (f *filter) narrow(q *firn.Query) {
	switch listed := f.listed.all(); {
	case slices.ContainsFunc(listed, firn.IsSystem): // such events are stored under other names
	case f.regex != nil && len(listed) > listedMax:
	case !f.byStream:
		q.Types, q.TypePrefixes = f.listed.names, f.listed.prefixes
	default:
		for _, prefix := range listed {
			q.StreamPrefixes = append(q.StreamPrefixes, prefix)
			if q.System {
				q.StreamPrefixes = append(q.StreamPrefixes, firn.LifeStream(prefix)) // for tombstones
			}
		}
	}
}

// matches tries every name that upcasters have given the event's type, so that a rename
// changes nothing for a filter: one name must be included, and none excluded.
func (f *filter) matches(ctx context.Context, e *firn.Event) (matches bool, err error) {
	if f.byStream {
		v, err := f.judge(ctx, e.Stream)
		return v == included, err
	}
	for typ := range e.Types() {
		if planted.Is(planted.RegexKnowsOneName) && f.regex != nil && typ != e.Type {
			continue
		}
		v, err := f.judge(ctx, typ)
		if err != nil || v == excluded {
			return false, err
		}
		matches = matches || v == included
	}
	return matches, nil
}

func (f *filter) judge(ctx context.Context, name string) (verdict, error) {
	if f.regex != nil {
		return f.regex.judge(ctx, name)
	}
	if slices.ContainsFunc(f.listed.prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
		return included, nil
	}
	return unmatched, nil
}
