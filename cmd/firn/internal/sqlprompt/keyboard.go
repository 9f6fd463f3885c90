package sqlprompt

import (
	"bytes"
	"context"
	"io"
	"strings"
	"time"
	"unicode/utf8"
)

const (
	pasteStart = "\x1b[200~"
	pasteEnd   = "\x1b[201~"

	// typedBytesMax is the most that a person types between two reads. A longer read is a paste.
	typedBytesMax = 64

	// sequenceGapMax is the longest pause within an escape sequence, as in GNU Readline.
	sequenceGapMax = 500 * time.Millisecond
)

// keyPress is either a key's control character or escape sequence, or text to insert.
type keyPress struct{ code, text string }

// keyboard divides the terminal's bytes into keys and text. An unfinished character or escape
// sequence waits for its next byte.
type keyboard struct {
	in      io.Reader
	gapMax  time.Duration // after a longer pause, a [ that follows Escape is text; 0: never
	pending []byte        // read, but not yet returned
	isPaste bool          // the last read was too long to have been typed
	afterCR bool          // the last key was a carriage return, which a line feed may follow
	// replaced is set when U+FFFD was returned for a NUL or for bytes that are not UTF-8.
	replaced bool
}

// next returns all the text that has arrived in one piece, so that a paste is drawn only once.
func (k *keyboard) next(ctx context.Context) (keyPress, error) {
	if err := k.need(ctx, 1); err != nil {
		return keyPress{}, err
	}
	first, afterCR := k.pending[0], k.afterCR
	k.afterCR = first == '\r'
	switch {
	case first == '\x1b':
		return k.escape(ctx)
	case first == '\n' && afterCR:
		k.take(1)
		return k.next(ctx)
	case k.isKey(0):
		return keyPress{code: k.take(1)}, nil
	}
	for !utf8.FullRune(k.pending) {
		if err := k.need(ctx, len(k.pending)+1); err != nil {
			return keyPress{}, err
		}
	}
	end := 0
	for end < len(k.pending) && !k.isKey(end) && utf8.FullRune(k.pending[end:]) {
		_, size := utf8.DecodeRune(k.pending[end:])
		end += size
	}
	return k.text(k.take(end)), nil
}

func (k *keyboard) isKey(i int) bool {
	if k.pending[i] == '\t' { // in a paste that the terminal does not mark, a tab is text
		return i == len(k.pending)-1 && !k.isPaste
	}
	return k.pending[i] < ' ' || k.pending[i] == '\x7f'
}

func (k *keyboard) text(text string) keyPress {
	valid := strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", "\uFFFD"), "\uFFFD")
	k.replaced = k.replaced || valid != text
	return keyPress{text: valid}
}

// escape reads the Escape key, a key with Alt, an escape sequence, or a marked paste.
func (k *keyboard) escape(ctx context.Context) (keyPress, error) {
	cameAlone, start := len(k.pending) == 1, time.Now()
	if err := k.need(ctx, 2); err != nil {
		return keyPress{}, err
	}
	hasPaused := cameAlone && k.gapMax > 0 && time.Since(start) > k.gapMax
	switch second := k.pending[1]; {
	case second == '[' && !hasPaused:
		return k.sequence(ctx)
	case cameAlone:
	case second == 'O':
		return k.sequence(ctx)
	case second == '\b', ' ' <= second && second <= '\x7f':
		return keyPress{code: k.take(2)}, nil
	}
	return keyPress{code: k.take(1)}, nil
}

// sequence reads ESC [ or ESC O, the parameters, and the final byte.
func (k *keyboard) sequence(ctx context.Context) (keyPress, error) {
	end := 2
	for ; ; end++ {
		if err := k.need(ctx, end+1); err != nil {
			return keyPress{}, err
		}
		b := k.pending[end]
		isLinuxFunctionKey := end == 2 && b == '['
		if isParameter := '0' <= b && b <= '?'; !isParameter && !isLinuxFunctionKey {
			break
		}
	}
	if final := k.pending[end]; ' ' <= final && final <= '~' {
		end++
	}
	code := k.take(end)
	if code == pasteStart {
		return k.paste(ctx)
	}
	return keyPress{code: code}, nil
}

func (k *keyboard) paste(ctx context.Context) (keyPress, error) {
	for searched := 0; ; {
		if i := bytes.Index(k.pending[searched:], []byte(pasteEnd)); i >= 0 {
			text := k.take(searched + i)
			k.take(len(pasteEnd))
			return k.text(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)), nil
		}
		searched = max(0, len(k.pending)-len(pasteEnd))
		if err := k.need(ctx, len(k.pending)+1); err != nil {
			return keyPress{}, err
		}
	}
}

func (k *keyboard) take(n int) string {
	taken := string(k.pending[:n])
	k.pending = k.pending[n:]
	return taken
}

// need reads until n bytes are pending. It returns io.EOF when ctx ends, without stopping the read.
func (k *keyboard) need(ctx context.Context, n int) error {
	for len(k.pending) < n {
		if ctx.Err() != nil {
			return io.EOF
		}
		buffer, done := make([]byte, 16<<10), make(chan error, 1)
		go func() {
			size, err := k.in.Read(buffer)
			buffer = buffer[:size]
			done <- err
		}()
		select {
		case <-ctx.Done():
			return io.EOF
		case err := <-done:
			if err != nil {
				return err
			}
		}
		k.pending, k.isPaste = append(k.pending, buffer...), len(buffer) > typedBytesMax
	}
	return nil
}
