//go:build integration && unix

package main

import (
	"bufio"
	"bytes"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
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

func TestSQLPrompt(t *testing.T) {
	t.Parallel()
	o, _ := startCounting(t)
	o.want(exitUsage, "QUERY", "sql") // without a terminal
	config := t.TempDir()
	session := func(talk func(promptTerminal, *os.Process)) {
		cmd := command(t, "sql", "--addr", o.addr, "--timeout", "2m")
		cmd.Env = append(cmd.Env, "FIRN_CONFIG_DIR="+config, "FIRN_SQL_HISTORY=", "INPUTRC="+os.DevNull, "TERM=xterm")
		terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = terminal.Close() }()
		defer time.AfterFunc(3*time.Minute, func() { _ = cmd.Process.Kill() }).Stop()
		talk(promptTerminal{t, terminal, bufio.NewReader(terminal)}, cmd.Process)
		if err := cmd.Wait(); err != nil {
			t.Error(err)
		}
	}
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
