package flags

import (
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// Filter says which events of the streams are wanted.
type Filter struct {
	types, typePrefixes, streamPrefixes []string
	tags                                Tags
}

// Add adds the flags to a command.
func (o *Filter) Add(f *pflag.FlagSet) {
	o.tags.Add(f, "only events")
	AddList(f, &o.types, "types", "only events of these types, comma-separated (put a type that contains a comma in double quotes); may be repeated")
	f.StringArrayVar(&o.typePrefixes, "type-prefix", nil, "only events whose type starts with this prefix, in addition to those selected by --types; may be repeated")
	f.StringArrayVar(&o.streamPrefixes, "stream-prefix", nil, "only events from streams whose name starts with this prefix; may be repeated")
}

// Select returns the query for a target and the filter. Tags or types without a target are a
// [firn.Match] on all streams.
func (o *Filter) Select(t Target) (firn.Query, error) {
	match, err := o.tags.Match()
	if err != nil {
		return firn.Query{}, err
	}
	types := o.types
	if t.given() == 0 {
		if match == nil && len(types) > 0 && len(o.typePrefixes) == 0 {
			match, types = firn.Match{{Types: types}}, nil
		}
		t.All = match != nil
	}
	q, err := t.Query()
	q.Match, q.Types, q.TypePrefixes, q.StreamPrefixes = match, types, o.typePrefixes, o.streamPrefixes
	return q, err
}
