package console

import (
	"strings"

	"github.com/firndb/firn"
)

// sqlAddress is all that the SQL page remembers, so that a link shows the same to somebody else.
type sqlAddress struct {
	Query string
	At    string     // as it was typed
	Point firn.Point // what At means
	Live  bool
	Sort  sortOrder
	Plot  chartChoice

	Incomplete bool // the answer may lack events
}

// readSQLAddress returns an address for now, and an error, if the point in time cannot be read.
func readSQLAddress(v *visit) (a sqlAddress, err error) {
	a = sqlAddress{
		Query: strings.ReplaceAll(v.param("q"), "\r\n", "\n"),
		At:    strings.TrimSpace(v.param("at")),
		Sort:  parseSortOrder(v.param("sort")),
		Plot:  chartChoice{Shown: v.param("show") == "chart", Kind: v.param("kind"), X: v.param("x"), Y: v.param("y"), By: v.param("by")},
	}
	a.Incomplete = v.param("incomplete") != ""
	a.Live = v.param("live") != "" && a.At == ""
	if a.Point, err = v.parsePoint(a.At, false); err != nil {
		a.At = ""
	}
	return a, err
}

func (a *sqlAddress) params() params {
	p := params{"q": a.Query, "at": a.At, "sort": a.Sort.String(), "kind": a.Plot.Kind, "x": a.Plot.X, "y": a.Plot.Y, "by": a.Plot.By}
	if a.Live {
		p["live"] = 1
	}
	if a.Incomplete {
		p["incomplete"] = 1
	}
	if a.Plot.Shown {
		p["show"] = "chart"
	}
	return p
}

func (a *sqlAddress) address() string { return link("sql", a.params()) }

// With returns the address with one parameter changed.
func (a *sqlAddress) With(name string, value any) string {
	return link("sql", a.Without(name), params{name: value})
}

// endedBy has the parameters that lose their meaning when another one changes.
var endedBy = map[string][]string{
	"at":   {"live"},
	"live": {"at"},
	"q":    {"sort", "incomplete"}, // a sort would overrule the new query's ORDER BY
}

// Without returns the parameters that a form for one of them has to keep.
func (a *sqlAddress) Without(name string) params {
	p := a.params()
	delete(p, name)
	for _, ended := range endedBy[name] {
		delete(p, ended)
	}
	return p
}
