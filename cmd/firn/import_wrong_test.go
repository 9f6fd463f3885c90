//go:build integration

package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/importer"
)

// ce is a line for an import: an event with this id for a stream.
func ce(id, stream string) string {
	return fmt.Sprintf(`{"specversion":"1.0","id":%q,"source":"s","type":"T","subject":%q,"data":1}`+"\n", id, stream)
}

// spoilt is a line that is wrong and still tells its stream.
func spoilt(id, stream string) string { return strings.TrimSpace(ce(id, stream)) + ",\n" }

var sourceID = regexp.MustCompile(`"id":"([^"]*)","source"`)

// order lists the ids of a stream's events.
func (c *cli) order(stream string) string {
	c.t.Helper()
	r := c.run("", "export", stream)
	var ids []string
	for _, m := range sourceID.FindAllStringSubmatch(r.out, -1) {
		ids = append(ids, m[1])
	}
	return strings.Join(ids, " ")
}

// TestImportNeverReorders imports files with wrong lines, then the corrected ones,
// with and without a name, and cut off after each append.
func TestImportNeverReorders(t *testing.T) {
	t.Parallel()
	good := []string{ce("1", "a-1"), ce("2", "b-1"), ce("3", "a-1"), ce("4", "b-1"), ce("5", "a-1"), ce("6", "c-1"), ce("7", "a-1")}
	for _, test := range []struct {
		name  string
		line  int // that is wrong at first
		wrong string
		a, b  string // streams after that
	}{
		{"a line that tells its stream", 3, spoilt("3", "a-1"), "1", "2"},
		{"a line that the store refuses", 3, strings.Replace(ce("3", "a-1"), `"T"`, `"$T"`, 1), "1", "2"},
		{"a line that tells no stream", 3, "{\n", "1", "2"},
		{"the first line", 1, spoilt("1", "a-1"), "", ""},
		{"the last line", 7, spoilt("7", "a-1"), "1 3 5", "2 4"},
	} {
		bad := append([]string(nil), good...)
		bad[test.line-1] = test.wrong
		for _, stop := range []int{0, 1, 3, 4, 8} {
			for _, name := range []string{"", "feed"} {
				c := newCLI(t)
				words := []string{"--batch", fmt.Sprint(1 + stop%3)}
				if name != "" {
					words = append(words, "--name", name)
				}
				appends := 0
				c.db.refuse = func([]firn.Write) error {
					if appends++; appends > stop {
						return errors.New("killed")
					}
					return nil
				}
				path := file(t, strings.Join(bad, ""))
				c.run("", append([]string{"import", path}, words...)...)
				c.db.refuse = nil
				for range 2 {
					if r := c.run("", append([]string{"import", path}, words...)...); r.status != exitOther || !strings.Contains(r.err, fmt.Sprintf("events.ndjson:%d: ", test.line)) {
						t.Fatalf("%s, stopped after %d: exit %d\n%s", test.name, stop, r.status, r.err)
					}
				}
				if a, b := c.order("a-1"), c.order("b-1"); a != test.a || b != test.b {
					t.Fatalf("%s, stopped after %d: a-1 is %q, b-1 %q; want %q, %q", test.name, stop, a, b, test.a, test.b)
				}
				c.ok(append([]string{"import", file(t, strings.Join(good, ""))}, words...)...)
				if a, b := c.order("a-1"), c.order("b-1"); a != "1 3 5 7" || b != "2 4" {
					t.Fatalf("%s, stopped after %d, corrected: a-1 is %q, b-1 %q", test.name, stop, a, b)
				}
				c.ok(append([]string{"import", file(t, strings.Join(good, ""))}, words...)...)
			}
		}
	}
}

func TestImportOfAGrowingPipeWithAWrongLine(t *testing.T) {
	c := newCLI(t)
	text := ce("0", "b-1") + spoilt("1", "a-1") + ce("2", "b-1")
	for _, more := range []string{"", ce("3", "a-1") + ce("4", "b-1")} {
		text += more
		if r := c.run(text, "import", "-", "--name", "feed"); r.status != exitOther || c.order("a-1") != "" || c.order("b-1") != "0" {
			t.Fatalf("exit %d: %s", r.status, r.err)
		}
	}
	corrected := strings.Replace(text, "},\n", "}\n", 1)
	if r := c.run(corrected, "import", "-", "--name", "feed"); r.status != exitDone || c.order("a-1") != "1 3" || c.order("b-1") != "0 2 4" {
		t.Errorf("exit %d: %s", r.status, r.err)
	}
}

// TestImportAfterLinesWereLeftOut reads progress as release 0.6 wrote it after an invalid line.
func TestImportAfterLinesWereLeftOut(t *testing.T) {
	c := newCLI(t)
	c.ok("import", file(t, ce("2", "b-1")))
	data := `{"file":"x","line":3,"events":1,"refused":2,"done":true,"sum":"AA==","sound":{"line":0},"left_out":["a-1"],"rules":2}`
	progress := firn.Draft{ID: firn.NewID(), Type: importer.ProgressType, Data: []byte(data)}
	if _, err := c.db.Append(t.Context(), firn.To(firn.ImportStreamPrefix+"feed", firn.None, progress)); err != nil {
		t.Fatal(err)
	}
	rest := ce("2", "b-1") + ce("3", "a-1")
	c.fails(exitOther, "events.ndjson:1: ", "import", "--name", "feed", file(t, spoilt("1", "a-1")+rest))
	c.ok("import", "--name", "feed", file(t, ce("1", "a-1")+rest))
	if a, b := c.order("a-1"), c.order("b-1"); a != "1 3" || b != "2" {
		t.Errorf("a-1 is %q, b-1 %q", a, b)
	}
}

