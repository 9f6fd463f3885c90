//go:build integration

package console_test

import (
	"encoding/json"
	"html"
	"net/http"
	"regexp"
	"strings"

	"github.com/firndb/firn"
)

// attribute returns the first group of a pattern in the page, unescaped.
func (r reply) attribute(pattern string) string {
	r.user.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(r.html)
	if found == nil {
		r.check(false, pattern).user.FailNow()
	}
	return html.UnescapeString(found[1])
}

func (r reply) download(format string) reply {
	r.user.Helper()
	return r.user.get(r.attribute(`id="` + format + `"[^>]* href="([^"]*)"`))
}

func testSorting(u user) {
	for values, want := range map[string][2]string{
		"(9007199254740993), (NULL), (9007199254740992), (-1), (10), (9)": {
			"-1 9 10 9007199254740992 9007199254740993 NULL", "9007199254740993 9007199254740992 10 9 -1 NULL",
		},
		"('9'), ('b'), ('10'), (NULL), (11)": {"11 10 9 b NULL", "b 9 10 11 NULL"},
		"(3.5), (0.25), (-3.5), (1e-7)":      {"-3.5 1e-07 0.25 3.5", "3.5 0.25 1e-07 -3.5"},
	} {
		u.get(sqlPage("VALUES "+values, "&sort=1")).has(want[0])
		u.get(sqlPage("VALUES "+values, "&sort=-1")).has(want[1])
	}
	u.get(sqlPage("VALUES (1, 'x'), (2, 'z'), (1, 'a')", "&sort=-1")).has("2 z 1 x 1 a")
	u.get(sqlPage("SELECT value FROM generate_series(1, 9) LIMIT 3", "&sort=-1")).has("3 2 1", "within the query's LIMIT")
	u.get(sqlPage("SELECT value FROM generate_series(1, 9) LIMIT 30", "&sort=-1")).lacks("within the query's LIMIT")
	for _, none := range []string{"9", "-32768", "-9223372036854775808", "x"} {
		u.get(sqlPage("VALUES (2), (1)", "&sort=", none)).has("2 1")
	}

	// The largest value is not among the rows that an unsorted page shows.
	long := u.get(sqlPage("SELECT value, 'row' || value FROM generate_series(1, 1200)", "&sort=-1")).has("1200 row1200 1199 row1199")
	long.attribute(`(aria-sort="descending")`)
	long.attribute(`id="elapsed"[^>]*>([\d.]+ m?s)<`)
	csv := long.download("csv")
	csv.check(strings.Count(csv.html, "\n") == 1201 && strings.HasSuffix(csv.html, "\n1,row1\n"), "all rows, sorted")
}

func testDownload(u user) {
	values := u.get(sqlPage(`SELECT '=1+1' AS "@a", -5 AS n, 9007199254740993 AS n, NULL AS no, '' AS empty, x'00ff' AS blob, json('{"a":1.10}') AS j`))
	csv, list := values.download("csv"), values.download("json")
	csv.check(csv.html == "'@a,n,n_2,no,empty,blob,j\n"+`'=1+1,-5,9007199254740993,,"",x'00ff',"{""a"":1.10}"`+"\n", "text that is no formula")
	csv.check(strings.HasPrefix(csv.Header.Get("Content-Disposition"), `attachment; filename="result-at-`), "an attachment")
	list.check(list.html == "[\n"+`{"@a":"=1+1","n":-5,"n_2":9007199254740993,"no":null,"empty":"","blob":"AP8=","j":{"a":1.10}}`+"\n]\n", "exact values")
	null := u.get(sqlPage("SELECT json('null') AS j, NULL AS n")).download("csv")
	null.check(null.html == "j,n\nnull,\n", "JSON null apart from NULL")
	none := u.get(sqlPage("SELECT 1 WHERE false")).download("json")
	none.check(json.Valid([]byte(none.html)), "an empty array")
	u.get("download?q=SELECT+1&format=html").is(http.StatusBadRequest)

	answered := func(query string) reply {
		page := u.get(sqlPage(query))
		for strings.Contains(page.html, `warn" role="alert"`) { // the first build
			page = page.poll()
		}
		return page
	}
	u.write("fee-1", `{"sum":1.50}`)
	u.define(firn.ViewDefinition, "fees", "{view: fees, category: fee, columns: {sum: decimal}}")
	u.define(firn.ViewDefinition, "fees_now", "{view: fees_now, category: fee, history: false, columns: {sum: decimal}}")
	shown, withoutHistory := answered("SELECT sum FROM fees"), answered("SELECT sum FROM fees_now")
	random := answered("SELECT random()")
	u.write("other-fee", "{}")
	withoutHistory.download("csv").is(http.StatusOK).has("1.50")
	random.download("csv").is(http.StatusConflict)

	u.write("fee-1", `{"sum":7}`)
	shown.download("csv").is(http.StatusOK).has("1.50")
	withoutHistory.download("csv").is(http.StatusConflict).has("nothing was downloaded").follow("Download the new result").has("7.00")

	shown.user = u.addUser("no-fees", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"rent-"}})
	shown.download("csv").is(http.StatusForbidden).lacks("1.50")
}

