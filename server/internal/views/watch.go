package views

import (
	"context"
	"iter"
	"reflect"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

const (
	watchPause = 200 * time.Millisecond // at least, between two runs of a query

	// watchRecheck is how often a watch confirms that its caller and its node may continue, and
	// runs a query again that can change without an event.
	watchRecheck = 2 * time.Second
)

// Watch yields the answer to a query whenever it has changed. admit is called before each run.
// It waits for the query's consistency, and returns the caller with today's rights.
func (v *Views) Watch(ctx context.Context, q firn.SQLQuery, admit func() (Caller, error)) iter.Seq2[firn.SQLResult, error] {
	return func(yield func(firn.SQLResult, error) bool) {
		var last *firn.SQLResult
		for {
			who, err := admit()
			var result firn.SQLResult
			var r *run
			begun := time.Now()
			if err == nil {
				result, r, err = v.query(ctx, &q, who)
			}
			took := time.Since(begun)
			if err == nil && (last == nil || !sameAnswer(last, &result)) {
				if last = &result; !yield(cloneRows(result), nil) {
					return
				}
			}
			if err == nil { // a slow query takes at most half of a core
				err = sleep.For(ctx, max(watchPause, took))
			}
			if err == nil {
				err = v.awaitChange(ctx, r, admit)
			}
			if err != nil {
				yield(firn.SQLResult{}, err)
				return
			}
		}
	}
}

func sameAnswer(a, b *firn.SQLResult) bool {
	sameGaps := slices.Equal(a.Views, b.Views) && slices.Equal(a.Warnings, b.Warnings)
	return sameGaps && slices.Equal(a.Columns, b.Columns) && reflect.DeepEqual(a.Rows, b.Rows)
}

// cloneRows lets the caller change an answer that the next one is compared with.
func cloneRows(result firn.SQLResult) firn.SQLResult {
	result.Rows = slices.Clone(result.Rows)
	for i := range result.Rows {
		result.Rows[i] = slices.Clone(result.Rows[i])
	}
	return result
}

// awaitChange returns when a run of the query may give another answer.
func (v *Views) awaitChange(ctx context.Context, r *run, admit func() (Caller, error)) error {
	for checked := time.Now(); !r.outdated(v); {
		if err := sleep.For(ctx, watchPause/4); err != nil {
			return err
		}
		if time.Since(checked) < watchRecheck {
			continue
		}
		if _, err := admit(); err != nil || r.clock || r.events && v.Engine.MayHide() {
			return err
		}
		checked = time.Now()
	}
	return nil
}

// outdated reports whether a table of a run has changed since, or any definition.
func (r *run) outdated(v *Views) bool {
	s, c := v.Engine.Sight(time.Time{}), v.catalog.Load()
	changed := func(t *table) bool {
		before, now := r.catalog.find(t.Name), c.find(t.Name)
		return t.used && (now == nil || now.serving == nil || before.serving == nil || now.serving.id != t.id || now.serving.changes != before.serving.changes)
	}
	replaced := v.running.Err() != nil || c.opened != r.catalog.opened || s.DefinedAt() != r.catalog.definedAt
	return replaced || r.events && s.Head() > r.at || slices.ContainsFunc(r.tables, changed)
}
