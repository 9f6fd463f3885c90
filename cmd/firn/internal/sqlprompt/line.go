package sqlprompt

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/nyaosorg/go-readline-ny"
	"github.com/nyaosorg/go-readline-ny/keys"

	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// synonyms maps the codes that terminals send to the codes that the library knows.
var synonyms = map[string]string{
	"\n": keys.Enter, "\x1b\x7f": keys.AltBackspace,
	"\x1bOA": keys.Up, "\x1bOB": keys.Down, "\x1bOC": keys.Right, "\x1bOD": keys.Left,
	"\x1bOH": keys.Home, "\x1b[1~": keys.Home, "\x1b[7~": keys.Home,
	"\x1bOF": keys.End, "\x1b[4~": keys.End, "\x1b[8~": keys.End,
	"\x1b[1;3C": keys.CtrlRight, "\x1b[1;3D": keys.CtrlLeft,
}

// searchKeys are those that the library's search knows.
var searchKeys = []string{keys.Enter, keys.Backspace, keys.CtrlH, keys.CtrlR, keys.CtrlS, keys.CtrlC, keys.CtrlG}

// Text reaches the library under these codes, which no terminal sends.
const (
	draftKey  = "draft"  // the text with which the line starts
	insertKey = "insert" // typed or pasted text
)

// draft is the text of a line, before and after the cursor.
type draft struct{ before, after string }

func (d draft) String() string { return d.before + d.after }

// lineEnd is why the editing of a line has ended.
type lineEnd int

const (
	entered  lineEnd = iota
	pasted           // a marked paste has put line breaks before the cursor
	reopened         // the user wants to edit the earlier lines
	failed           // the library has panicked
)

// line is one call of the library, which edits a single line. It is also the library's terminal,
// because the library's own neither knows marked pastes nor refuses invalid UTF-8.
type line struct {
	*editor
	ctx     context.Context
	earlier string // the input's finished lines
	draft   draft  // as of the last key
	end     lineEnd

	library    readline.Editor
	resize     func(columns, rows int)
	drawnWidth int
	hasDraft   bool
	hasReadKey bool
	inCommand  bool // a command of the library reads keys itself
	inSearch   bool
	nextKey    string // has ended a search, and is still to be obeyed
	text       string // read, but not yet inserted
}

// edit contains the library's panics, such as that of an undo after Ctrl-T. The line then keeps the
// text that it had before the key.
func (l *line) edit() (err error) {
	defer func() {
		if cause := recover(); cause != nil && l.hasReadKey {
			l.warn(fmt.Sprintf("the line editor has ignored a key after an internal error: %v", cause))
			l.end = failed
		} else if cause != nil { // another attempt would fail in the same way
			err = fmt.Errorf("the line editor cannot start: %v", cause)
		}
	}()
	l.library = readline.Editor{
		Tty: l, Writer: l.out, History: &l.history, Clipboard: l.clipboard, AfterCommand: l.afterCommand,
		PromptWriter:   func(w io.Writer) (int, error) { return io.WriteString(w, l.promptAfter(l.earlier)) },
		LineFeedWriter: func(readline.Result, io.Writer) (int, error) { return 0, nil },
	}
	l.library.Init()
	l.clipboard = l.library.Clipboard
	l.bindKeys()
	_, err = l.library.ReadLine(l.ctx)
	return err
}

func (l *line) bindKeys() {
	bind := func(code keys.Code, command readline.AnonymousCommand) { l.library.BindKey(code, command) }
	bind(draftKey, l.insertDraft)
	bind(insertKey, l.insert)
	bind(keys.CtrlI, l.complete)
	bind(keys.CtrlC, func(context.Context, *readline.Buffer) readline.Result { return readline.INTR })
	for _, code := range []keys.Code{keys.CtrlR, keys.CtrlQ, keys.CtrlV} {
		command := l.library.LookupCommand(string(code))
		bind(code, func(ctx context.Context, b *readline.Buffer) readline.Result {
			l.inCommand, l.inSearch = true, code == keys.CtrlR
			defer func() { l.inCommand, l.inSearch = false, false }()
			result := command.Call(ctx, b)
			if len(b.Buffer) == 0 { // the search has found nothing, and has replaced the line with that
				l.insertDraft(ctx, b)
			}
			return result
		})
	}
	if l.earlier == "" {
		return
	}
	bind(keys.CtrlD, readline.CmdDeleteChar.Call)
	for _, code := range []keys.Code{keys.Up, keys.CtrlP} {
		bind(code, func(context.Context, *readline.Buffer) readline.Result {
			l.end = reopened
			return readline.ENTER
		})
	}
}

