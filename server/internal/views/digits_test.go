//go:build integration

package views_test

import (
	"testing"

	"github.com/firndb/firn"
)

func TestLongNumbersInEventsAndViews(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("w-1", `D {"a":5,"id":89014103211118510720,"n":3}`)
	n.append("w-2", `D {"a":-5.000000000000000001,"id":89014103211118510722,"n":4}`)
	n.append("w-3", `D {"id":"89014103211118510720","n":7}`)
	n.define(`{view: kept, category: w, on: {D: '{data: $event.data}'}, columns: {data: json}}`)
	for _, table := range []string{"events", "kept"} {
		for sql, want := range map[string]map[string]string{
			"SELECT sum(data->>'a') FROM ":                                      {"rows": "[[-1e-18]]"},
			"SELECT data->>'id' FROM ":                                          {"rows": `[[89014103211118510720],[89014103211118510722],["89014103211118510720"]]`},
			"SELECT data->>'a' FROM ":                                           {"rows": "[[5],[-5.000000000000000001],[null]]"},
			"SELECT count(DISTINCT data->>'id') FROM ":                          {"error": "both with and without quotes"},
			"SELECT count(DISTINCT CAST(data->>'id' AS text)) FROM ":            {"rows": "[[2]]"},
			"SELECT sum(data->>'id' = '89014103211118510720') FROM ":            {"rows": "[[2]]"},
			"SELECT sum(CAST(data->>'a' AS real)) FROM ":                        {"rows": "[[0]]"},
			"SELECT sum(data->>'n'), sum(data->>'a' IS NULL) FROM ":             {"rows": "[[14,1]]"},
			"SELECT min(json_extract(data, '$.a') || ''), min(data->'a') FROM ": {"rows": `[["-5.000000000000000001",-5.000000000000000001]]`},
		} {
			n.wantAnswer(firn.SQLQuery{SQL: sql + table}, want)
		}
	}
}

func TestLongNumbersAreComparedWithTextByAllDigits(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("w-1", `D {"id":89014103211118510720}`, `D {"id":89014103211118510722}`, `D {"id":189014103211118510722}`, `D {"id":7}`)
	for condition, want := range map[string]string{
		"data->>'id' IN (?1)":                                    "[[1]]",
		"data->>'id' IN (?1, '7', 'none')":                       "[[1],[3]]",
		"data->>'id' IN (7, ?1)":                                 "[[1],[3]]",
		"data->>'id' NOT IN (?1, '89014103211118510720')":        "[[2],[3]]",
		"data->>'id' IS ?1":                                      "[[1]]",
		"?1 IS NOT json_extract(data, '$.id')":                   "[[0],[2],[3]]",
		"CASE data->>'id' WHEN 'none' THEN 0 WHEN ?1 THEN 1 END": "[[1]]",
		"(data->>'id', type) = (?1, 'D')":                        "[[1]]",
		"data->>'id' BETWEEN ?1 AND ?1":                          "[[1]]",
		"data->>'id' NOT BETWEEN '9' AND ?1":                     "[[2],[3]]",
		"data->>'id' >= ?1":                                      "[[1],[2]]",
	} {
		sql := "SELECT revision FROM events WHERE " + condition
		n.wantAnswer(firn.SQLQuery{SQL: sql, Args: []any{"89014103211118510722"}}, map[string]string{"rows": want})
	}
}
