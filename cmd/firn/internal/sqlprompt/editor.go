package sqlprompt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/nyaosorg/go-readline-ny"

	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// editColumnsMin is the room that the library needs after the prompt.
const editColumnsMin = 16

// editor collects lines until they are complete statements or commands.
type editor struct {
	keyboard  keyboard
	out       io.Writer
	columns   func() int // 0 if the terminal does not know its size
	prompt    func() string
	schema    Schema
	timeout   time.Duration // of a completion
	history   history
	clipboard readline.Clipboard
}

// read returns the next statements and commands, or none if the input was discarded.
func (e *editor) read(ctx context.Context) ([]string, error) {
	if e.keyboard.replaced { // the replacement must not be yanked into another statement
		e.keyboard.replaced, e.clipboard = false, nil
	}
	var (
		text       strings.Builder // the finished lines
		incomplete int             // the length of text when Split last found it incomplete
		next       draft
	)
	for {
		l := &line{editor: e, ctx: ctx, earlier: text.String(), draft: next}
		err := l.edit()
		next = l.draft
		switch {
		case errors.Is(err, readline.CtrlC):
			e.echo(l.earlier, next.String()+"^C")
			return nil, nil
		case err != nil:
			e.echo(l.earlier, next.String())
			return nil, err
		}
		switch l.end {
		case failed:
			continue
		case reopened:
			next.before, incomplete = l.earlier+next.before, 0
			text.Reset()
			e.print("\r\x1b[K")
			continue
		case pasted:
			cut := strings.LastIndexByte(next.before, '\n')
			e.echo(l.earlier, next.before[:cut])
			text.WriteString(next.before[:cut+1])
			next.before = next.before[cut+1:]
			continue
		case entered:
			e.echo(l.earlier, next.String())
			text.WriteString(next.String())
			next = draft{}
		}
		// Only a semicolon, the end of a comment or \q can complete a statement. Splitting after
		// every line would make a long paste take quadratic time.
		if incomplete == 0 || strings.ContainsAny(text.String()[incomplete:], `;/\`) {
			if inputs, isComplete := Split(text.String()); isComplete {
				return e.accept(text.String(), inputs), nil
			}
			incomplete = text.Len()
		}
		text.WriteByte('\n')
	}
}

func (e *editor) accept(text string, inputs []string) []string {
	if e.keyboard.replaced && strings.Contains(text, "\uFFFD") {
		e.warn("the input was not run, because it has a NUL or bytes that are not UTF-8, shown as \uFFFD; " +
			"set the terminal's encoding to UTF-8")
		return nil
	}
	if err := e.history.add(text); err != nil {
		e.warn(fmt.Sprintf("the history will not be saved: %v", err))
		e.history.path = ""
	}
	return inputs
}

func (e *editor) width() int { return max(cmp.Or(e.columns(), 80), len("> ")+editColumnsMin) }

// promptAfter returns the prompt for the line that follows the earlier lines of an input.
func (e *editor) promptAfter(earlier string) string {
	prompt := e.prompt()
	switch width := textwidth.Of(prompt); {
	case width+editColumnsMin > e.width():
		return "> "
	case earlier != "":
		return fmt.Sprintf("%*s", width, "-> ")
	}
	return prompt
}

// echo replaces the edited line, which scrolls sideways, with its whole text.
func (e *editor) echo(earlier, text string) {
	for line := range strings.SplitSeq(text, "\n") {
		e.print("\r\x1b[K" + e.promptAfter(earlier) + printable(line) + "\r\n")
		earlier = "\n"
	}
}

func (e *editor) warn(message string) { e.print("\r\x1b[Kfirn: " + message + "\r\n") }

// print ignores errors, because the next read reports a terminal that is gone.
func (e *editor) print(text string) { _, _ = io.WriteString(e.out, text) }
