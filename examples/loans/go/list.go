package loans

import (
	"bytes"
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

const view = `
view: loans
category: loan
on:
  Lent: $event.data
  Overdue: .overdue = true
  Returned: "null"
columns: {book: text, member: text, due: time, overdue: boolean}
`

// OpenDesk declares the view and waits until it answers. Call it at each start.
func OpenDesk(ctx context.Context, db *client.Client) error {
	version, err := declare(ctx, db, firn.ViewDefinition, "loans", view)
	if err != nil {
		return err
	}
	return awaitView(ctx, db, "loans", version)
}

// Overdue returns book, member and due time of each overdue loan. The zero point means now.
func Overdue(ctx context.Context, db *client.Client, at firn.Point) ([][]any, error) {
	const sql = "SELECT book, member, due FROM loans WHERE overdue ORDER BY due"
	result, err := db.SQL(ctx, firn.SQLQuery{SQL: sql, At: at})
	return result.Rows, err
}

// declare returns the version of a definition. It makes a new one only if the source has changed.
func declare(ctx context.Context, db *client.Client, class firn.DefinitionClass, name, source string) (uint64, error) {
	current, err := db.Definitions(ctx, class, firn.Point{})
	if err != nil {
		return 0, err
	}
	for _, d := range current {
		if d.Name == name && bytes.Equal(d.Source, []byte(source)) {
			return d.Version, nil
		}
	}
	d, err := db.Define(ctx, class, name, []byte(source), firn.Any)
	return d.Version, err
}

func awaitView(ctx context.Context, db *client.Client, name string, version uint64) error {
	for {
		views, err := db.Views(ctx, firn.Consistency{})
		if err != nil {
			return err
		}
		for _, v := range views {
			if v.Name == name && v.Version >= version {
				return nil
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
}
