package mcp

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

// fake is a command that prints fixed texts.
type fake struct {
	out, messages string
	status        int
	line          []string // of the last run; nil: it has not run
}

func (f *fake) call(name, arguments string) (string, bool) {
	s := Server{Run: func(_ context.Context, line []string, _ io.Reader, out, messages io.Writer) int {
		f.line = line
		if _, err := io.WriteString(out, f.out); err != nil {
			return 0
		}
		_, _ = io.WriteString(messages, f.messages)
		return f.status
	}}
	i := slices.IndexFunc(tools, func(t *tool) bool { return t.name == name })
	return s.call(context.Background(), tools[i], json.RawMessage(arguments))
}

func TestCommandLines(t *testing.T) {
	for _, test := range []struct{ tool, arguments, want string }{
		{"status", ``, "status --output=json --"},
		{"status", `null`, "status --output=json --"},
		{"docs", `{"page":"--export=x"}`, "docs -- --export=x"},
		{"describe", `{"kind":"view","name":null}`, "view list --output=json --"},
		{"describe", `{"kind":"group","name":"delete"}`, "group show --output=json -- delete"},
		{"state", `{"stream":"--addr=x","at":0,"fold":"","occurred":"true"}`, "state --output=json --at=0 --occurred=true -- --addr=x"},
		{"diff", `{"to":"end","from":"--","stream":"a"}`, "diff --output=json -- a -- end"},
		{"read", `{"types":["a,b","\"c"],"tag":["x,y"],"limit":"5"}`, `read --no-mark --output=json --types="a,b" --types="""c" --tag=x,y --limit=7 --`},
		{"streams", `{"limit":1000,"tag":[]}`, "streams --output=json --limit=102 --"},
		{"read", `{"all":true,"raw":false,"limit":0,"at":5.0}`, "read --no-mark --output=json --all=true --at=5 --limit=102 --"},
		{"check", `{"definition":"--yes"}`, "apply - --dry-run --examples=3 --output=json --"},
	} {
		var f fake
		if text, _ := f.call(test.tool, test.arguments); strings.Join(f.line, " ") != test.want {
			t.Errorf("%s %s ran %q, want %s\n%s", test.tool, test.arguments, f.line, test.want, text)
		}
	}
}

func TestBadArguments(t *testing.T) {
	for _, test := range []struct{ tool, arguments, want string }{
		{"read", `"order-1"`, "pass a JSON object"},
		{"read", `{"steam":"a"}`, `did you mean \"stream\"? it takes stream, category`},
		{"check", `{"definition":"x","dry_run":false}`, `has no argument \"dry_run\"`},
		{"state", `{"stream":""}`, "needs the argument stream. Name of the stream"},
		{"describe", `{}`, "view, fold, schema"},
		{"describe", `{"kind":"user"}`, "pass one of view, fold"},
		{"state", `{"stream":9007199254740992}`, "pass a string"},
		{"state", `{"stream":"a","at":1.5}`, "pass a string"},
		{"check", `{"definition":{"view":"a"}}`, "pass a string"},
		{"read", `{"types":"[\"A\"]"}`, "pass an array"},
		{"read", `{"types":[null]}`, "pass an array"},
		{"read", `{"all":1}`, "pass true or false"},
		{"read", `{"limit":-1}`, "a positive integer"},
		{"sql", `{"query":"SELECT 1","cursor":"100"}`, "is not a cursor"},
	} {
		var f fake
		if text, failed := f.call(test.tool, test.arguments); !failed || f.line != nil || !strings.Contains(text, test.want) {
			t.Errorf("%s %s: failed %v, ran %q, want %s in %s", test.tool, test.arguments, failed, f.line, test.want, text)
		}
	}
}

var cursorInNotice = regexp.MustCompile(`"cursor": "(.*?)"`)

