//go:build integration

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// assistant talks to a firn mcp that runs in this process.
type assistant struct {
	t *testing.T
	*sdk.ClientSession
}

func startAssistant(t *testing.T, env map[string]string, flags ...string) assistant {
	t.Helper()
	requests, toServer := io.Pipe()
	fromServer, answers := io.Pipe()
	var messages bytes.Buffer
	c := &console{in: requests, out: answers, err: &messages, env: func(name string) string { return env[name] }, now: time.Now}
	status := make(chan int, 1)
	go func() {
		defer func() { _, _ = answers.Close(), requests.Close() }()
		status <- run(t.Context(), append([]string{"mcp"}, flags...), c)
	}()
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), &sdk.IOTransport{Reader: fromServer, Writer: toServer}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = session.Close()
		if got := <-status; got != exitDone || messages.Len() > 0 {
			t.Errorf("firn mcp: exit %d: %s", got, &messages)
		}
	})
	return assistant{t, session}
}

func (a assistant) call(tool, arguments string) (text string, failed bool) {
	a.t.Helper()
	result, err := a.CallTool(a.t.Context(), &sdk.CallToolParams{Name: tool, Arguments: json.RawMessage(arguments)})
	if err != nil {
		return err.Error(), true
	}
	return result.Content[0].(*sdk.TextContent).Text, result.IsError
}

func (a assistant) want(fails bool, part, tool, arguments string) string {
	a.t.Helper()
	text, failed := a.call(tool, arguments)
	if failed != fails || !strings.Contains(text, part) {
		a.t.Errorf("%s %s: failed %v, want %v with %s\n%.1000s", tool, arguments, failed, fails, part, text)
	}
	return text
}

var cursorInAnswer = regexp.MustCompile(`^firn: this answer is cut.*"cursor": "(.*?)".*\n\n`)

// whole follows an answer's cursors, and calls between after each part.
func (a assistant) whole(tool, arguments string, between func()) (all string) {
	a.t.Helper()
	for cursor := ""; ; between() {
		text := a.want(false, "", tool, `{"cursor":"`+cursor+`",`+arguments[1:])
		notice := cursorInAnswer.FindStringSubmatch(text)
		if notice == nil {
			return all + text
		}
		all, cursor = all+text[len(notice[0]):], notice[1]
	}
}

const mcpDefinitions = `
fold: order
category: order
on: {Placed: '.total = $event.data.total | .id = $event.data.id'}
---
view: orders
category: order
on: {Placed: '.total = $event.data.total + 0'}
columns: {total: decimal}
---
group: mail
category: order
`

func (o *overTCP) feed(stdin string, args ...string) {
	o.t.Helper()
	if r := o.run(stdin, args...); r.status != exitDone {
		o.t.Fatalf("firn %s: exit %d: %s%s", strings.Join(args, " "), r.status, r.out, r.err)
	}
}

func startOrders(t *testing.T) *overTCP {
	t.Helper()
	o := startNodes(t, 1)
	o.feed(mcpDefinitions, "apply", "-")
	o.feed("", "append", "order-1", "--type", "Placed", "--data", `{"total":100.10,"id":9007199254740993}`, "--correlation", "c")
	return o
}

