package definition

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/snapshot"
)

// ItemsMax limits the items of one event, and so its rows.
const ItemsMax = 1000

const _ = uint(1<<past.OrdinalBits - ItemsMax) // each row needs an ordinal

func (d *Definition) parseEach(r *strictyaml.Reader, n *strictyaml.Node) {
	variables := d.eventVariables()
	d.each, d.hasEach = d.compile(r, n, "each", variables), true
	if d.each == nil || slices.ContainsFunc(variables, d.each.Uses) {
		return
	}
	// Constant items such as "day", "month" have a use. But .lines[]? would skip every event unnoticed.
	items, err := d.each.All(context.Background(), ItemsMax, make([]any, len(variables))...)
	if len(items) == 0 && !errors.Is(err, firn.ErrUnavailable) {
		r.Fault(n, "each %q does not use the event; write it like $event.data.lines[]", strictyaml.Clip(n.Value))
	}
}

// addItems adds a target for each key that the items of an event have. An event without a rule has
// no items. If one key fails, so does the whole event: a transfer is never half in the view for that.
func (p *Plan) addItems(ctx context.Context, e *Entry, r *Route) error {
	if !p.fold.HasRule(&e.Event) {
		return nil
	}
	items, err := p.itemsOf(ctx, e)
	if err != nil {
		return fmt.Errorf("each: %w", err)
	}
	if r.replaces, err = p.isWholeList(ctx, e); err != nil {
		return fmt.Errorf("replace: %w", err)
	}
	if err := p.checkRememberedList(ctx, e, items, r.replaces); err != nil {
		return err
	}
	r.mayHaveLostList = len(items) == 0 && !r.replaces && readsErased(p.replace, e)
	event, err := snapshot.EventFor(p.key, &e.Event)
	if err != nil {
		return fmt.Errorf("the key: %w", err)
	}
	ordinals, forRule := make(map[string]int, len(items)), new(ruleEvent)
	for i, item := range items {
		var index any
		if p.hasIndex {
			index = json.Number(strconv.Itoa(i))
		}
		key, ok, err := keyText(p.key.Run(ctx, nil, p.values(event, e, item, index)...))
		if errors.Is(err, errNullKey) {
			r.Keyless = true
		} else if err != nil {
			return itemError(items, i, err)
		}
		if !ok {
			continue
		}
		if p.replace != nil && !hasWholeName(key, e.Stream) {
			return itemError(items, i, fmt.Errorf("the key %.64q lacks the name of the stream, which replace needs; put the whole of $event.stream into it, followed by a separator such as /", key))
		}
		ordinal, known := ordinals[key]
		if !known {
			ordinal, ordinals[key] = len(r.Targets), len(r.Targets)
			r.Targets = append(r.Targets, Target{Entry: e, Key: key, Ordinal: ordinal, forRule: forRule})
		}
		t := &r.Targets[ordinal]
		if p.hasIndex {
			t.Items = appendToArray(t.Items, jq.Encode(index))
		}
		t.Items = appendToArray(t.Items, jq.Encode(item))
	}
	for i := 0; i < len(r.Targets) && r.replaces; i++ {
		r.Targets[i].Items = slices.Insert(r.Targets[i].Items, 0, replacesMark)
	}
	return nil
}

func (p *Plan) itemsOf(ctx context.Context, e *Entry) ([]any, error) {
	event, err := snapshot.EventFor(p.each, &e.Event)
	if err != nil {
		return nil, err
	}
	return p.each.All(e.joined.In(ctx), ItemsMax, p.eventValues(event, e)...)
}

func itemError(items []any, i int, err error) error {
	if _, isList := items[i].([]any); isList && len(items) == 1 {
		return fmt.Errorf("%w; each returned a single list, so add [] after it to get its items", err)
	}
	return fmt.Errorf("item %d of %d: %w", i+1, len(items), err)
}

// The Items of a [Target] are stored, and have one of these forms:
//
//	[item, …]          in JSON
//	[index, item, …]   in a view that uses $index
//	=[…]               the event replaces its stream's list
//	=                  it does, and the new list lacks the row
const replacesMark = '='

// decodeItems returns the elements of the array.
func decodeItems(items []byte) ([]any, error) {
	if items = bytes.TrimPrefix(items, []byte{replacesMark}); len(items) == 0 {
		return nil, nil
	}
	decoded, err := jq.Decode(items)
	elements, _ := decoded.([]any)
	return elements, err
}

// appendToArray adds an element to an array in JSON, which is nil while it is empty.
func appendToArray(array, element []byte) []byte {
	if array == nil {
		array = append(make([]byte, 0, len(element)+len("[]")), '[')
	} else {
		array[len(array)-1] = ','
	}
	return append(append(array, element...), ']')
}