func (l *line) insertDraft(_ context.Context, b *readline.Buffer) readline.Result {
	if l.draft.String() != "" {
		b.InsertString(0, l.draft.String())
		b.Cursor = utf8.RuneCountInString(l.draft.before)
	}
	return readline.CONTINUE
}

func (l *line) insert(_ context.Context, b *readline.Buffer) readline.Result {
	text := l.text
	l.text = ""
	b.Cursor += b.InsertString(b.Cursor, text)
	if strings.Contains(text, "\n") {
		l.end = pasted
		return readline.ENTER
	}
	return readline.CONTINUE
}

// complete inserts as much as all offers share. If that is nothing new, it lists them.
// In a string, a tab is text.
func (l *line) complete(ctx context.Context, b *readline.Buffer) readline.Result {
	if endsInString(l.earlier + l.draft.before) {
		l.text = "\t"
		return l.insert(ctx, b)
	}
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	typed, offers := complete(ctx, l.schema, l.earlier+l.draft.before, l.draft.after)
	if shared := sharedPrefix(offers); len(offers) == 1 || len(shared) > len(typed) {
		b.ReplaceAndRepaint(b.Cursor-utf8.RuneCountInString(typed), shared)
	} else if len(offers) > 1 {
		for _, row := range textwidth.Fill(offers, l.width()) {
			_, _ = b.Out.WriteString("\r\n" + printable(row))
		}
		_, _ = b.Out.WriteString("\r\n")
		b.RepaintAll()
	}
	return readline.CONTINUE
}

// afterCommand draws the line again with legible cells, whose widths may move the cursor out of view.
func (l *line) afterCommand(b *readline.Buffer) {
	for i, cell := range b.Buffer {
		b.Buffer[i].Moji = legible(cell.Moji)
	}
	isCursorVisible := b.ViewStart <= b.Cursor && b.GetWidthBetween(b.ViewStart, b.Cursor) <= b.ViewWidth()
	if !isCursorVisible || b.GetWidthBetween(0, len(b.Buffer)) <= b.ViewWidth() {
		b.ResetViewStart()
	}
	b.DrawFromHead()
	l.draft = draft{b.SubString(0, b.Cursor), b.SubString(b.Cursor, len(b.Buffer))}
}

// GetKey skips keys that have no command, because the library would insert their codes.
func (l *line) GetKey() (string, error) {
	if !l.hasDraft {
		l.hasDraft = true
		return draftKey, nil
	}
	if key := l.nextKey; key != "" {
		l.nextKey = ""
		return key, nil
	}
	for l.text == "" {
		press, err := l.keyboard.next(l.ctx)
		if err != nil && l.inCommand { // the search would print the error, and the next read repeats it
			return keys.CtrlG, nil
		}
		if err != nil {
			return "", err
		}
		l.hasReadKey, l.text = true, press.text
		if width := l.width(); width != l.drawnWidth && !l.inCommand {
			l.drawnWidth = width
			l.resize(width, 0)
		}
		if code, ok := synonyms[press.code]; ok {
			press.code = code
		}
		if l.inSearch && press.code != "" && !slices.Contains(searchKeys, press.code) {
			if l.isBound(press.code) {
				l.nextKey = press.code
			}
			return keys.Enter, nil // takes the match, as any other key does in Emacs
		}
		if l.wants(press.code) {
			return press.code, nil
		}
	}
	if !l.inCommand {
		return insertKey, nil
	}
	_, size := utf8.DecodeRuneInString(l.text) // the search takes one code point of each key
	key := l.text[:size]
	l.text = l.text[size:]
	return key, nil
}

func (l *line) wants(code string) bool {
	if l.inCommand { // Ctrl-V inserts any control character, but SQL cannot contain a NUL
		return len(code) == 1 && code != "\x00"
	}
	return l.isBound(code)
}

func (l *line) isBound(code string) bool {
	_, isUnbound := l.library.LookupCommand(code).(readline.SelfInserter)
	return !isUnbound
}

func (l *line) Open(resize func(columns, rows int)) error {
	l.resize, l.drawnWidth = resize, l.width()
	return nil
}

func (l *line) Size() (columns, rows int, err error) { return l.drawnWidth, 0, nil }
func (l *line) IsOpen() bool                         { return false }
func (l *line) Close() error                         { return nil }
