package tagjson

import (
	"errors"
	"fmt"

	"github.com/firndb/firn"
)

// Options are a query or a condition as the flags of a command or the parameters of a URL give it.
type Options struct {
	Dashes string // before the names of options in errors

	Types, Tags    []string // one item
	Queries        []string // further items, as JSON
	After, History string   // of a condition

	Stream, Category, Prefix string   // narrow a condition
	Has                      []string // types: the whole condition, on the stream that is written
}

// Match returns the query of the options tag and query; nil if neither is given.
func (o *Options) Match() (firn.Match, error) { return o.match("tag", "query") }

func (o *Options) match(simple, query string) (match firn.Match, _ error) {
	if len(o.Types)+len(o.Tags) > 0 {
		if len(o.Queries) > 0 {
			return nil, firn.Errorf(firn.ErrInvalid, "%s cannot be combined with %s; put everything into its items", o.Dashes+query, o.Dashes+simple)
		}
		match = firn.Match{{Types: o.Types, Tags: o.Tags}}
	}
	for _, text := range o.Queries {
		items, err := ParseQuery([]byte(text))
		if err != nil {
			return nil, Refusal(o.Dashes+query, err)
		}
		match = append(match, items...)
	}
	if match == nil {
		return nil, nil
	}
	return match, match.Check()
}

// Condition returns the condition of the options unless, unless-…, after and history; nil if
// none is given. For Has, the caller sets its Stream.
func (o *Options) Condition() (_ *firn.Condition, err error) {
	c := firn.Condition{Stream: o.Stream, Category: o.Category, Prefix: o.Prefix}
	simple := fmt.Sprintf("unless-type or %sunless-tag", o.Dashes)
	if c.FailIfEventsMatch, err = o.match(simple, "unless"); err != nil {
		return nil, err
	}
	if len(o.Has) > 0 {
		if c.FailIfEventsMatch != nil || c.Narrowed() {
			return nil, firn.Errorf(firn.ErrInvalid, "%sunless-has is a complete condition on the target stream; for tags or other streams use %[1]sunless-type instead, and pass several conditions as JSON", o.Dashes)
		}
		c.FailIfEventsMatch = firn.Match{{Types: o.Has}}
	}
	if c.FailIfEventsMatch == nil {
		if o.After+o.History != "" {
			err = firn.Errorf(firn.ErrInvalid, "%safter and %[1]shistory require a condition; add at least one %[1]s%s", o.Dashes, simple)
		} else if kind, _ := Narrowing(&c); c.Narrowed() {
			err = firn.Errorf(firn.ErrInvalid, "%sunless-%s requires a condition to narrow; add at least one %[1]s%[3]s", o.Dashes, kind, simple)
		}
		return nil, err
	}
	if o.After != "" {
		if c.After, err = parseAfter(o.After); err != nil {
			return nil, Refusal(o.Dashes+"after", err)
		}
	}
	if o.History != "" {
		if c.History, err = parseHistory(o.History); err != nil {
			return nil, Refusal(o.Dashes+"history", err)
		}
	}
	return &c, firn.CheckConditions(&c)
}

// Refusal returns an error of parsing as an *firn.Error that names its place in the input.
func Refusal(place string, err error) error {
	kind := firn.ErrInvalid
	if errors.Is(err, firn.ErrTooLarge) {
		kind = firn.ErrTooLarge
	}
	return firn.Errorf(kind, "%s: %.1000v", place, err)
}
