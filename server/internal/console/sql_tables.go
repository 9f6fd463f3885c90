package console

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/sqltables"
)

// tableList is what a query can read.
type tableList struct {
	At      string // which the links keep
	Views   []firn.View
	Tables  []table
	Suggest string // the command that makes a first view

	Operates bool // the viewer may list slow queries
}

type table struct {
	Name    string
	View    *firn.View // nil: a history, or a table that needs no definition
	Purpose string
	Columns []firn.Column
	Open    bool // its columns are shown at first
}

// Select is the first query of a table. Quotes allow names like "order".
func (t table) Select() string { return selectFrom(t.Name) }

func selectFrom(name string) string {
	return `SELECT * FROM "` + strings.ReplaceAll(name, `"`, `""`) + `" LIMIT 100`
}

// Lags reports whether the view is further from the head than usual work explains.
func (t table) Lags() bool { return t.View.Lag > viewLagMax }

// Built is the progress of the view's build in percent.
func (t table) Built() uint64 {
	return 100 * uint64(t.View.Building.Position) / uint64(max(1, t.View.Building.Head, t.View.Building.Position))
}

func (v *visit) tables(at string) (l tableList, err error) {
	list, err := get[jsonapi.ViewList](v, "/v1/views")
	if err != nil {
		return l, err
	}
	l = tableList{At: at, Views: list.Views, Operates: v.viewer.Operates}
	for i, view := range l.Views {
		l.Tables = append(l.Tables, table{Name: view.Name, View: &l.Views[i], Open: i == 0, Columns: slices.Concat(sqltables.KeyColumns, view.Columns, sqltables.RowColumns)})
		if view.History {
			l.Tables = append(l.Tables, table{Name: view.Name + "_history", Purpose: "Every version of a row", Columns: slices.Concat(sqltables.KeyColumns, view.Columns, sqltables.HistoryColumns)})
		}
	}
	for i, t := range append([]sqltables.Table{sqltables.Events}, sqltables.Lists...) {
		if !slices.ContainsFunc(l.Views, func(v firn.View) bool { return v.Name == t.Name }) {
			l.Tables = append(l.Tables, table{Name: t.Name, Purpose: t.Purpose, Open: i == 0 && len(l.Views) == 0, Columns: t.Columns})
		}
	}
	if len(l.Views) > 0 {
		return l, nil
	}
	latest, err := v.events(local, params{"backwards": true, "limit": 1})
	category := "CATEGORY"
	if len(latest.Events) > 0 {
		category = firn.Category(latest.Events[0].Stream)
	}
	if _, readsAll := v.viewer.widestPrefix(firn.RightRead, category+"-"); readsAll {
		l.Suggest = streamCommand(category, "view", "suggest") + " > view.yaml"
	}
	return l, ignore(err, firn.ErrForbidden)
}

// poll returns the address that refreshes the list, while there is progress to show.
func (l tableList) poll() string {
	if !slices.ContainsFunc(l.Views, func(v firn.View) bool { return v.Building != nil || v.Lag > viewLagMax }) {
		return ""
	}
	return link("tables", params{"at": l.At})
}

// showTables is the list alone, so that following a build does not repeat a query.
func showTables(v *visit) (answer, error) {
	l, err := v.tables(v.param("at"))
	return page{template: "tables", data: l, Title: "Tables", Section: "sql", Poll: l.poll()}, err
}
