//go:build integration

package main

import (
	"fmt"
	"strings"
	"testing"
)

// suggestionCase imports files into the category t, and queries the view that is suggested.
type suggestionCase struct {
	name   string
	files  []string // with the column k, which names the stream
	flags  []string
	later  string // a file that the suggestion has not seen
	upcast string // a step of an upcaster that is declared after the view
	query  string
	rows   string
	checks []string // what standard error says; nil: nothing
}

var suggestionCases = []suggestionCase{
	{
		name:  "amounts and empty cells",
		files: []string{"k,total,carrier\n1,9.50,\n2,120.00 ,dhl\n3,4.500000E+01,\n3,,post\n2,,\"\"\n"},
		query: "SELECT total, carrier FROM ts WHERE total > 10 ORDER BY total", rows: "45.00,post 120.00,dhl",
	},
	{
		name:  "numbers and codes in two files",
		files: []string{"k,n,zip\n1,5,10115\n2,100,80331\n", "k,n,zip\n3,\"7\",01067\n"},
		query: "SELECT n, zip, typeof(zip) FROM ts ORDER BY n", rows: "5,10115,text 7,01067,text 100,80331,text",
	},
	{
		name:  "long floats, truth and NA",
		files: []string{"k,x,ok,n,land\n1,10.123456789012345678,True,3,DE\n1,NaN,FALSE,NA,NA\n1,,,,\n2,9e-05,true,20,FR\n"},
		query: "SELECT x > 9.5, ok, n, land FROM ts ORDER BY x", rows: "0,true,20,FR 1,false,3,NA",
		checks: []string{`"x" has numbers of more than 15 digits`, `"land" has "NA"`},
	},
	{
		name:  "values outside the sample",
		files: []string{"k,area,ok,total\n1,\"10115\",true,1.5\n"},
		later: "k,area,ok,total\n2,01067,true,1\n3,1,maybe,1\n4,1,true,$5\n5,2.5,false,0.004\n",
		query: "SELECT k, area, total FROM ts ORDER BY k", rows: "1,10115,1.50 5,2.5,0.004",
		checks: []string{"3 failed rows"},
	},
	{
		name:  "doubts",
		files: []string{"k,a,b,c,d,e,f\n1,\"1,250\",$5,01/02/2024,7,,2024-03-01\n2,3,€6,02/03/2024,some,,never\n"},
		query: "SELECT b, c, d FROM ts WHERE k = 1", rows: "$5,01/02/2024,7",
		checks: []string{`"a" has numbers like "1,250"`, `"b" has numbers with several`, "time(UTC, %m/%d/%Y)", `"d" has numbers, but`, `always empty: "e"`, `"f" has times`},
	},
	{
		name:  "amounts of a German spreadsheet",
		files: []string{"k;a;b;n;rate\n1;1.234,50;1\u00a0234,5 €;1.000;5,5%\n1;;;;\n2;9,5-;−3 €;12;19%\n"},
		later: "k;a;b;n;rate\n3;1,234.50;;;\n4;;5 $;;\n5;7;7;7;7\n",
		query: "SELECT a, b, n, rate FROM ts ORDER BY a", rows: "-9.50,-3.00,12,19.00 7.00,7.00,7,7.00 1234.50,1234.50,1000,5.50",
		checks: []string{`"n" has numbers that are read like 1.234,50`, "without the €", "2 failed rows"},
	},
	{
		name:  "amounts of an American spreadsheet",
		files: []string{"k,a,b,c,n,bill\n1,\"$1,250.00\",\" $ (7.00)\",CHF 1'000.05,\"1,250\",INV 1\n2,($5.10),-$1,N/A,3,INV 2\n"},
		query: "SELECT sum(a), sum(b), sum(c), sum(n), typeof(max(bill)) FROM ts", rows: "1244.90,-8.00,1000.05,1253.00,text",
		checks: []string{"read like 1,234.50", "without the CHF"},
	},
	{
		name:  "days of the calendar",
		files: []string{"k,day,due\n1,01.03.2024,2024-04-01\n"},
		flags: []string{"--time", "day", "--time-zone", "Europe/Berlin", "--time-format", "%d.%m.%Y"},
		query: "SELECT date(day), time(set_at) FROM ts WHERE due = '2024-04-01'", rows: "2024-03-01,23:00:00",
	},
	{
		name:  "a renamed type",
		files: []string{"k,n\n1,5\n"}, upcast: "{type: Set, from: 1, to: 2, renameType: Changed}",
		query: "SELECT last_type, set_at IS NOT NULL FROM ts", rows: "Changed,1",
	},
	{
		name:  "spellings of times",
		files: []string{"k,at,due\n1,2024/02/09 08:00:00,9 Mar 2024 1:00 pm\n"}, flags: []string{"--time", "at", "--time-zone", "UTC"},
		query: "SELECT unixepoch(at), unixepoch(due) FROM ts", rows: "1707465600,1709989200",
	},
	{
		name:  "the import's zone and format",
		files: []string{"k,at,due,born\n1,01/02/2024 08:00,07/01/2024 08:00,03/04/1990\n2,07/02/2024 08:00,,\n"},
		flags: []string{"--time", "at", "--time-zone", "America/New_York", "--time-format", "%m/%d/%Y %H:%M"},
		query: "SELECT datetime(at), datetime(due), datetime(born) FROM ts WHERE k = 1", rows: "2024-01-02 13:00:00,2024-07-01 12:00:00,1990-03-04 00:00:00",
		checks: []string{"taken as America/New_York"},
	},
	{
		name:  "a zone that looks like UTC in winter",
		files: []string{"k,at,due\n1,2024-01-02 08:00,2024-07-01 08:00\n"}, flags: []string{"--time", "at", "--time-zone", "Europe/London"},
		query: "SELECT time(at) FROM ts", rows: "08:00:00",
		checks: []string{`"due" has times without a zone, which are taken as UTC`},
	},
	{
		name:  "an end that always comes an hour later",
		files: []string{"k,start,end\n1,2024-01-02 08:00,2024-01-02 09:00\n"}, flags: []string{"--time", "start", "--time-zone", "Europe/Berlin"},
		query: `SELECT time(start), time("end") FROM ts`, rows: "07:00:00,08:00:00",
		checks: []string{"taken as Europe/Berlin"},
	},
	{
		name:  "counts since 1970",
		files: []string{"k,at,paid_at\n1,1707465600000,1709989200000\n"}, flags: []string{"--time", "at"},
		query: "SELECT date(at), date(paid_at) FROM ts", rows: "2024-02-09,2024-03-09",
	},
	{
		name:  "nested objects",
		files: []string{`{"k":1,"a":{"city":"x","zip":"1","old":1}}` + "\n" + `{"k":1,"a":{"zip":"2","old":null}}` + "\n" + `{"k":1}`},
		query: `SELECT a = '{"city":"x","zip":"2"}' FROM ts`, rows: "1",
	},
	{
		name:  "awkward names",
		files: []string{`{"k":1,"_id":2,"Name":3,"name":4,"a\"\\(1): #%s":5,"x\nview: y":6,"\u2028\udb40\udc01":7,"null":8,"if":9,"$event":10,"<<":11}`},
		query: `SELECT id, name, name_2, "a""\(1): #%s", x_view_y, "` + "\u2028\U000e0001" + `", "null", "if", "$event", "<<" FROM ts`, rows: "2,3,4,5,6,7,8,9,10,11",
		checks: []string{`"_id" is the column id`, `"name" is the column name_2`},
	},
	{
		name:  "more fields than a rule has room for",
		files: []string{wideTable(200)},
		query: "SELECT a_column_with_a_long_name_060 FROM ts", rows: "1.50",
		checks: []string{"no room", `"a_column_with_a_long_name_199"`},
	},
}

