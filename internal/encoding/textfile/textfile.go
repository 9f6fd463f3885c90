// Package textfile reads the text files that users bring.
package textfile

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader reads what a user wrote, a file or standard input, as UTF-8. Windows
// tools write UTF-16 with a byte-order mark, which is how it is recognised; before
// UTF-8 the mark is passed over.
func NewReader(r io.Reader) io.Reader {
	in := bufio.NewReaderSize(r, 64<<10)
	switch mark, _ := in.Peek(3); {
	case len(mark) < 2:
	case string(mark) == "\uFEFF":
		in.Discard(len(mark))
	case string(mark[:2]) == "\xff\xfe" || string(mark[:2]) == "\xfe\xff":
		return transform.NewReader(in, unicode.BOMOverride(transform.Nop))
	}
	return in
}

// Read reads a whole file as [NewReader] does.
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(NewReader(f))
}

// ReadAtMost is like [Read], but refuses a longer text before it has read all of it.
func ReadAtMost(path string, bytesMax int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(NewReader(f), int64(bytesMax)+1))
	if len(text) > bytesMax {
		return nil, &fs.PathError{Op: "read", Path: path, Err: fmt.Errorf("the file exceeds the limit of %d bytes", bytesMax)}
	}
	return text, err
}

// Lines calls do for every line that is not blank. A line over bytesMax is
// read to its end but not kept. Files that were put together with cat have a
// byte-order mark where each begins.
func Lines(r io.Reader, bytesMax int, do func(number int, text []byte, tooLong bool) error) error {
	in := bufio.NewReaderSize(NewReader(r), 64<<10)
	var line []byte
	tooLong := false
	for number := 1; ; {
		part, err := in.ReadSlice('\n')
		if tooLong = tooLong || len(line)+len(part) > bytesMax; !tooLong {
			line = append(line, part...)
		}
		if err == bufio.ErrBufferFull {
			continue
		}
		if err != nil && err != io.EOF {
			return err
		}
		if text := bytes.TrimSpace(bytes.TrimPrefix(line, []byte("\uFEFF"))); len(text) > 0 || tooLong {
			if err := do(number, text, tooLong); err != nil {
				return err
			}
		}
		if err == io.EOF {
			return nil
		}
		line, tooLong = line[:0], false
		number++
	}
}

// ShownPath returns what a sentence calls the file at a path.
func ShownPath(path string) string {
	if path == "-" {
		return "standard input"
	}
	return path
}