func TestANameBelongsToOneFile(t *testing.T) {
	c := newCLI(t)
	first := file(t, ce("1", "a-1")+ce("2", "a-1"))
	c.ok("import", "--name", "orders", first)
	for _, other := range []string{ce("3", "b-1"), ce("3", "b-1") + ce("4", "b-1"), ce("3", "b-1") + ce("4", "b-1") + ce("5", "b-1"), ""} {
		r := c.fails(exitConflict, "belongs to another file (events.ndjson)", "import", "--name", "orders", file(t, other))
		if r.out != "" {
			t.Errorf("printed %s", r.out)
		}
	}
	c.fails(exitConflict, "events.ndjson has only 1. Use", "import", "--name", "orders", file(t, ce("1", "a-1")))
	c.ok("import", "--name", "orders", first)
	c.ok("import", "--name", "orders", "--again", file(t, ce("3", "b-1")+ce("4", "b-1")))
	if a, b := c.order("a-1"), c.order("b-1"); a != "1 2" || b != "3 4" {
		t.Errorf("a-1 is %q, b-1 %q", a, b)
	}
}

// TestImportOfAnotherForm imports what is no line of events at all, twice.
func TestImportOfAnotherForm(t *testing.T) {
	c := newCLI(t)
	path := file(t, "id,type\n"+strings.Repeat("1,T\n", 5000)+ce("1", "a-1"))
	for range 2 {
		r := c.fails(exitOther, "nothing was stored: this is CSV, but a column for the stream and the data", "import", path)
		if lines := strings.Count(r.err, "\n"); lines != 1 {
			t.Errorf("%d lines on standard error:\n%s", lines, r.err)
		}
	}
	if got := c.order("a-1"); got != "" {
		t.Errorf("imported is %s", got)
	}
}

// TestImportWithoutRulesInItsProgress reads progress as the releases before 0.4 wrote it.
func TestImportWithoutRulesInItsProgress(t *testing.T) {
	const refusal = "began under the rules of Firn 0.3 or earlier"
	text := ce("1", "a-1") + ce("2", "a-1")
	unnamed := fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
	for _, test := range []struct {
		name, progress string
		status         int
		words, want    string
	}{
		{"feed", `"line":1,"events":1,"done":true`, exitConflict, refusal, ""}, // a file with a name may have grown
		{"feed", `"line":0,"anew":true`, exitConflict, refusal, ""},
		{"feed", `"line":0`, exitDone, "", "1 2"},
		{unnamed, `"line":1,"events":1`, exitConflict, refusal, ""},
		{unnamed, `"line":2,"events":1,"refused":1,"done":true`, exitConflict, refusal, ""},
		{unnamed, `"line":2,"events":2,"done":true`, exitDone, "already imported", ""},
	} {
		c := newCLI(t)
		progress := firn.Draft{ID: firn.NewID(), Type: importer.ProgressType, Data: []byte(`{"file":"x",` + test.progress + "}")}
		if _, err := c.db.Append(t.Context(), firn.To(firn.ImportStreamPrefix+test.name, firn.None, progress)); err != nil {
			t.Fatal(err)
		}
		args := []string{"import", file(t, text)}
		if test.name != unnamed {
			args = append(args, "--name", test.name)
		}
		if r := c.run("", args...); r.status != test.status || c.order("a-1") != test.want || !strings.Contains(r.err, test.words) {
			t.Errorf("%s: exit %d, a-1 is %q\n%s", test.progress, r.status, c.order("a-1"), r.err)
		}
	}
}

func TestImportStopsAtAWrongLine(t *testing.T) {
	c := newCLI(t)
	const words = "the import stopped at this line, after storing 2 events. Correct or delete it, and run the same command again to resume"
	good := ce("1", "a-1") + ce("2", "a-1")
	for _, wrong := range []string{"{\n", spoilt("3", "a-1"), strings.Replace(ce("3", "a-1"), `"T"`, `"$T"`, 1)} {
		path := file(t, good+wrong+ce("4", "a-1"))
		c.fails(exitOther, words, "import", path)
		c.fails(exitOther, words, "import", path)
	}
	if got := c.order("a-1"); got != "1 2" {
		t.Errorf("a-1 is %q", got)
	}
}

// TestImportOfAFileFromWindows reads UTF-16, as PowerShell's > writes it.
func TestImportOfAFileFromWindows(t *testing.T) {
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		c := newCLI(t)
		text, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(ce("Zoë", "a-1")+ce("2", "a-1"), "\n", "\r\n"))
		if err != nil {
			t.Fatal(err)
		}
		c.ok("import", file(t, text))
		if got := c.order("a-1"); got != "Zoë 2" {
			t.Errorf("a-1 is %q", got)
		}
	}
}

// TestImportOfAPipe reads what can be read only once under a path of its own, as
// firn import <(zstdcat events.zst) does.
func TestImportOfAPipe(t *testing.T) {
	c := newCLI(t)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	path := fmt.Sprintf("/dev/fd/%d", r.Fd())
	if _, err := os.Stat(path); err != nil {
		path = file(t, ce("1", "a-1")) // a system without such paths
	}
	w.WriteString(ce("1", "a-1"))
	w.Close()
	c.ok("import", path)
	if got := c.order("a-1"); got != "1" {
		t.Errorf("a-1 is %q", got)
	}
}
