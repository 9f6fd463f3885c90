//go:build integration

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// streamsAndTypes lists a store's events as stream:type.
func (c *cli) streamsAndTypes() string {
	c.t.Helper()
	var all []string
	for e, err := range c.db.Read(c.t.Context(), firn.Query{All: true}) {
		if err != nil {
			c.t.Fatal(err)
		}
		all = append(all, e.Stream+":"+e.Type)
	}
	return strings.Join(all, " ")
}

// TestImportOfRowsAgain imports one table after another. In a table, | ends a row and @1 is the
// first of March. The first row of a table may be a row of flags.
func TestImportOfRowsAgain(t *testing.T) {
	t.Parallel()
	const timed, untimed, withID = "stream,type,time,n|", "stream,type,n|", "id,stream,type,n|"
	for _, test := range []struct {
		name, first, second string
		stop                string // what the second import says if it stops
		want                string // after it, or after --similar skip if it stops
		appended            string // after --similar append, if it stops
	}{
		{name: "a spreadsheet has rewritten numbers",
			first: timed + "a,A,@1,100.10|b,B,@32,7.50|a,C,@3,007|b,D,@4,true", second: timed + "a,A,@1,100.1|b,B,@2,7.5|a,C,@3,7|b,D,@4,TRUE",
			want: "a:A b:B a:C b:D"},
		{name: "the same without times",
			first: untimed + "a,A,1.0|a,A,1.0|a,,2.0|a,C,3.0", second: untimed + "a,A,1|a,A,1|a,B,2|a,C,3", want: "a:A a:A a:B a:C"},
		{name: "the same with ids",
			first: withID + "01,a,A,1.0|02,a,,2.0", second: withID + "1,a,A,1|2,a,B,2", want: "a:A a:B"},
		{name: "the mended cell gives its column another type",
			first: timed + "a,A,@1,1|a,B,@32,x", second: timed + "a,A,@1,1|a,B,@2,2", want: "a:A a:B"},
		{name: "exports overlap",
			first: timed + "a,A,@1,1|a,B,@2,2.0", second: timed + "a,B,@2,2|a,C,@3,3", want: "a:A a:B a:C"},
		{name: "the next export has equal rows, later",
			first: "--time time|" + timed + "a,A,@1,1", second: "--time time|" + timed + "a,A,@2,1", want: "a:A a:A"},
		{name: "exports overlap, and an older row happens again",
			first: timed + "a,A,@1,1|b,A,@2,1", second: timed + "b,A,@2,1|a,A,@3,1|b,A,@4,1", want: "a:A b:A a:A b:A"},
		{name: "rows of other types, without times",
			first: untimed + "a,A,1", second: untimed + "a,B,2", want: "a:A a:B"},
		{name: "the next versions, without times",
			first: "stream,type,version|a,A,1", second: "stream,type,version|a,A,2", want: "a:A a:A"},
		{name: "rows that differ only by their versions",
			first: "--data ={}|stream,type,time,version|a,A,@1,1", second: "--data ={}|stream,type,time,version|a,A,@1,2", want: "a:A a:A"},
		{name: "rows that differ only by their UUIDs",
			first:  "--data ={}|stream,type,time,id|a,A,@1,59286830-a0cd-5966-9801-a6ce7ecf77f3",
			second: "--data ={}|stream,type,time,id|a,A,@1,59286830-a0cd-5966-9801-a6ce7ecf77f4", want: "a:A a:A"},
		{name: "a stored row was changed",
			first: timed + "a,A,@1,1|a,B,@2,2", second: timed + "a,A,@1,1|a,B,@2,20|a,C,@3,3",
			stop: ":3: nothing was stored: this row may be", want: "a:A a:B a:C", appended: "a:A a:B a:B a:C"},
		{name: "its time was changed",
			first: timed + "a,A,@1,1|b,B,@2,2", second: timed + "a,A,@1,1|b,B,@3,2",
			stop: ":3: nothing was stored: this row may be", want: "a:A b:B", appended: "a:A b:B b:B"},
		{name: "rows without times can be new or changed",
			first: untimed + "a,A,1", second: untimed + "a,A,2", stop: "--similar skip", want: "a:A", appended: "a:A a:A"},
		{name: "a flag for the time is added",
			first: "stream,type,when|a,A,@1", second: "--time when|stream,type,when|a,A,@1",
			stop: "imported before (events.ndjson, with --data .)", want: "a:A", appended: "a:A a:A"},
		{name: "another zone, and a mended row",
			first: "--time-zone +02:00|" + timed + "a,A,2026-03-01 09:00,1|b,,2026-03-01 09:00,1", second: "--time-zone UTC|" + timed + "a,A,2026-03-01 09:00,1|b,B,2026-03-01 09:00,1",
			stop: ":2: nothing was stored", want: "a:A b:B", appended: "a:A a:A b:B"},
		{name: "a category is added",
			first: untimed + "1,A,1", second: "--category x|" + untimed + "1,A,1", stop: "imported before", want: "1:A", appended: "1:A x-1:A"},
		{name: "another category",
			first: "--category x|" + untimed + "1,A,1", second: "--category y|" + untimed + "1,A,1",
			stop: "would be stored a second time", want: "x-1:A", appended: "x-1:A y-1:A"},
		{name: "a spreadsheet has renamed a stream",
			first: untimed + "007,A,1|b,,1", second: untimed + "7,A,1|b,B,1", stop: "only 0 of the 1 event", want: "007:A", appended: "007:A 7:A b:B"},
		{name: "it was stored backwards",
			first: "--reverse=false|" + timed + "a,B,@2,2|a,A,@1,1", second: "--reverse|" + timed + "a,B,@2,2|a,A,@1,1", want: "a:B a:A"},
	} {
		c := newCLI(t)
		run := func(table string, flags ...string) result {
			if strings.HasPrefix(table, "--") {
				var given string
				given, table, _ = strings.Cut(table, "|")
				flags = append(flags, strings.Fields(given)...)
			}
			table = day.ReplaceAllStringFunc(table, func(d string) string { return fmt.Sprintf("2026-03-%02sT09:00:00Z", d[1:]) })
			if !slices.Contains(flags, "--data") {
				flags = append(flags, "--data", ".")
			}
			return c.run("", append([]string{"import", file(t, strings.ReplaceAll(table, "|", "\n"))}, flags...)...)
		}
		run(test.first)
		if test.stop != "" {
			before := c.ok("read", "--all", "--system")
			for _, flags := range [][]string{nil, {"--again"}, {"--dry-run"}, {"--name", "x"}} {
				if r := run(test.second, flags...); r.status != exitConflict || !strings.Contains(r.err, test.stop) || c.ok("read", "--all", "--system") != before {
					t.Errorf("%s, %v: exit %d, stored is %s\n%s", test.name, flags, r.status, c.streamsAndTypes(), r.err)
				}
			}
			if run(test.second, "--similar", "skip"); c.streamsAndTypes() != test.want {
				t.Errorf("%s, skipping: stored is %s", test.name, c.streamsAndTypes())
			}
			c = newCLI(t)
			run(test.first)
			if r := run(test.second, "--similar", "append", "--allow-older"); r.status != exitDone || c.streamsAndTypes() != test.appended {
				t.Errorf("%s, appending: stored is %s\n%s", test.name, c.streamsAndTypes(), r.err)
			}
			continue
		}
		for _, flags := range [][]string{nil, {"--again"}} {
			if r := run(test.second, flags...); r.status != exitDone || c.streamsAndTypes() != test.want {
				t.Errorf("%s, %v: exit %d, stored is %s\n%s", test.name, flags, r.status, c.streamsAndTypes(), r.err)
			}
		}
	}
}

