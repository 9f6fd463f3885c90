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

	// build returns once the table includes all events. The table follows the store until it is dropped.
	build(ctx context.Context, table string, m *model) (drop func() error, err error)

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

func (q question) again() question { return q }

// table is a model that a system has built.
type table struct {
	system system
	name   string
	drop   func() error
}

// ask fails unless the answer is the right one.
func (t *table) ask(ctx context.Context, q question) error {
	rows, err := t.system.query(ctx, t.name, q)
	if err != nil {
		return err
	}
	// As text, because the systems give numbers different types.
	if got, want := fmt.Sprint(rows), fmt.Sprint(q.want); got != want {
		return firn.Errorf(firn.ErrInternal, "%s answered %q %v with %.200s; want %.200s", t.system.name(), q.sql, q.args, got, want)
	}
	return nil
}

// firnViews keeps read models as views.
type firnViews struct{ store ViewStore }

const (
	firnName  = "firn"
	buildPoll = 10 * time.Millisecond
)

func (firnViews) name() string { return firnName }

func (f firnViews) build(ctx context.Context, table string, m *model) (func() error, error) {
	_, err := BuildView(ctx, f.store, table, fmt.Sprintf("view: %s\ncategory: %s\n%s", table, m.category, m.view), buildPoll)
	return func() error { return DropView(ctx, f.store, table) }, err
}

// BuildView defines a view, and asks at an interval whether it has caught up.
func BuildView(ctx context.Context, db ViewStore, name, source string, poll time.Duration) (firn.View, error) {
	defined, err := db.Define(ctx, firn.ViewDefinition, name, []byte(source), firn.None)
	if err != nil {
		return firn.View{}, err
	}
	for ; ; time.Sleep(poll) {
		views, err := db.Views(ctx, firn.Consistency{})
		if err != nil {
			return firn.View{}, err
		}
		for _, v := range views {
			switch {
			case v.Name != name:
			case v.Trouble != "":
				return v, firn.Errorf(firn.ErrUnavailable, "the view is not built: %s", v.Trouble)
			case v.Version > 0 && v.Position >= defined.Position:
				return v, nil
			}
		}
	}
}

// DropView deletes a view.
func DropView(ctx context.Context, db ViewStore, name string) error {
	_, err := db.Define(ctx, firn.ViewDefinition, name, nil, firn.Exists)
	return err
}

func (firnViews) settle(context.Context, string) error { return nil }

// query needs no q.after, because queries are linearizable.
func (f firnViews) query(ctx context.Context, table string, q question) ([][]any, error) {
	text := strings.ReplaceAll(strings.ReplaceAll(q.sql, "{t}", table), "$", "?")
	result, err := f.store.SQL(ctx, firn.SQLQuery{SQL: text, Args: q.args, At: q.at})
	return result.Rows, err
}