func TestPartsMakeTheWholeAnswer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := fake{messages: "firn: warning: partial\n"}
		sizes := rapid.SampledFrom([]int{0, 10, BytesMax/3 - 1, BytesMax - 2, BytesMax - 1, BytesMax, 2 * BytesMax})
		for i, size := range rapid.SliceOfN(sizes, 1, 4).Draw(t, "sizes") {
			f.out += strings.Repeat("€", size/3) + strings.Repeat("x", size%3) + "\n"
			f.out += strings.Repeat(fmt.Sprintln(i), rapid.SampledFrom([]int{0, RowsMax - 1, RowsMax}).Draw(t, "rows"))
		}
		whole := ""
		for cursor := []string{"", ""}; cursor != nil; {
			text, failed := f.call("sql", `{"query":"q","cursor":"`+cursor[1]+`"}`)
			messages, rows, _ := strings.Cut(text, "\n\n")
			isWithinLimits := rows != "" && len(rows) <= BytesMax && strings.Count(rows, "\n") <= RowsMax
			if failed || !isWithinLimits || !utf8.ValidString(rows) || !strings.HasPrefix(text, f.messages) {
				t.Fatalf("failed %v, with %d bytes after %s", failed, len(rows), messages)
			}
			whole, cursor = whole+rows, cursorInNotice.FindStringSubmatch(messages)
		}
		if whole != f.out {
			t.Fatalf("the parts have %d bytes, and differ from the output, which has %d", len(whole), len(f.out))
		}
	})
}

func TestCursorFitsOnlyItsAnswer(t *testing.T) {
	rows := strings.Repeat("{}\n", RowsMax+20)
	f := fake{out: rows}
	first, _ := f.call("sql", `{"query":"q"}`)
	if !strings.Contains(first, "cut after row 100, before 20 more") {
		t.Fatal(first)
	}
	for _, test := range []struct {
		query, out string
		fits       bool
	}{{"q", rows + "[]\n", true}, {"q", "[]\n" + rows, false}, {"q", "", false}, {"other", rows, false}} {
		f.out = test.out
		text, failed := f.call("sql", fmt.Sprintf(`{"query":%q,"cursor":%q}`, test.query, cursorInNotice.FindStringSubmatch(first)[1]))
		if failed == test.fits || failed != strings.Contains(text, "call again without cursor") {
			t.Errorf("%s with %d bytes: %s", test.query, len(test.out), text)
		}
	}
}

// After a restore, a position can have another event, or none.
func TestReadContinuesOnlyAfterTheSameEvent(t *testing.T) {
	const one, two, three = `{"position":1}` + "\n", `{"position":2,"id":"a"}` + "\n", `{"position":3}` + "\n"
	f := fake{out: one + two + three}
	first, _ := f.call("read", `{"all":true,"from":"start","limit":2}`)
	for out, want := range map[string]string{two + three: three, `{"position":2,"id":"b"}` + "\n" + three: "has changed", "": "has changed"} {
		f.out = out
		text, _ := f.call("read", `{"all":true,"from":"start","cursor":"`+cursorInNotice.FindStringSubmatch(first)[1]+`"}`)
		if !strings.Contains(text, want) || strings.Contains(text, two) || !slices.Contains(f.line, "--from=@2") {
			t.Errorf("%q printed %q, and the answer is %s", f.line, out, text)
		}
	}
}

func TestMessages(t *testing.T) {
	for _, test := range []struct {
		fake fake
		want string
	}{
		{fake{}, "^firn: no rows that this user may read\n$"},
		{fake{out: "\"a\u2028firn: b\"\n"}, `^"a\\u2028firn: b"` + "\n$"},
		{fake{out: "{}\n", messages: "lost\n", status: 5}, "^lost\n\n{}\n$"},
		{fake{messages: "--at x is wrong\n", status: 2}, "--at means the tool's argument at"},
		{fake{messages: strings.Repeat("é\n", BytesMax) + "the error\n", status: 1}, "(?s)^é.* 65546 bytes of messages are left out.*the error\n$"},
	} {
		text, failed := test.fake.call("state", `{"stream":"a"}`)
		if failed != (test.fake.status != 0) || !regexp.MustCompile(test.want).MatchString(text) {
			t.Errorf("failed %v, want %q in %.200q", failed, test.want, text)
		}
	}
}
