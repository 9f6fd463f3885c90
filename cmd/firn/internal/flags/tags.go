package flags

import (
	"strconv"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// Tags select events by a query of types and tags.
type Tags struct{ given tagjson.Options }

// Add adds the flags to a command. what begins their help: "only events".
func (o *Tags) Add(f *pflag.FlagSet, what string) {
	o.given.Dashes = "--"
	f.StringArrayVar(&o.given.Tags, "tag", nil, what+" with this tag; if repeated, all of the tags must match")
	f.StringArrayVar(&o.given.Queries, "query", nil, what+` that match any item of this JSON query: {"items":[{"types":[…],"tags":[…]},…]}`)
}

// Match returns the query; nil if there is none.
func (o *Tags) Match() (firn.Match, error) { return o.given.Match() }

// Unless is the condition of an append.
type Unless struct{ given tagjson.Options }

// Add adds the flags to a command.
func (o *Unless) Add(f *pflag.FlagSet) {
	o.given.Dashes = "--"
	AddList(f, &o.given.Has, "unless-has", "fail if the target stream has an event of one of these types; comma-separated or repeated")
	AddList(f, &o.given.Types, "unless-type", "fail if an event has one of these types and, with --unless-tag, all of those tags; comma-separated or repeated")
	f.StringArrayVar(&o.given.Tags, "unless-tag", nil, "fail if an event has this tag (all of the tags, if repeated) and, with --unless-type, one of those types")
	f.StringArrayVar(&o.given.Queries, "unless", nil, "fail if an event matches this JSON query, in the format of firn read --query")
	f.StringVar(&o.given.Stream, "unless-stream", "", "limit the append condition to this stream")
	f.StringVar(&o.given.Category, "unless-category", "", "limit the append condition to the streams in this category")
	f.StringVar(&o.given.Prefix, "unless-prefix", "", "limit the append condition to streams whose name starts with this prefix")
	f.StringVar(&o.given.After, "after", "", "check the append condition only against events after this position, taken from the last line of firn read --tag")
	f.StringVar(&o.given.History, "history", "", "history id that the --after position belongs to; fail if the store has a different history")
}

// Condition returns the condition; nil if there is none.
func (o *Unless) Condition(f *pflag.FlagSet) (*firn.Condition, error) {
	if f.Changed("after") && o.given.After == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "--after is empty; set a position, or omit the flag")
	}
	return o.given.Condition()
}

// OnOwnStream reports whether the condition is about the stream that is written, which the
// caller has to fill in.
func (o *Unless) OnOwnStream() bool { return len(o.given.Has) > 0 }

// OfCondition returns the flags that give a condition.
func OfCondition(c *firn.Condition) []string {
	words := []string{"--unless", string(tagjson.Query(c.FailIfEventsMatch)), "--after", strconv.FormatUint(uint64(c.After), 10)}
	if kind, name := tagjson.Narrowing(c); name != "" {
		words = append(words, "--unless-"+kind, name)
	}
	if !c.History.IsZero() {
		words = append(words, "--history", c.History.String())
	}
	return words
}
