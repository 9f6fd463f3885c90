//go:build integration

package main

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/local"
)

// transcript is output that a test can wait for.
type transcript struct {
	mu      sync.Mutex
	text    string
	read    int
	written chan struct{}
}

func (s *transcript) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text += string(b)
	select {
	case s.written <- struct{}{}:
	default:
	}
	return len(b), nil
}

// until returns the unread output up to the end of some text.
func (s *transcript) until(t *testing.T, want string) string {
	t.Helper()
	for limit := time.After(2 * time.Minute); ; {
		s.mu.Lock()
		unread := s.text[s.read:]
		s.mu.Unlock()
		if before, _, ok := strings.Cut(unread, want); ok {
			s.read += len(before + want)
			return before + want
		}
		select {
		case <-s.written:
		case <-limit:
			t.Fatalf("want %q in:\n%s", want, unread)
		}
	}
}

// runningUp is firn up with one real node.
type runningUp struct {
	t        *testing.T
	out, err transcript
	keyboard *io.PipeWriter
	stop     context.CancelFunc
	status   func() int // waits for the end
}

func startUp(t *testing.T, terminal bool, env map[string]string, args ...string) *runningUp {
	ctx, stop := context.WithCancel(t.Context())
	in, keyboard := io.Pipe()
	u := &runningUp{t: t, keyboard: keyboard, stop: stop}
	u.out.written, u.err.written = make(chan struct{}, 1), make(chan struct{}, 1)
	c := &console{
		in: in, out: &u.out, err: &u.err, env: func(name string) string { return env[name] }, now: time.Now,
		launch: local.InProcess{}, terminalIn: terminal, terminalErr: terminal,
	}
	ended := make(chan int, 1)
	go func() { ended <- run(ctx, append([]string{"up", "--nodes=1", "--port=0", "--timeout=2m"}, args...), c) }()
	u.status = sync.OnceValue(func() int { return <-ended })
	t.Cleanup(func() {
		stop()
		u.status()
		_ = keyboard.Close()
	})
	return u
}

func (u *runningUp) ready() *overTCP {
	u.t.Helper()
	var node struct{ Address string }
	if err := json.Unmarshal([]byte(u.out.until(u.t, "\n")), &node); err != nil {
		u.t.Fatal(err)
	}
	return &overTCP{t: u.t, addr: node.Address}
}

func (u *runningUp) says(texts ...string) {
	u.t.Helper()
	for _, text := range texts {
		u.err.until(u.t, text)
	}
}

func (u *runningUp) types(line string) { _, _ = io.WriteString(u.keyboard, line+"\n") }

func (u *runningUp) ends(status int) {
	u.t.Helper()
	if got := u.status(); got != status {
		u.t.Fatalf("exit %d, want %d:\n%s", got, status, u.err.text)
	}
}

// saveFile renames, so that a slow machine shows the watcher no half of it.
func saveFile(t *testing.T, dir, name, text string) {
	t.Helper()
	temporary := filepath.Join(dir, ".saving")
	if err := os.WriteFile(temporary, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(temporary, filepath.Join(dir, name)); err != nil {
		t.Fatal(err)
	}
}

func viewWithSum(sum string) string {
	return "{view: pay, category: pay, on: {Paid: .sum = " + sum + "}, columns: {sum: integer}}"
}

func TestUpApplyRefusals(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), t.TempDir()
	c.fails(exitUsage, "--watch requires --apply", "up", "--watch")
	c.fails(exitUsage, "--types requires --apply", "up", "--types", "firn.ts")
	c.fails(exitUsage, ".py", "up", "--temp", "--apply", dir, "--types", "firn.txt")
	c.fails(exitUsage, "--apply: ", "up", "--temp", "--apply", filepath.Join(dir, "missing"))
	c.fails(exitUsage, "is inside --apply", "up", "--apply", dir, "--watch", "--dir", filepath.Join(dir, "a", "data"))
	saveFile(t, dir, "pay.yaml", "view: pay")
	u := startUp(t, false, nil, "--apply", dir, "--dir", filepath.Join(dir, ".data"))
	if u.ends(exitUsage); u.out.text != "" {
		t.Errorf("it was announced: %s", u.out.text)
	}
	u.says("pay.yaml:1: category is missing")
}

