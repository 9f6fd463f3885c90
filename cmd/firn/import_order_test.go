//go:build integration

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// eventsOnDays returns a CloudEvent for each word of "a1@5 b2": a stream and an id, and a day.
func eventsOnDays(words string) string {
	var text strings.Builder
	for word := range strings.FieldsSeq(words) {
		id, day, hasTime := strings.Cut(word, "@")
		line := ce(id, id[:1]+"-1")
		if hasTime {
			line = strings.Replace(line, `"data"`, fmt.Sprintf(`"time":"2020-03-%02sT09:00:00Z","data"`, day), 1)
		}
		text.WriteString(line)
	}
	return text.String()
}

// TestImportKeepsTheOrderOfTimes imports a second input after a first, as a file and as a pipe that
// is read only once.
func TestImportKeepsTheOrderOfTimes(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ name, first, second, refusal, want string }{
		{"an older file", "a2@2", "b1@1 a1@1", "after the last stored event", "a2 a1"},
		{"a gap is filled", "a1@1 a3@3", "a1@1 a2@2 a3@3", "after the last stored event", "a1 a3 a2"},
		{"a file goes back", "", "b1@1 a1@1 a3@3 b2@4 a2@2", "after an earlier line", "a1 a3 a2"},
		{"its end was stored, without times", "a3", "a1 a2 a3", "comes before line 3", "a3 a1 a2"},
		{"its end was stored, with equal times", "a2@1", "a1@1 a2@1", "comes before line 2", "a2 a1"},
		{"a newer file", "a1@1", "a2@2", "", "a1 a2"},
		{"another stream is newer", "b1@9", "b2@9 b3@9 a1@1 a2@2 a3@3", "", "a1 a2 a3"},
		{"equal times", "a1@1", "a2@1 a3@1", "", "a1 a2 a3"},
		{"no times", "a1", "a2 a3", "", "a1 a2 a3"},
		{"exports overlap", "a1@1 a2@2 a3@3", "a2@2 a3@3 a4@4", "", "a1 a2 a3 a4"},
		{"exports overlap, without times", "a1 a2 a3", "a2 a3 a4", "", "a1 a2 a3 a4"},
		{"an older export is repeated", "a1@1 a2@2 a3@3", "a1@1 a2@2", "", "a1 a2 a3"},
		{"overlapping exports in one file", "", "a1@1 a2@2 a3@3 a2@2 a3@3 a4@4", "", "a1 a2 a3 a4"},
	} {
		for _, flags := range [][]string{nil, {"--batch", "1"}, {"--name", "pipe"}} {
			c := newCLI(t)
			c.ok("import", file(t, eventsOnDays(test.first)))
			before, line := c.ok("read", "--all", "--system"), append([]string{"import", "-"}, flags...)
			r := c.run(eventsOnDays(test.second), line...)
			if test.refusal != "" {
				isPipe := len(flags) > 0 && flags[0] == "--name"
				if r.status != exitConflict || !strings.Contains(r.err, test.refusal) || !strings.Contains(r.err, "--allow-older") ||
					c.order("a-1") == test.want || !isPipe && c.ok("read", "--all", "--system") != before {
					t.Errorf("%s, %v: exit %d, a-1 is %q\n%s", test.name, flags, r.status, c.order("a-1"), r.err)
				}
				r = c.run(eventsOnDays(test.second), append(line, "--allow-older")...)
			}
			if r.status != exitDone || c.order("a-1") != test.want {
				t.Errorf("%s, %v: exit %d, a-1 is %q\n%s", test.name, flags, r.status, c.order("a-1"), r.err)
			}
			if r := c.run(eventsOnDays(test.second), line...); r.status != exitDone || c.order("a-1") != test.want {
				t.Errorf("%s, %v, repeated: exit %d, a-1 is %q\n%s", test.name, flags, r.status, c.order("a-1"), r.err)
			}
		}
	}
}