func wideTable(columns int) string {
	header := "k"
	for i := range columns {
		header += fmt.Sprintf(",a_column_with_a_long_name_%03d", i)
	}
	return header + "\n1" + strings.Repeat(",1.5", columns)
}

func TestSuggestionsForImportedFiles(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	for i, c := range suggestionCases {
		t.Run(c.name, func(t *testing.T) {
			run := func(stdin string, args ...string) result {
				r := o.run(stdin, args...)
				if r.status != exitDone {
					t.Fatalf("firn %v: %s\n%s", args, r.err, stdin)
				}
				return r
			}
			category := fmt.Sprint("t", i)
			importing := append([]string{"import", "-", "--stream", "k", "--category", category, "--type", "=Set", "--data", "."}, c.flags...)
			for _, file := range c.files {
				run(file, importing...)
			}
			suggested := run("", "view", "suggest", category)
			run(suggested.out, "view", "create", "-", "--wait")
			if c.later != "" {
				run(c.later, importing...)
			}
			if c.upcast != "" {
				o.accepting("upcaster", "create", file(t, fmt.Sprintf("{upcaster: %s, category: %[1]s, steps: [%s]}", category, c.upcast)))
				run(suggested.out, "view", "create", "-", "--wait")
			}
			answer := run("", "sql", strings.Replace(c.query, "FROM ts", "FROM "+category+"s", 1), "-o", "csv", "--allow-incomplete")
			_, rows, _ := strings.Cut(answer.out, "\n")
			if rows = strings.Join(strings.Fields(rows), " "); rows != c.rows {
				t.Errorf("got %s, want %s\n%s%s", rows, c.rows, answer.err, suggested.out)
			}
			said := suggested.err + answer.err
			if c.checks == nil && said != "" {
				t.Errorf("a needless warning: %s", said)
			}
			for _, check := range c.checks {
				if !strings.Contains(said, check) {
					t.Errorf("%s is not in: %s", check, said)
				}
			}
		})
	}
}