func testChart(u user) {
	for _, c := range []struct{ columns, values, wish, want string }{
		{"day, n", "('2025-01-03', 2), ('2025-01-01', NULL), (NULL, 4)", "",
			"line day n -: 2025-01-01=NULL 2025-01-03=2"},
		{"id, name, sum", "(7, 'b', 1.5), (8, NULL, 0.25), (9, 'NULL', 3.5)", "",
			`bars name sum -: b=1.5 NULL=0.25 "NULL"=3.5`},
		{"id, name, sum", "(7, 'b', 1.5), (8, 'a', 0.25)", "&x=sum&y=id&kind=line",
			"line sum id -: 0.25=8 1.5=7"},
		{"month, type, n", "('2025-01', 'b', 1), ('2025-01', 'a', 2), ('2025-02', 'b', 3)", "",
			"line month n type: 2025-01=2,1 2025-02=,3"},
		{"month, type, n", "('2025-01', 'b', 1), ('2025-01', 'a', 2)", "&by=-",
			"line month n -: 2025-01=1 2025-01=2"},
		{"name, n", "('a', 1), ('b', 9007199254740993)", "&x=gone&y=name&kind=pie&sort=-2",
			"bars name n -: b=9007199254740993 a=1"},
		{"id, sum", "(7, 30), (2, 20), (9, 10)", "", "bars id sum -: 7=30 2=20 9=10"},
		{"id, sum", "(7, 30), (2, 20), (9, 10)", "&kind=line", "line id sum -: 2=20 7=30 9=10"},
		{"month, type, n", "('2025-01', 'a', 1), ('2025-02', 'a', 2), ('2025-01', 'b', 3)", "",
			"line month n type: 2025-01=1,3 2025-02=2,"},
	} {
		page := u.get(sqlPage("WITH t("+c.columns+") AS (VALUES "+c.values+") SELECT * FROM t", "&show=chart", c.wish))
		var chart struct {
			Choice struct{ Kind, X, Y, By string }
			Slots  []struct {
				Label  string
				Values []string
			}
		}
		u.must(nil, json.Unmarshal([]byte(page.attribute(`data-plot="([^"]*)"`)), &chart))
		got := strings.Join([]string{chart.Choice.Kind, chart.Choice.X, chart.Choice.Y, chart.Choice.By}, " ") + ":"
		for _, slot := range chart.Slots {
			got += " " + slot.Label + "=" + strings.Join(slot.Values, ",")
		}
		if got != c.want {
			u.Errorf("%s%s: the chart is %s, want %s", c.values, c.wish, got, c.want)
		}
	}
	for query, want := range map[string]string{
		"SELECT value, 1 FROM generate_series(1, 9) LIMIT 3": "reached its LIMIT",
		"SELECT 'a'":           "needs a column of numbers",
		"SELECT 1 WHERE false": "no rows to draw",
		"SELECT value, 1 FROM generate_series(1, 5001)":       "all rows or none, and at most 5,000",
		"SELECT 'n' || value, 1 FROM generate_series(1, 401)": "at most 400 bars",
		"VALUES (1, 2), (NULL, 3), (4, NULL)":                 "1 row in which column1 is NULL or infinite.Not drawn: 1 row in which column2 is NULL",
		"VALUES (1, 2), (1, 3)":                               "Some rows have the same column1",
	} {
		u.get(sqlPage(query, "&show=chart")).has(want)
	}
	u.get(sqlPage("SELECT value % 7, value FROM generate_series(1, 401)", "&show=chart")).lacks("at most 400 bars")
	u.get(sqlPage("SELECT value, 1 FROM generate_series(1, 9)", "&show=chart&by=value")).has("at most 8 series")
}

func testFunctions(u user) {
	isKnown := func(name string) bool {
		_, err := u.db.SQL(u.Context(), firn.SQLQuery{SQL: "SELECT " + name + "(1)"})
		if err != nil && (strings.Contains(err.Error(), "no such function") || strings.Contains(err.Error(), "not allowed")) {
			_, err = u.db.SQL(u.Context(), firn.SQLQuery{SQL: "SELECT * FROM " + name + "(1, NULL)"})
			return err == nil
		}
		return true
	}
	for name := range strings.FieldsSeq(u.get("sql").attribute(`data-functions="([^"]+)"`)) {
		if !isKnown(name) {
			u.Errorf("the editor offers %s, which the node refuses", name)
		}
	}
	if isKnown("frobnicate") || isKnown("zeroblob") {
		u.Error("the test does not recognise a refusal")
	}
}
