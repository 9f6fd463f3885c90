// Package tabular writes the answers to queries as text, for tables and spreadsheets. The command
// line and the console's downloads share it.
package tabular

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// DistinctNames returns the names of the columns. A repeated one gets a number, as in n and n_2,
// because readers of JSON keep only one of two equal names.
func DistinctNames(columns []firn.Column) []string {
	first := map[string]int{} // by name, the column that keeps it
	for i, c := range columns {
		if _, taken := first[c.Name]; !taken {
			first[c.Name] = i
		}
	}
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
		for n := 2; first[names[i]] != i; n++ {
			names[i] = fmt.Sprintf("%s_%d", c.Name, n)
			if _, taken := first[names[i]]; !taken {
				first[names[i]] = i
			}
		}
	}
	return names
}

// Text returns a value as people see it.
func Text(value any) string {
	switch v := value.(type) {
	case nil:
		return "NULL"
	case string:
		return v
	case json.Number:
		return string(v)
	case time.Time:
		return jsonline.FormatTime(v)
	case []byte:
		return fmt.Sprintf("x'%x'", v)
	case float64:
		return strings.Trim(string(jsonapi.AppendSQLValue(nil, v)), `"`) // JSON has Infinity as a string
	}
	return string(jsonapi.AppendSQLValue(nil, value))
}
