package bench

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// model is a read model of one table, as a view and as a projection. SQL calls the table {t}.
type model struct {
	category string
	view     string // the definition, without name and category
	setup    string // PostgreSQL's table and indexes
	handler  func(table string) projection.Handler
}

// system keeps read models.
type system interface {
	name() string

	// build returns once the table includes head. The table follows the store until it is dropped.
	build(ctx context.Context, table string, m *model, head firn.Position) (drop func() error, err error)

	// settle prepares a table that no longer changes for queries.
	settle(ctx context.Context, table string) error

	// query returns the rows of an answer.
	query(ctx context.Context, table string, q question) ([][]any, error)
}

// question is a query with its right answer.
type question struct {
	sql   string // with the parameters $1, $2 …
	args  []any
	after firn.Position // which the answer must include; 0: nothing was appended since the build
	at    firn.Point    // only views keep their past
	want  [][]any
}

// table is a model that a system has built.
type table struct {
	system system
	name   string
}

// ask fails unless the answer is the right one.
func (t *table) ask(ctx context.Context, q question) error {
	rows, err := t.system.query(ctx, t.name, q)
	if err != nil {
		return fmt.Errorf("%s: %w", t.system.name(), err)
	}
	// As text, because the systems give numbers different types.
	if got, want := fmt.Sprint(rows), fmt.Sprint(q.want); got != want {
		return firn.Errorf(firn.ErrInternal, "%s answered %q %v with %.200s; want %.200s", t.system.name(), q.sql, q.args, got, want)
	}
	return nil
}

// firnViews keeps read models as views.
type firnViews struct{ store ViewStore }

// buildPoll is how often a build is asked whether it is done.
const buildPoll = 10 * time.Millisecond

func (firnViews) name() string { return "firn" }

func (f firnViews) build(ctx context.Context, table string, m *model, head firn.Position) (func() error, error) {
	source := fmt.Appendf(nil, "view: %s\ncategory: %s\n%s", table, m.category, m.view)
	_, drop, err := f.define(ctx, table, source, head)
	return drop, err
}

// define is build for a whole definition.
func (f firnViews) define(ctx context.Context, table string, source []byte, head firn.Position) (_ firn.View, drop func() error, _ error) {
	if _, err := f.store.Define(ctx, firn.ViewDefinition, table, source, firn.None); err != nil {
		return firn.View{}, nil, err
	}
	drop = func() error {
		_, err := f.store.Define(ctx, firn.ViewDefinition, table, nil, firn.Exists)
		return err
	}
	for ; ; time.Sleep(buildPoll) {
		views, err := f.store.Views(ctx, firn.Consistency{})
		if err != nil {
			return firn.View{}, nil, err
		}
		for _, v := range views {
			switch {
			case v.Name != table:
			case v.Trouble != "":
				return firn.View{}, nil, firn.Errorf(firn.ErrUnavailable, "the view is not built: %s", v.Trouble)
			case v.Version > 0 && v.Position >= head:
				return v, drop, nil
			}
		}
	}
}

func (firnViews) settle(context.Context, string) error { return nil }

// query needs no q.after, because queries are linearizable.
func (f firnViews) query(ctx context.Context, table string, q question) ([][]any, error) {
	text := strings.ReplaceAll(strings.ReplaceAll(q.sql, "{t}", table), "$", "?")
	result, err := f.store.SQL(ctx, firn.SQLQuery{SQL: text, Args: q.args, At: q.at, Strict: true})
	return result.Rows, err
}
