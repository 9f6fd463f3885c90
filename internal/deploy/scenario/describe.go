package scenario

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/namedquery"
	"github.com/firndb/firn/server"
)

// Check returns the failures that need no test: of initial states, and of queries. It sets the columns
// and the warnings of the other queries.
func Check(ctx context.Context, set *deploy.Set, queries []*namedquery.Query) ([]Result, error) {
	failed := stateSchemasOf(set).initialResults()
	if len(queries) == 0 {
		return failed, nil
	}
	err := withStore(func(db *server.Embedded) error {
		if err := define(ctx, db, set.Definitions()); err != nil {
			return err
		}
		views, err := db.Views(ctx, firn.Consistency{})
		if err != nil {
			return err
		}
		for _, q := range queries {
			err := describe(ctx, db, q, views)
			if isAtFault := errors.Is(err, firn.ErrInvalid) || errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrTooLarge); isAtFault {
				failed = append(failed, failedResult("the query "+q.Name, q.Place, err.Error()))
			} else if err != nil {
				return err
			}
		}
		return nil
	})
	return failed, err
}

func failedResult(name, place, message string) Result {
	return Result{Test: name, File: place, Failures: []Failure{{File: place, Message: message}}}
}

func describe(ctx context.Context, db *server.Embedded, q *namedquery.Query, views []firn.View) error {
	result, err := db.SQL(ctx, q.Sample("text"))
	if errors.Is(err, firn.ErrInvalid) { // a text may have to be a zone or a JSON path
		result, err = db.SQL(ctx, q.Sample(nil))
	}
	if err != nil {
		return err
	}
	// A statement that reads a decimal answers with decimals for its other fractions too.
	mayReadDecimals := slices.ContainsFunc(views, func(v firn.View) bool {
		return slices.ContainsFunc(result.Views, func(used firn.ViewUsed) bool { return used.Name == v.Name }) &&
			slices.ContainsFunc(v.Columns, func(c firn.Column) bool { return c.Type == firn.DecimalColumn })
	})
	columns := make([]namedquery.Value, len(result.Columns))
	for i, c := range result.Columns {
		columns[i] = namedquery.Value{Name: c.Name, Type: c.StaticType}
		if c.StaticType == firn.RealColumn && c.Type != firn.RealColumn && mayReadDecimals {
			columns[i].Type = firn.DecimalColumn
		}
	}
	return q.SetColumns(columns)
}