func TestImportAfterAnApplicationsEvent(t *testing.T) {
	c := newCLI(t)
	c.ok("append", "a-1", "--type", "Closed")
	for _, text := range []string{eventsOnDays("a1@1"), "stream,type,time,data\na-1,T,2020-03-01T09:00Z,1\n", "stream,type,version,time,data\na-1,T,1,2020-03-01T09:00Z,1\n"} {
		c.fails(exitConflict, `nothing was stored: this event of stream "a-1" is from 2020-03-01T09:00:00`, "import", file(t, text))
	}
	if got := c.streamsAndTypes(); got != "a-1:Closed" {
		t.Errorf("stored is %s", got)
	}
}

// TestImportOfASourcesOwnOrder has times that go back, within a file and from one file to the next.
func TestImportOfASourcesOwnOrder(t *testing.T) {
	c := newCLI(t)
	const header = "stream,type,version,time,data\n"
	c.ok("import", file(t, header+"a-1,A,1,2020-03-05T09:00Z,1\na-1,B,2,2020-03-04T09:00Z,1\n"))
	c.ok("import", file(t, header+"a-1,C,3,2020-03-03T09:00Z,1\n"))
	for _, day := range []string{"09", "01", "02", "01"} {
		c.ok("append", "b-1", "--type", "T"+day, "--occurred", "2020-03-"+day)
	}
	early, late := c.ok("export", "b-1", "--at", "2"), c.ok("export", "b-1", "--from", "3")
	copied := newCLI(t)
	for _, text := range []string{c.ok("export", "a-1"), early, late, c.ok("export")} {
		copied.ok("import", file(t, text))
	}
	if got, want := copied.streamsAndTypes(), c.streamsAndTypes(); got != want {
		t.Errorf("the copy has %s; want %s", got, want)
	}
	backwards := newCLI(t)
	backwards.ok("import", file(t, c.ok("export", "b-1", "--from", "2", "--at", "2")))
	backwards.fails(exitConflict, "after the last stored event", "import", file(t, c.ok("export", "b-1", "--from", "1", "--at", "1")))
}

func TestImportOfALineThatWasInsertedBeforeStoredOnes(t *testing.T) {
	c := newCLI(t)
	const header, first, last = "id,stream,type,time,data\n", "i1,a-1,T,2020-03-01T09:00Z,1\n", "i3,a-1,T,2020-03-03T09:00Z,3\n"
	path := file(t, header+first+last+"i4,a-1,T,2020-03-04T09:00Z,{\n")
	c.fails(exitOther, "stopped at this line", "import", path)
	if err := os.WriteFile(path, []byte(header+first+"i2,a-1,T,2020-03-02T09:00Z,2\n"+last), 0o600); err != nil {
		t.Fatal(err)
	}
	c.fails(exitConflict, "after the last stored event", "import", path)
	c.fails(exitConflict, "after the last stored event", "import", path, "--similar", "append")
	c.ok("import", path, "--allow-older")
	if got := c.streamsAndTypes(); got != "a-1:T a-1:T a-1:T" {
		t.Errorf("stored is %s", got)
	}
}

func TestImportResumesWithTheFlagThatItsErrorNames(t *testing.T) {
	for remedy, cells := range map[string]string{"--guess-times": "2020-10-25 02:30,", "--tags =": "2020-10-25 09:00,[x"} {
		c := newCLI(t)
		line := []string{"import", file(t, "stream,type,data,time,tags\na-1,A,1,2020-10-24 09:00,x\na-1,B,1,"+cells+"\n"), "--time-zone", "Europe/Berlin"}
		c.fails(exitOther, remedy, line...)
		c.ok(append(line, strings.Fields(remedy)...)...)
		if got := c.streamsAndTypes(); got != "a-1:A a-1:B" {
			t.Errorf("with %s, stored is %s", remedy, got)
		}
	}
}
