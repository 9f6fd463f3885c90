//go:build integration && unix

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"golang.org/x/term"
)

// promptTerminal is firn sql in a process of its own, on a pseudo-terminal.
type promptTerminal struct {
	t      *testing.T
	keys   *os.File
	screen *bufio.Reader
}

func (p promptTerminal) expect(text string) {
	p.t.Helper()
	var shown []byte
	for !bytes.HasSuffix(shown, []byte(text)) {
		b, err := p.screen.ReadByte()
		if err != nil {
			p.t.Fatalf("%q did not appear in %q: %v", text, shown, err)
		}
		shown = append(shown, b)
	}
}

// enter types at the next prompt, at which the editor turns on bracketed paste.
func (p promptTerminal) enter(keys, want string) {
	p.t.Helper()
	p.expect("\x1b[?2004h")
	p.press(keys, want)
}

func (p promptTerminal) press(keys, want string) {
	p.t.Helper()
	if _, err := p.keys.WriteString(keys); err != nil {
		p.t.Fatal(err)
	}
	p.expect(want)
}

// promptSession runs firn sql until talk has made it quit. It must then have restored the terminal.
func promptSession(t *testing.T, addr string, env []string, talk func(promptTerminal, *os.Process)) {
	t.Helper()
	cmd := command(t, "sql", "--addr", addr, "--timeout", "2m")
	cmd.Env = append(append(cmd.Env, "TERM=xterm"), env...)
	terminal, device, err := pty.Open()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = terminal.Close() }()
	modes := func() term.State {
		state, err := term.GetState(int(terminal.Fd()))
		if err != nil {
			t.Fatal(err)
		}
		return *state
	}
	before := modes()
	cmd.Stdin, cmd.Stdout, cmd.Stderr = device, device, device
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := errors.Join(cmd.Start(), device.Close()); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill() }()
	defer time.AfterFunc(3*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
	talk(promptTerminal{t, terminal, bufio.NewReader(terminal)}, cmd.Process)
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
	if after := modes(); after != before {
		t.Errorf("the terminal's modes were %v, and are %v", before, after)
	}
}

func TestSQLPromptRunsWhatIsTyped(t *testing.T) {
	t.Parallel()
	o, _ := startCounting(t)
	inputrc := filepath.Join(t.TempDir(), "inputrc")
	if err := os.WriteFile(inputrc, []byte("set editing-mode vi\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	// Each statement returns its text in hexadecimal between << and >>, which the echo does not contain.
	const start, end = "select char(60, 60) || hex('", "') || char(62, 62);"
	long := strings.Repeat("日", 700)
	for name, test := range map[string]struct {
		inputrc string
		keys    []string
		want    []string
	}{
		"in one piece":  {keys: []string{start + "किरण" + end + "\r"}, want: []string{"किरण"}},
		"in mid-line":   {keys: []string{start + "%\x02", "山", "田", "\x05" + end + "\r"}, want: []string{"山田%"}},
		"key by key":    {keys: strings.Split(start+"สวัสดี"+end+"\r", ""), want: []string{"สวัสดี"}},
		"a long paste":  {keys: []string{start + "' || length('" + long + "') || '" + end + "\r"}, want: []string{"700"}},
		"Alt-T":         {keys: []string{"\x1bt", start + "a" + end + "\r"}, want: []string{"a"}},
		"vi in inputrc": {inputrc, []string{start + "a" + end, "\x1b", "\r", start + "b" + end + "\r"}, []string{"a", "b"}},
		// A terminal that edits lines itself would cut the second line at 4 KiB.
		"typed ahead": {
			keys: []string{
				"with recursive n(i) as (select 1 union all select i + 1 from n limit 300000) select max(i) from n;\r" +
					start + "' || length('" + strings.Repeat(long, 24) + "\t') || '" + end + "\r",
			},
			want: []string{"16801"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			promptSession(t, o.addr, []string{"FIRN_SQL_HISTORY=off", "INPUTRC=" + test.inputrc}, func(p promptTerminal, _ *os.Process) {
				p.enter("", "")
				go func() { // the screen must be read meanwhile
					for _, key := range test.keys {
						_, _ = p.keys.WriteString(key)
					}
				}()
				for _, want := range test.want {
					p.expect("<<")
					if got, _ := p.screen.ReadString('>'); got != fmt.Sprintf("%X>", want) {
						t.Fatalf("got %s, want %X for %q", got, want, want)
					}
				}
				p.enter("\x04", "\x1b[?2004l")
			})
		})
	}
}

func TestSQLPromptKeysCancelAStatement(t *testing.T) {
	t.Parallel()
	o, _ := startCounting(t)
	const endless = "with recursive n(i) as (select 1 union all select i from n) select max(i) from n;"
	for _, key := range []string{"\x03", "\x1c"} { // Ctrl-C and Ctrl-\
		promptSession(t, o.addr, []string{"FIRN_SQL_HISTORY=off"}, func(p promptTerminal, process *os.Process) {
			p.enter("select 6 * 7; "+endless+"\r", "42")
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			go func() { // repeated, because a key between the two statements cancels neither
				for ticks := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-ticks {
					_, _ = p.keys.WriteString(key)
				}
			}()
			p.enter("", "firn> ")
			stop()
			if err := process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func TestSQLPrompt(t *testing.T) {
	t.Parallel()
	o, _ := startCounting(t)
	o.want(exitUsage, "QUERY", "sql") // without a terminal
	env := []string{"FIRN_CONFIG_DIR=" + t.TempDir(), "FIRN_SQL_HISTORY="}
	session := func(talk func(promptTerminal, *os.Process)) { promptSession(t, o.addr, env, talk) }
	session(func(p promptTerminal, process *os.Process) {
		p.enter("SELECT 'n=' || max(revi\t", "revision")
		p.press(")\rFROM\tevents;\r", "n=9")
		p.enter("SELECT steam FROM events;\r", "did you mean stream?")
		p.enter("SELECT 'discarded\x03", "")
		p.enter("\\d events\r", "revision")
		if err := process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
		p.enter("SELECT 'n=' || count(*) FROM events WHERE stream = 'a-1';\r", "")
		p.enter("\\at @3\r", "")
		p.enter("\x1b[200~SELECT\t'n=' || count(*)\nFROM events WHERE stream = 'a-1';\x1b[201~\r", "n=2")
		p.enter("SELECT hex('é漢');\r", "C3A9E6BCA2")
		p.enter("\x04", "")
	})
	session(func(p promptTerminal, process *os.Process) {
		p.enter("\x10\r", "C3A9E6BCA2") // Ctrl-P
		p.enter("", "firn> ")
		if err := process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
	})
}
