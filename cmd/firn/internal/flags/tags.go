package flags

import (
	"strconv"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/tagjson"
)

// Tags select events by a query of types and tags.
type Tags struct{ given tagjson.Options }

// Add adds the flags to a command. what begins their help: "only events".
func (o *Tags) Add(f *pflag.FlagSet, what string) {
	o.given.Dashes = "--"
	f.StringArrayVar(&o.given.Tags, "tag", nil, what+" with this tag; if repeated, with all of them")
	f.StringArrayVar(&o.given.Queries, "query", nil, what+` that match an item of this query: {"items":[{"types":[…],"tags":[…]},…]}`)
}

// Match returns the query; nil if there is none.
func (o *Tags) Match() (firn.Match, error) { return o.given.Match() }

// Unless is the condition of an append.
type Unless struct{ given tagjson.Options }

// Add adds the flags to a command.
func (o *Unless) Add(f *pflag.FlagSet) {
	o.given.Dashes = "--"
	AddList(f, &o.given.Has, "unless-has", "fail if the stream that is written has an event of one of these types; separated by commas, or repeated")
	AddList(f, &o.given.Types, "unless-type", "fail if an event has one of these types, and the tags of --unless-tag; separated by commas, or repeated")
	f.StringArrayVar(&o.given.Tags, "unless-tag", nil, "fail if an event has this tag, and a type of --unless-type; if repeated, all of the tags")
	f.StringArrayVar(&o.given.Queries, "unless", nil, "fail if an event matches this query, as --query of firn read takes it")
	f.StringVar(&o.given.Stream, "unless-stream", "", "the condition looks only at this stream")
	f.StringVar(&o.given.Category, "unless-category", "", "the condition looks only at the streams of this category")
	f.StringVar(&o.given.Prefix, "unless-prefix", "", "the condition looks only at the streams whose names begin so")
	f.StringVar(&o.given.After, "after", "", "the condition ignores events up to this position, from the last line of firn read --tag")
	f.StringVar(&o.given.History, "history", "", "the history that --after comes from; it is an error if the store has another")
}

// Condition returns the condition; nil if there is none.
func (o *Unless) Condition(f *pflag.FlagSet) (*firn.Condition, error) {
	if f.Changed("after") && o.given.After == "" {
		return nil, firn.Errorf(firn.ErrInvalid, "--after is empty; give a position, or leave it out")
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