func TestMCPToolsChangeNothing(t *testing.T) {
	t.Parallel()
	o := startOrders(t)
	boss := tokenOf(t, o.run("", "user", "create", "boss", "--role", "admin"))
	a := startAssistant(t, map[string]string{"FIRN_ADDR": o.addr, "FIRN_TOKEN": boss})
	db := servertest.Dial(t, o.addr, client.Options{Token: boss})
	log := func() string { // with the Raft index, which also counts what stores no event
		status, err := db.Status(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(status.Nodes[0].Applied, o.run("", "read", "--all", "--system", "--token", boss))
	}
	type call struct {
		arguments, want string
		fails           bool
	}
	calls := map[string][]call{
		"docs":        {{`{}`, "guides/assistants", false}, {`{"page":"--export=x"}`, "has no page", true}},
		"describe":    {{`{"kind":"view"}`, `"total"`, false}, {`{"kind":"group"}`, `"parked":0`, false}, {`{"kind":"group","name":"mail"}`, `"parked":0`, false}},
		"streams":     {{`{"at":"0s"}`, "firn: as of", false}, {`{"prefix":"x"}`, "no rows", false}},
		"read":        {{`{"stream":"order-1"}`, `{"total":100.10,"id":9007199254740993}`, false}, {`{}`, "no events are selected", true}},
		"state":       {{`{"stream":"order-1"}`, `9007199254740993`, false}, {`{"stream":"ordr-1"}`, `did you mean \"order-1\"`, true}},
		"diff":        {{`{"stream":"order-1","from":"start","to":"end"}`, `9007199254740993`, false}},
		"blame":       {{`{"stream":"order-1","path":"/id"}`, `9007199254740993`, false}},
		"outstanding": {{`{"stream":"order-1"}`, `"pending"`, false}},
		"failures":    {{`{"kind":"group","name":"mail"}`, "no rows", false}, {`{"kind":"view","name":"orders"}`, "no rows", false}},
		"trace":       {{`{"id":"c"}`, `"Placed"`, false}},
		"whoami":      {{`{}`, `"boss"`, false}},
		"status":      {{`{}`, `"leader"`, false}},
		"sql": {
			{`{"query":"-- all\nSELECT total * 3 AS t FROM orders"}`, `{"t":300.30}`, false},
			{`{"query":"DELETE FROM orders"}`, "SELECT", true},
			{`{"query":"SELECT 1; DROP TABLE orders"}`, "statement", true},
			{`{"query":"WITH x AS (SELECT 1) UPDATE orders SET total = 0"}`, "", true},
		},
		"check": {
			{`{"definition":"view: totals\ncategory: order\nfold: order\ncolumns: {total: decimal}\n---\ngroup: more\nall: true"}`, "new, with 1 row", false},
			{`{"definition":"group: mail\ncategory: order\ntypes: [Placed]\n---\nrole: r\nallow: [read]"}`, `"applied":false,"harmful":true`, true},
			{`{"definition":"view: orders\nabsent: true\n---\nlimit: order\nmax_count: 1"}`, `"applied":false`, false},
			{`{"definition":"group: more\nall: true\n---\ntest: t\ngiven: []"}`, "does not run the tests", false},
			{`{"definition":"view: totals\ncategory: order\nfold: order\ncolumns: {total: decimal}","sample":true}`, "new, with 1 row", false},
			{`{"definition":"view: a\ncolums: {}"}`, "standard input:2", true},
		},
	}
	testenv.Await(t, "the group has recorded how far it has read, which any look at it causes", func() bool {
		shown := o.run("", "group", "show", "mail", "--token", boss).out
		return strings.Contains(shown, `"passed":3,`) && !strings.Contains(shown, `"checkpoint"`)
	})
	before := log()
	var listed []string
	var running sync.WaitGroup
	for tool, err := range a.Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		listed = append(listed, tool.Name)
		for _, c := range calls[tool.Name] {
			running.Go(func() {
				if text := a.want(c.fails, c.want, tool.Name, c.arguments); strings.Contains(text, "client is read-only") {
					t.Errorf("%s tried to write: %s", tool.Name, text)
				}
			})
		}
	}
	running.Wait()
	if want := slices.Sorted(maps.Keys(calls)); !slices.Equal(listed, want) {
		t.Errorf("the tools are %v, but the test calls %v", listed, want)
	}

	// The second line of defence, if a tool ever ran a command that writes.
	c := &console{env: func(string) string { return "" }, now: time.Now}
	newRootCommand(c)
	c.addr, c.tokens.token = o.addr, boss
	for _, line := range []string{
		"append order-1 --type T", "delete order-1 --yes", "apply - --yes", "scavenge --yes", "consume mail --exec true --until-caught-up",
		"user create eve --role admin", "erase --stream order-1 --yes", "group pause mail",
	} {
		var messages bytes.Buffer
		status := c.runReadOnly(t.Context(), strings.Fields(line), strings.NewReader("view: orders\nabsent: true"), io.Discard, &messages)
		if status != exitForbidden || !strings.Contains(messages.String(), "client is read-only") {
			t.Errorf("firn %s: exit %d: %s", line, status, &messages)
		}
	}
	if after := log(); after != before {
		t.Errorf("the log was\n%s\nand is\n%s", before, after)
	}
}

