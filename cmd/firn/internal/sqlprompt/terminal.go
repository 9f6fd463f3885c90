package sqlprompt

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"github.com/mattn/go-colorable"
	"golang.org/x/term"
)

// CancelSignals are what Ctrl-C and Ctrl-\ send while a statement runs.
var CancelSignals = []os.Signal{os.Interrupt, syscall.SIGQUIT}

// Terminal reads statements from the process's terminal.
type Terminal struct {
	editor    *editor
	fd        int
	original  *term.State
	cancelled chan os.Signal
}

// Open takes over the terminal until Close. The history is only in memory. timeout limits each
// completion.
func Open(schema Schema, timeout time.Duration, prompt func() string) (*Terminal, error) {
	t := &Terminal{fd: int(os.Stdin.Fd()), cancelled: make(chan os.Signal, 1)}
	var err error
	if t.original, err = term.GetState(t.fd); err != nil {
		return nil, err
	}
	signal.Notify(t.cancelled, CancelSignals...)
	t.editor = &editor{
		keyboard: keyboard{in: stdin{}, gapMax: sequenceGapMax}, out: os.Stdout, schema: schema, timeout: timeout, prompt: prompt,
		columns: func() int {
			columns, _, _ := term.GetSize(int(os.Stdout.Fd()))
			return columns
		},
	}
	return t, nil
}

// Close restores the terminal's modes, unless the terminal is gone.
func (t *Terminal) Close() { _ = term.Restore(t.fd, t.original) }

// KeepHistory loads the history from a file that only the user can read, and adds each input to it.
func (t *Terminal) KeepHistory(path string) error { return t.editor.history.load(path) }

// Read returns the next statements and commands, or none if the input was discarded. It returns
// io.EOF after Ctrl-D or when ctx ends, and must not be called again then.
func (t *Terminal) Read(ctx context.Context) ([]string, error) {
	select {
	case <-t.cancelled: // the terminal has dropped its part of what was typed ahead
		t.editor.keyboard.pending = nil
	default:
	}
	// Each time, because a shell resets the modes when it suspends the process.
	if err := passInputThrough(t.fd); err != nil {
		return nil, err
	}
	modes, err := term.MakeRaw(t.fd)
	if err != nil {
		return nil, err
	}
	defer colorable.EnableColorsStdout(nil)() // Windows must be told to obey escape sequences
	const markPastes, stopMarkingPastes = "\x1b[?2004h", "\x1b[?2004l"
	_, _ = os.Stdout.WriteString(markPastes)
	inputs, err := t.editor.read(ctx)
	_, _ = os.Stdout.WriteString(stopMarkingPastes)
	return inputs, errors.Join(err, term.Restore(t.fd, modes))
}

// stdin ignores Ctrl-Z on Windows, which Go reports as the end of the input.
type stdin struct{}

func (stdin) Read(p []byte) (int, error) {
	n, err := os.Stdin.Read(p)
	if runtime.GOOS == "windows" && errors.Is(err, io.EOF) {
		return n, nil
	}
	return n, err
}
