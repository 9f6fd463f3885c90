package sqlprompt

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode"

	"github.com/reeflective/readline"
	"github.com/reeflective/readline/inputrc"
	"golang.org/x/term"
)

// Editor reads statements from the process's terminal.
type Editor struct{ shell *readline.Shell }

// NewEditor returns an editor whose history is only in memory. timeout limits each completion.
func NewEditor(schema Schema, timeout time.Duration, prompt func() string) *Editor {
	shell := readline.NewShell(inputrc.WithApp("firn"))
	for name, value := range map[string]bool{
		"enable-bracketed-paste":       true, // a pasted tab must not complete
		"completion-ignore-case":       true,
		"menu-complete-display-prefix": true,  // list several matches, instead of choosing the first
		"cursor-position-probe":        false, // it waits for ever on a terminal that does not reply
		// Characters outside ASCII are text, and not keys with Alt.
		"convert-meta": false, "input-meta": true, "output-meta": true,
	} {
		shell.Config.Vars[name] = value
	}
	adjustKeys(shell)
	shell.Prompt.Primary(prompt)
	shell.AcceptMultiline = func(line []rune) bool {
		_, isComplete := Split(string(line))
		return isComplete
	}
	shell.Completer = func(line []rune, cursor int) readline.Completions {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		typed, offers := complete(ctx, schema, string(line[:cursor]), string(line[cursor:]))
		// The library replaces everything after the last space, as in "sum(to".
		word := lastWord(string(line[:cursor]))
		return readline.CompleteValues(offers...).Prefix(word[:len(word)-len(typed)])
	}
	return &Editor{shell}
}

func adjustKeys(shell *readline.Shell) {
	complete, abort := shell.Keymap.Commands()["complete"], shell.Keymap.Commands()["abort"]
	shell.Keymap.Register(map[string]func(){
		"complete": func() {
			if shell.Keys.Empty() {
				complete()
			} else { // a paste, on a terminal that does not mark it
				shell.Cursor().InsertAt('\t')
			}
		},
		"abort": func() {
			abort()
			if ended, _, _ := shell.History.LineAccepted(); !ended { // it has only closed a list
				abort()
			}
		},
	})
}

func lastWord(text string) string {
	return text[len(strings.TrimRightFunc(text, func(r rune) bool { return !unicode.IsSpace(r) })):]
}

// KeepHistory loads the history from a file that only the user can read, and adds each input to it.
func (e *Editor) KeepHistory(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	if err := f.Close(); err != nil {
		return err
	}
	history, err := readline.NewHistoryFromFile(path)
	if err != nil {
		return err
	}
	e.shell.History.Add("history", shortEntries{history})
	return nil
}

// shortEntries leaves out long inputs. The library stops loading its file at the first line above
// 64 KiB, and writes up to six bytes for each byte.
type shortEntries struct{ readline.History }

func (h shortEntries) Write(input string) (int, error) {
	const bytesMax = 10 << 10
	if len(input) > bytesMax {
		return h.Len(), nil
	}
	return h.History.Write(input)
}

// Read returns the next statements and commands, or none after Ctrl-C. It returns io.EOF after Ctrl-D or when
// ctx ends, and must not be called again then.
func (e *Editor) Read(ctx context.Context) ([]string, error) {
	terminal := int(os.Stdin.Fd())
	modes, err := term.GetState(terminal)
	if err != nil {
		return nil, err
	}
	var text string
	done := make(chan error, 1)
	go func() {
		var err error
		text, err = e.shell.Readline()
		done <- err
	}()
	select {
	case <-ctx.Done(): // the library cannot be stopped, so its changes to the terminal are undone here
		const endBracketedPaste = "\x1b[?2004l\r\n"
		_, _ = os.Stdout.WriteString(endBracketedPaste)
		_ = term.Restore(terminal, modes)
		return nil, io.EOF
	case err = <-done:
	}
	if errors.Is(err, readline.ErrInterrupt) {
		return nil, nil
	}
	inputs, _ := Split(text)
	return inputs, err
}