func TestMCPHasTheCallersPermissionsAndContext(t *testing.T) {
	t.Parallel()
	o := startOrders(t)
	o.settings = t.TempDir()
	o.feed("", "append", "payroll-1", "--type", "Paid", "--data", `{"salary":1}`)
	boss := tokenOf(t, o.run("", "user", "create", "boss", "--role", "admin"))
	token := tokenOf(t, o.run("", "user", "create", "assistant", "--allow", "read:order-", "--token", boss))
	o.feed("", "context", "create", "staging", "--addr", o.addr, "--token-file", file(t, token), "--confirm")
	o.feed("", "context", "create", "production", "--addr", o.addr, "--token-file", file(t, boss))
	o.feed("", "context", "use", "staging")
	a := startAssistant(t, map[string]string{"FIRN_CONFIG_DIR": o.settings})
	o.feed("", "context", "use", "production")

	a.want(false, "order-1", "read", `{"stream":"order-1"}`)
	a.want(true, `"kind":"forbidden"`, "read", `{"stream":"payroll-1"}`)
	a.want(false, `{"stream":"order-1"}`, "sql", `{"query":"SELECT group_concat(stream) AS stream FROM events"}`)
	a.want(false, "firn: "+restrictedNote, "outstanding", `{"stream":"order-1"}`)

	// What the guide says that check needs.
	const pay = `{"definition":"view: pay\ncategory: payroll\nfold: merge\ncolumns: {salary: integer}"}`
	a.want(true, "needs the define permission, or read on all streams", "check", pay)
	o.feed("", "user", "update", "assistant", "--allow", "read:order-", "--allow", "define", "--yes", "--token", boss)
	if text := a.want(true, "the effect is unknown, because this user may not read", "check", pay); strings.Contains(text, "payroll-1") {
		t.Errorf("the check shows a stream that the user may not read: %s", text)
	}
	o.feed("", "user", "update", "assistant", "--allow", "read", "--yes", "--token", boss)
	a.want(false, `payroll-1: {\"salary\":1}`, "check", pay)
	dir, _ := schemaFiles(t)
	a.want(true, "a node reads no files", "check", `{"definition":"{type: A, schema: {$ref: 'file://`+dir+`/note.json'}}"}`)

	o.feed("", "user", "suspend", "assistant", "--yes", "--token", boss)
	a.want(true, `"kind":"unauthenticated"`, "read", `{"stream":"order-1"}`)
	a.want(false, "# Coding assistants", "docs", `{"page":"guides/assistants"}`)

	o.want(exitUsage, `no context "nowhere"`, "mcp", "--context", "nowhere")
	o.want(exitUsage, "remove the flag", "mcp", "-o", "table")
}

func TestMCPOutlastsAnOversizedArgument(t *testing.T) {
	t.Parallel()
	a := startAssistant(t, map[string]string{"FIRN_ADDR": servertest.FreeAddress(t)})
	a.want(true, "the limit is 16 MiB", "check", `{"definition":"`+strings.Repeat("x", 20e6)+`"}`)
	a.want(false, "16 MiB", "docs", `{"page":"guides/assistants"}`)
}

func TestMCPContinuesLongAnswers(t *testing.T) {
	t.Parallel()
	o := startOrders(t)
	var lines strings.Builder
	for i := range 250 {
		note := "short"
		if i%100 < 2 {
			note = strings.Repeat("é", 40_000)
		}
		fmt.Fprintf(&lines, `{"stream":"order-%d \"ü\"","type":"Placed","data":{"total":%d,"note":%q}}`+"\n", i, i, note)
	}
	o.feed(lines.String(), "append", "--stdin")
	a := startAssistant(t, nil, "--addr", o.addr)
	for _, test := range []struct{ tool, arguments, command string }{
		{"read", `{"category":"order","from":"@2"}`, "read --category order --from @2"},
		{"read", `{"types":["Placed"],"backwards":true,"limit":30}`, "read --types Placed --backwards --no-mark"},
		{"read", `{"all":true,"at":"@9","limit":1}`, "read --all --at @9"},
		{"streams", `{"category":"order"}`, "streams --category order"},
	} {
		want := o.run("", strings.Fields(test.command)...).out
		if got := a.whole(test.tool, test.arguments, func() { o.feed("", "append", "other-1", "--type", "T") }); got != want {
			t.Errorf("%s %s has %d bytes, and differs from the command's %d", test.tool, test.arguments, len(got), len(want))
		}
	}

	// A command prints this warning after its rows.
	o.feed("", "append", "order-2", "--type", "Placed", "--data", `{"total":"many"}`)
	const query = `"query":"SELECT data FROM events, orders WHERE _key = stream ORDER BY position","allow_incomplete":true`
	first := a.want(false, "firn: warning: the view orders", "sql", "{"+query+"}")
	cursor := regexp.MustCompile(`"cursor": ".*?"`).FindString(first)
	a.want(false, "éé", "sql", "{"+query+","+cursor+"}")
	o.feed("", "delete", "order-1", "--yes")
	a.want(true, "has changed", "sql", "{"+query+","+cursor+"}")
}
