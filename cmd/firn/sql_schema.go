package main

import (
	"context"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/sqltables"
)

func sqlTables(ctx context.Context, db store) ([]string, error) {
	tables := []string{sqltables.Events.Name}
	views, err := db.Views(ctx, firn.Consistency{Local: true})
	for i := range views {
		tables = append(tables, views[i].Name)
		if views[i].History {
			tables = append(tables, views[i].Name+"_history")
		}
	}
	for _, list := range sqltables.Lists {
		if !slices.Contains(tables, list.Name) { // a view may have its name
			tables = append(tables, list.Name)
		}
	}
	return tables, err
}

// sqlColumns runs a query, because only the node knows the columns that it adds to a view.
func sqlColumns(ctx context.Context, db store, table string) ([]firn.Column, error) {
	statement := `SELECT * FROM "` + strings.ReplaceAll(table, `"`, `""`) + `" LIMIT 0`
	result, err := db.SQL(ctx, firn.SQLQuery{SQL: statement, Consistency: firn.Consistency{Local: true}})
	return result.Columns, err
}

func printTables(s *session) error {
	tables, err := sqlTables(s.ctx, s.db)
	if err != nil {
		return err
	}
	for _, table := range tables {
		if err := s.print.Row(output.Text("table", table)); err != nil {
			return err
		}
	}
	return s.print.Flush()
}

func printColumns(s *session, table string) error {
	columns, err := sqlColumns(s.ctx, s.db, table)
	if err != nil {
		return err
	}
	for _, c := range columns {
		if err := s.print.Row(output.Text("column", c.Name), output.Text("type", string(c.Type))); err != nil {
			return err
		}
	}
	return s.print.Flush()
}

// sqlSchema has the names for completion, which never fails.
type sqlSchema struct{ db store }

func (s sqlSchema) Tables(ctx context.Context) []string {
	tables, _ := sqlTables(ctx, s.db)
	return tables
}

func (s sqlSchema) Columns(ctx context.Context, table string) (names []string) {
	columns, _ := sqlColumns(ctx, s.db, table)
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names
}
