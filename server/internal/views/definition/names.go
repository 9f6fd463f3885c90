package definition

import (
	"slices"
	"strings"
)

// The table of all events, and the suffix of the table that has the history of a view.
const (
	EventsTable   = "events"
	HistorySuffix = "_history"
)

// TableFunctions are the tables of SQLite that a statement may use.
var TableFunctions = []string{"json_each", "json_tree", "jsonb_each", "jsonb_tree", "generate_series"}

// IsSQLiteName reports whether SQLite has a table of this name, or may get one.
func IsSQLiteName(name string) bool {
	return slices.Contains(TableFunctions, name) ||
		slices.ContainsFunc([]string{"sqlite_", "pragma_", "json_", "jsonb_"}, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// IsReservedName reports whether SQL has a table of this name without a view, or may get one.
func IsReservedName(name string) bool {
	return name == EventsTable || strings.HasSuffix(name, HistorySuffix) || IsSQLiteName(name)
}
