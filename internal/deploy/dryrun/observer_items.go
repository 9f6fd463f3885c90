package dryrun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonvalue"
)

// Items of one event may share a key on purpose, if the rule adds them up. Whether it does is found by
// trying two of them, alone and in both orders.

// SharedKey describes a target into which several items of an event go.
type SharedKey struct {
	First, Last any  // the inputs for these items alone
	Merged      bool // the rule is merge, which adds up nothing
}

// overwrites counts the events of one type that have items with the same key.
type overwrites struct {
	lost     itemCount // a later item has replaced another value
	repeated itemCount // an item has changed nothing after an equal one
	combines bool      // in some event, both items have left a trace
	columns  map[string]bool
}

type itemCount struct {
	events uint64
	first  instance
	key    string
}

// addSharedKeys tries the targets of an event. ctx must not be one that watches.
func (w *observer) addSharedKeys(ctx context.Context, f *Follower, e *Event, targets []Target) {
	var lostKey, repeatedKey *string
	var columns []string
	combines := false
	for i, t := range targets {
		if t.Shared == nil {
			continue
		}
		replaced, isRepeated := tryItems(ctx, f, e, t.Shared)
		switch {
		case replaced != nil || t.Shared.Merged:
			lostKey, columns = &targets[i].Key, append(columns, replaced...)
		case isRepeated:
			repeatedKey = &targets[i].Key
		default:
			combines = true
		}
	}
	if lostKey == nil && repeatedKey == nil && !combines {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	o := w.overwritten[e.Type]
	if o == nil {
		o = &overwrites{columns: map[string]bool{}}
		w.overwritten[e.Type] = o
	}
	o.combines = o.combines || combines
	for _, column := range columns {
		o.columns[column] = true
	}
	for c, key := range map[*itemCount]*string{&o.lost: lostKey, &o.repeated: repeatedKey} {
		if key == nil {
			continue
		}
		if c.events++; c.first.take(&e.Event, w.options) {
			c.key = *key
		}
	}
}

// tryItems returns the columns in which the later of two items wins, and whether the row is the same
// with one item as with both.
func tryItems(ctx context.Context, f *Follower, e *Event, s *SharedKey) (replaced []string, isRepeated bool) {
	var rows [4]map[string]any
	for i, inputs := range [][]any{{s.First}, {s.Last}, {s.First, s.Last}, {s.Last, s.First}} {
		if rows[i] = columnsAfter(ctx, f, e, inputs); rows[i] == nil {
			return nil, false
		}
	}
	first, last, both, reversed := rows[0], rows[1], rows[2], rows[3]
	for _, c := range f.Columns {
		if !jsonvalue.Equal(first[c], last[c]) && jsonvalue.Equal(both[c], last[c]) && jsonvalue.Equal(reversed[c], first[c]) {
			replaced = append(replaced, c)
		}
	}
	return replaced, jsonvalue.Equal(first, last) && jsonvalue.Equal(first, both)
}

// columnsAfter returns nil if a new row fails or ends. The row itself reports failures.
func columnsAfter(ctx context.Context, f *Follower, e *Event, inputs []any) map[string]any {
	row, err := f.Start()
	for i := 0; i < len(inputs) && err == nil; i++ {
		err = row.Step(ctx, e, inputs[i])
	}
	if err != nil {
		return nil
	}
	text, err := row.JSON()
	if err != nil {
		return nil
	}
	value, _ := jsonvalue.Decode(text)
	columns, _ := value.(map[string]any)
	return columns
}

func (w *observer) overwriteNotes() (notes []string) {
	for typ, o := range w.overwritten {
		c := o.lost
		if !o.combines { // else equal items are right, as for a maximum
			if c.events == 0 {
				c = o.repeated
			} else {
				c.events += o.repeated.events
			}
		}
		if c.events == 0 {
			continue
		}
		note := fmt.Sprintf("in %s of the type %s, items have the same key and overwrite each other", Count(c.events, "event"), typ)
		if len(o.columns) > 0 {
			note += " (" + strings.Join(slices.Sorted(maps.Keys(o.columns)), ", ") + ")"
		}
		if note += c.first.String(); !w.options.NoValues {
			note += fmt.Sprintf(" with the key %q", clip(c.key))
		}
		notes = append(notes, note+`; for a row for each item, put $index into the key, as in "\($event.stream)/\($index)", or add the items up in the rule`)
	}
	return capped(notes)
}

// addList takes the route of an event in a view with replace.
func (w *observer) addList(route Route) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if route.Replaces {
		w.replaced = true
	} else if len(route.Targets) > 0 {
		w.addedLists++
	}
}

func (w *observer) replaceNotes() []string {
	if w.replaced || w.addedLists == 0 {
		return nil
	}
	return []string{fmt.Sprintf("replace is true for none of %s with items, so no list is replaced; check its fields and types, and make it true for a stream's first list too", Count(w.addedLists, "event"))}
}