var day = regexp.MustCompile(`@\d+`)

// TestImportOfALongMendedFile has more events in a stream than the comparison reads at once, and
// more rows than a block of the reversed copy.
func TestImportOfALongMendedFile(t *testing.T) {
	t.Parallel()
	const rows = 900
	table := func(decimals string, wrong int) string {
		var b strings.Builder
		b.WriteString("stream,type,time,n,filler\n")
		for i := rows; i > 0; i-- {
			at := time.Date(2026, 3, 1, 0, 0, i/9, 0, time.UTC).Format(time.RFC3339)
			if i == wrong {
				at = "never"
			}
			fmt.Fprintf(&b, "a-%d,T,%s,%d%s,%400d.\n", i%3, at, i, decimals, i)
		}
		return file(t, strings.ReplaceAll(b.String(), " ", "x"))
	}
	c := newCLI(t)
	c.run("", "import", table(".0", 700), "--data", ".", "--reverse")
	c.ok("append", "a-0", "--type", "FromTheApplication", "--occurred", "2026-03-01")
	if got := c.ok("import", table("", 0), "--data", ".", "--reverse"); !strings.Contains(got, `"appended":201,"already_stored":699`) {
		t.Errorf("printed %s", got)
	}
	want := 1
	for e, err := range c.db.Read(t.Context(), firn.Query{Stream: "a-1"}) {
		if err != nil || !regexp.MustCompile(fmt.Sprintf(`"n":"?%d\b`, want)).Match(e.Data) {
			t.Fatalf("want %d, got %.80s, %v", want, e.Data, err)
		}
		want += 3
	}
	if want != rows+1 {
		t.Errorf("a-1 ends before %d", want)
	}
}