func TestUpApplyUsesOnlyItsOwnCluster(t *testing.T) {
	t.Parallel()
	other, dir, data := startNodes(t, 1), t.TempDir(), t.TempDir()
	other.settings = t.TempDir()
	other.want(exitDone, "", "context", "create", "other", "--addr", other.addr)
	env := map[string]string{
		"FIRN_CONFIG_DIR": other.settings, "FIRN_CONTEXT": "other", "FIRN_ADDR": other.addr, "FIRN_CONFIRM": "1",
		"FIRN_TOKEN_FILE": filepath.Join(dir, "missing"), "FIRN_TLS_CA": filepath.Join(dir, "missing"), clusterIDVariable: "wrong",
	}
	saveFile(t, dir, "pay.yaml", viewWithSum("11"))
	u := startUp(t, false, env, "--apply", dir, "--dir", data)
	own := u.ready()
	own.want(exitDone, "", "append", "pay-1", "--type", "Paid")
	own.want(exitDone, "11", "sql", "SELECT sum FROM pay")
	other.want(exitNotFound, "", "view", "show", "pay")
	var admin struct{ Token string }
	if r := own.run("", "user", "create", "root", "--role", "admin"); json.Unmarshal([]byte(r.out), &admin) != nil {
		t.Fatal(r.story())
	}
	u.stop()
	u.ends(exitDone)

	saveFile(t, dir, "pay.yaml", viewWithSum("22"))
	u = startUp(t, false, map[string]string{"FIRN_TOKEN": admin.Token}, "--apply", dir, "--dir", data)
	u.ends(exitForbidden)
	u.says("give firn up a --token-file")
	u = startUp(t, false, nil, "--apply", dir, "--dir", data, "--token-file", file(t, admin.Token))
	u.ends(exitOther)
	u.says("changes, in sum", "add --accept rows:view/pay to firn up")
	u = startUp(t, false, nil, "--apply", dir, "--dir", data, "--token-file", file(t, admin.Token), "--accept", "rows:view/pay")
	u.ready().want(exitDone, "22", "sql", "SELECT sum FROM pay", "--token", admin.Token)
}

func TestUpTempStopsAtALikelyMistake(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	saveFile(t, dir, "pay.yaml", `{fold: f, category: pay, on: {Placed: '.status = "placed"', Paid: '.late = (.status == "plcaed")'}}`)
	u := startUp(t, false, nil, "--apply", dir, "--temp")
	u.ends(exitOther)
	u.says("--accept note:fold/f:")
}

func TestUpWatchOutlastsBrokenFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	saveFile(t, dir, "pay.yaml", "view: pay")
	u := startUp(t, false, nil, "--apply", dir, "--watch", "--temp")
	own := u.ready()
	u.says("category is missing", "waiting for a change")
	saveFile(t, dir, "pay.yaml", viewWithSum("11"))
	u.says("create view pay", "applied 1 change")
	own.want(exitDone, "", "append", "pay-1", "--type", "Paid")
	saveFile(t, dir, "pay.yaml", viewWithSum("22"))
	u.says("! view pay", "applied 1 change")
	saveFile(t, dir, "pay.yaml", "{group: mail, category: pay}")
	u.says("the view pay is no longer in a file, which deletes nothing", "applied 1 change")
	own.want(exitDone, "", "view", "show", "pay")
	saveFile(t, dir, "test.yaml", "{test: t, expect: [{rows: pay, equals: []}]}")
	if said := u.err.until(t, "no changes"); strings.Contains(said, "left alone") {
		t.Errorf("it repeats the plan: %s", said)
	}
	u.stop()
	if u.ends(exitDone); strings.Count(u.out.text, "\n") != 1 {
		t.Errorf("standard output has more than the node: %s", u.out.text)
	}
}

func TestUpWatchWritesTypes(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	module := filepath.Join(dir, "firn.ts")
	saveFile(t, dir, "pay.yaml", viewWithSum("11"))
	saveFile(t, dir, "queries.sql", "-- name: sums\nSELECT summ FROM pay;\n")
	startUp(t, false, nil, "--apply", dir, "--temp", "--types", module).ends(exitUsage)
	u := startUp(t, false, nil, "--apply", dir, "--watch", "--temp", "--types", module)
	u.says("firn.ts was not updated", "summ", "applied 1 change", "watching")
	saveFile(t, dir, "queries.sql", "-- name: sums\nSELECT sum FROM pay;\n")
	u.says("wrote ", "no changes")
	if text, err := os.ReadFile(module); err != nil || !strings.Contains(string(text), "SELECT sum FROM pay") {
		t.Errorf("%v:\n%s", err, text)
	}
}

func TestUpWatchAsksBeforeHarm(t *testing.T) {
	t.Parallel()
	dir, data := t.TempDir(), t.TempDir()
	saveFile(t, dir, "pay.yaml", viewWithSum("11"))
	u := startUp(t, true, nil, "--apply", dir, "--watch", "--dir", data)
	own := u.ready()
	own.want(exitDone, "", "append", "pay-1", "--type", "Paid")

	saveFile(t, dir, "pay.yaml", viewWithSum("22"))
	u.says("11 → 22", "[y/N]")
	own.want(exitDone, "11", "sql", "SELECT sum FROM pay")
	saveFile(t, dir, "pay.yaml", "view: pay")
	u.says("making a new plan", "waiting for a change")
	u.types("y") // too late for that question, and too early for the next
	saveFile(t, dir, "pay.yaml", viewWithSum("33"))
	u.says("11 → 33", "[y/N]")
	u.types("n")
	u.says("--accept rows:view/pay to firn apply", "--addr "+own.addr)

	saveFile(t, dir, "pay.yaml", viewWithSum("44"))
	u.says("11 → 44", "[y/N]")
	u.types("y")
	u.says("applied 1 change")
	saveFile(t, dir, "pay.yaml", viewWithSum("55"))
	u.says("44 → 55", "[y/N]")
	u.stop()
	u.ends(exitDone)

	u = startUp(t, true, nil, "--apply", dir, "--watch", "--dir", data, "--stop-on-stdin-close")
	u.says("44 → 55", "--addr "+u.ready().addr)
}
