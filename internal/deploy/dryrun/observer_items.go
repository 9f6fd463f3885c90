package dryrun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
)

// Items of one event may share a key on purpose, if the rule adds them up. Whether it does is found by
// trying two of them, alone and in both orders.

// SharedKey describes a target into which several items of an event go.
type SharedKey struct {
	First, Last any // the inputs for these items alone
}

// overwrites counts the events of one type in which an item has replaced another one's value.
type overwrites struct {
	events  uint64
	columns map[string]bool
	first   firn.Position
	example string // of the first event; "": it must not be shown
}

// addSharedKeys tries the targets of an event. A nil observer tries nothing.
func (w *observer) addSharedKeys(ctx context.Context, f *Follower, e *Event, targets []Target) {
	for i := 0; w != nil && i < len(targets); i++ {
		if columns := replacedColumns(ctx, f, e, targets[i].Shared); columns != nil {
			w.addOverwrite(&e.Event, targets[i].Key, columns)
			return
		}
	}
}

func (w *observer) addOverwrite(e *firn.Event, key string, columns []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	o := w.overwritten[e.Type]
	if o == nil && len(w.overwritten) == metTypesMax {
		return
	}
	if o == nil {
		o = &overwrites{columns: map[string]bool{}}
		w.overwritten[e.Type] = o
	}
	for _, column := range columns {
		o.columns[column] = true
	}
	if o.events++; o.events > 1 && o.first < e.Position || w.options.NoValues {
		return
	}
	place := fmt.Sprintf("%s/%d @%d", e.Stream, e.Revision, e.Position)
	if w.options.place != nil {
		place = w.options.place(e.Position)
	}
	o.first, o.example = e.Position, fmt.Sprintf(", first in %s with the key %q", place, clip(key))
}

// replacedColumns returns those in which the later of two different items wins. s may be nil.
func replacedColumns(ctx context.Context, f *Follower, e *Event, s *SharedKey) (replaced []string) {
	if s == nil {
		return nil
	}
	var rows [4]map[string]any
	for i, inputs := range [][]any{{s.First}, {s.Last}, {s.First, s.Last}, {s.Last, s.First}} {
		if rows[i] = columnsAfter(ctx, f, e, inputs); rows[i] == nil {
			return nil
		}
	}
	first, last, both, reversed := rows[0], rows[1], rows[2], rows[3]
	for _, c := range f.Columns {
		if !jsonvalue.Equal(first[c], last[c]) && jsonvalue.Equal(both[c], last[c]) && jsonvalue.Equal(reversed[c], first[c]) {
			replaced = append(replaced, c)
		}
	}
	return replaced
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
	for _, typ := range slices.Sorted(maps.Keys(w.overwritten)) {
		o := w.overwritten[typ]
		notes = append(notes, fmt.Sprintf("in %s of the type %s, items have the same key and overwrite each other (%s)%s; "+
			`for a row for each item, put $index into the key, as in "\($event.stream)/\($index)", or add the items up in the rule, or choose one in each with unique_by`,
			Count(o.events, "event"), typ, strings.Join(slices.Sorted(maps.Keys(o.columns)), ", "), o.example))
	}
	return notes
}