// TestImportInReverseCutOff stops after each append, and starts again.
func TestImportInReverseCutOff(t *testing.T) {
	c := newCLI(t)
	path := file(t, "stream,type,data\na,C,1\nb,B,1\na,A,1\n")
	for range 4 {
		appends := 0
		c.db.refuse = func([]firn.Write) error {
			if appends++; appends > 1 {
				return errors.New("killed")
			}
			return nil
		}
		c.run("", "import", path, "--reverse", "--batch", "1")
	}
	if got := c.streamsAndTypes(); got != "a:A b:B a:C" {
		t.Errorf("stored is %s", got)
	}
}

func TestImportOfAnEndlessPipeWithAWrongPath(t *testing.T) {
	c := newCLI(t)
	r := c.run(cloudEvents(3), "import", "-", "--name", "feed", "--data", "data.m")
	if r.status != exitOther || !strings.Contains(r.err, `"data" has the fields "n"`) || c.streamsAndTypes() != "" {
		t.Errorf("exit %d: %s", r.status, r.err)
	}
}

// TestImportRefusesToContinueThatOf8ca1c4a replays what that release had stored when a wrong line
// stopped it.
func TestImportRefusesToContinueThatOf8ca1c4a(t *testing.T) {
	recorded := func(name string) string {
		b, err := os.ReadFile("../../internal/connect/importer/testdata/8ca1c4a/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	c := newCLI(t)
	for line := range strings.Lines(recorded("begun.ndjson")) {
		var e struct {
			Stream, Type string
			ID           firn.ID
			Data         json.RawMessage
			Tags         []string
			Occurred     time.Time
		}
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		draft := firn.Draft{ID: e.ID, Type: e.Type, Data: e.Data, Tags: e.Tags, Occurred: e.Occurred}
		if _, err := c.db.Append(t.Context(), firn.To(e.Stream, firn.Any, draft)); err != nil {
			t.Fatal(err)
		}
	}
	stored := c.ok("read", "--all", "--raw")
	flags := []string{"--stream", "order", "--category", "order", "--data", ".", "--tags", "labels"}
	corrected := recorded("corrected.csv")
	// The same file would continue the same import; the corrected one would begin another.
	for _, text := range []string{strings.Replace(corrected, "03-02", "03-32", 1), corrected} {
		for _, more := range [][]string{nil, {"--again"}, {"--name", "other"}, {"--similar", "append"}, {"--dry-run"}} {
			c.fails(exitConflict, "the import of legacy.csv began under the rules of Firn 0.3 or earlier", slices.Concat([]string{"import", file(t, text)}, flags, more)...)
		}
	}
	if got := c.ok("read", "--all", "--raw"); got != stored {
		t.Errorf("the store had\n%sand has\n%s", stored, got)
	}
	c.ok(append([]string{"import", file(t, "order,type,labels\n43,Placed,a:4\n")}, flags...)...)
}

func TestImportOfAMendedFileByUsersWhoAreNoAdmins(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	boss := tokenOf(t, o.run("", "user", "create", "boss", "--role", "admin"))
	writer := tokenOf(t, o.run("", "user", "create", "writer", "--role", "write", "--token", boss))
	shop := tokenOf(t, o.run("", "user", "create", "shop", "--allow", "append:order-", "--token", boss))
	wrong, mended := file(t, "stream,type,n\n1,T,1.0\n2,,2.0\n"), file(t, "stream,type,n\n1,T,1\n2,T,2\n")
	importAs := func(token, path, category string, status int, words string) {
		t.Helper()
		o.want(status, words, "import", path, "--data", ".", "--category", category, "--token", token)
	}
	importAs(shop, wrong, "order", exitOther, "the import stopped")
	importAs(shop, mended, "order", exitConflict, "may not read")
	importAs(writer, mended, "order", exitDone, `"appended":1,"already_stored":1`)
	importAs(writer, mended, "sale", exitConflict, "imported before")
}
