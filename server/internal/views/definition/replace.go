package definition

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/snapshot"
)

// With replace, each stream has a list: the keys of the rows that its events have gone into. The items
// of an event for which replace holds are the whole new list. Their rows start again from the initial
// state, and the other rows of the list end. So hiding or erasing one event can change the rows of all
// later ones, as with remember.
//
// A row must belong to one stream, or one order's list would remove what another has added.

const replaceExample = "$event.data.lines != null"

func (d *Definition) parseReplace(r *strictyaml.Reader, n *strictyaml.Node) {
	if !d.hasEach {
		r.Fault(n, "replace requires each; specify the items of the list, as in each: $event.data.lines[]")
		return
	}
	variables := d.eventVariables()
	if n.Tag != "!!bool" {
		if d.replace = d.compile(r, n, "replace", variables); d.replace == nil || slices.ContainsFunc(variables, d.replace.Uses) {
			return
		}
	}
	// With true, an event that has no list would remove all rows.
	r.Fault(n, "replace %q does not use the event; specify which events carry a complete list, as in replace: %s", strictyaml.Clip(n.Value), replaceExample)
}

// checkListKey refuses a key that would let streams share rows.
func (d *Definition) checkListKey(r *strictyaml.Reader, key *strictyaml.Node) {
	switch {
	case d.key == nil:
	case d.hasIndex && strings.Contains(d.key.String(), `\($event.stream)\($index`):
		r.Fault(key, `the key has nothing between the stream and $index, so item 10 of order-1 and item 0 of order-11 would share a row; write it like '"\($event.stream)/\($index)"'`)
	case d.replace != nil && !strings.Contains(d.key.String(), "$event.stream"):
		r.Fault(key, `with replace, each row belongs to one stream, so the key needs $event.stream; write it like '"\($event.stream)/\($index)"', and add up across streams with GROUP BY`)
	}
}

// hasWholeName reports whether a key has a stream's name, and no letter or digit after it. Otherwise
// order-1 with 10 and order-11 with 0 would give the same key.
func hasWholeName(key, stream string) bool {
	for {
		_, rest, found := strings.Cut(key, stream)
		next, _ := utf8.DecodeRuneInString(rest)
		if !found || !unicode.IsLetter(next) && !unicode.IsDigit(next) {
			return found
		}
		key = rest
	}
}

// Replaces reports whether the items of an event can replace the earlier ones of its stream.
func (d *Definition) Replaces() bool { return d.replace != nil }

// DependsOnEarlier reports whether the rows that an event goes into depend on its stream's earlier events.
func (d *Definition) DependsOnEarlier() bool { return d.Remembers() || d.Replaces() }

// isWholeList evaluates replace.
func (p *Plan) isWholeList(ctx context.Context, e *Entry) (bool, error) {
	if p.replace == nil {
		return false, nil
	}
	event, err := snapshot.EventFor(p.replace, &e.Event)
	if err != nil {
		return false, err
	}
	return p.replace.Holds(ctx, nil, p.eventValues(event, e)...)
}

// ListAfter takes the sorted keys of a stream's list, which it does not change, and returns those after
// the stream's next event. It adds a target to the event's route for each row that the event removes.
func ListAfter(before []string, e *Entry, r *Route) []string {
	if len(r.Targets) == 0 && !r.replaces {
		if r.mayHaveLostList && len(before) > 0 {
			r.Failure = errListErased
		}
		return before
	}
	keys := make([]string, len(r.Targets))
	for i := range r.Targets {
		keys[i] = r.Targets[i].Key
	}
	slices.Sort(keys)
	others := slices.DeleteFunc(slices.Clone(before), func(key string) bool {
		_, stays := slices.BinarySearch(keys, key)
		return stays
	})
	if n := len(keys) + len(others); n > ItemsMax { // each target needs an ordinal
		*r = Route{Failure: fmt.Errorf("replace: the event's items and the stream's earlier ones have %d different keys; at most %d are allowed, so use $index in the key, or shorter lists", n, ItemsMax)}
		return before
	}
	if !r.replaces {
		keys = append(keys, others...)
		slices.Sort(keys)
		return keys
	}
	for _, key := range others {
		r.Targets = append(r.Targets, Target{Entry: e, Key: key, Ordinal: len(r.Targets), Items: []byte{replacesMark}})
	}
	return keys
}

// StateBefore returns the state to which [Plan.ValuesAfter] must apply a target, given that of its row.
func (p *Plan) StateBefore(state snapshot.Row, t *Target) (snapshot.Row, error) {
	switch {
	case len(t.Items) == 0 || t.Items[0] != replacesMark:
		return state, nil
	case len(t.Items) == 1:
		return p.fold.StartRow([]byte("null"))
	}
	return p.fold.StartRow(nil)
}
