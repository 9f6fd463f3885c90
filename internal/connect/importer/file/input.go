package file

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"sync/atomic"

	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/textfile"
)

const bufferBytes = 64 << 10

// input is the bytes of a file, which can be read again and again, or a pipe of JSON lines.
type input struct {
	ctx      context.Context
	pipe     io.Reader
	file     *os.File
	size     int64
	sha256   string
	closers  []func() error
	position atomic.Int64 // in the file; a decompressor can read ahead on its own goroutine

	compression string // "": none
}

func openInput(ctx context.Context, o *Options) (*input, error) {
	in := &input{ctx: ctx, size: -1}
	err := in.open(o)
	if err == nil && !o.Named {
		sum := sha256.New()
		_, err = io.Copy(sum, io.NewSectionReader(in, 0, in.size))
		in.sha256 = hex.EncodeToString(sum.Sum(nil))
	}
	if err != nil {
		in.close()
		return nil, err
	}
	return in, nil
}

func (in *input) open(o *Options) error {
	if o.Path == "-" {
		return in.openPipe(o.Stdin, o.Named && !o.Reverse)
	}
	f, err := os.Open(o.Path)
	if err != nil {
		return err
	}
	in.closers = append(in.closers, f.Close)
	switch info, err := f.Stat(); {
	case err != nil:
		return err
	case info.IsDir():
		return errors.New(o.Path + " is a directory, not a file")
	case info.Mode().IsRegular():
		in.file, in.size = f, info.Size()
		return nil
	}
	return in.openPipe(f, o.Named && !o.Reverse)
}

// openPipe copies a pipe to a temporary file. Only lines of CloudEvents for a named import are
// read as they come: such a pipe may never end.
func (in *input) openPipe(pipe io.Reader, mayStream bool) (err error) {
	buffered := bufio.NewReaderSize(pipe, headBytes)
	first, err := buffered.ReadSlice('\n')
	if err != nil && err != io.EOF && err != bufio.ErrBufferFull {
		return err
	}
	pipe = io.MultiReader(bytes.NewReader(bytes.Clone(first)), buffered)
	if mayStream && bytes.HasPrefix(first, []byte("{")) && bytes.Contains(first, []byte(`"specversion"`)) && jsonline.Valid(first) {
		in.pipe = pipe
		return nil
	}
	if in.file, err = in.createTemp(); err != nil {
		return err
	}
	in.size, err = io.Copy(in.file, pipe)
	return err
}

// createTemp returns a file that is gone when the input is closed.
func (in *input) createTemp() (*os.File, error) {
	f, err := diskfs.NewScratch("")
	if err != nil {
		return nil, err
	}
	in.closers = append(in.closers, f.Close)
	return f.File, nil
}

func (in *input) close() {
	for _, close := range in.closers {
		close() // nothing was written that could be lost
	}
}

// ReadAt reads the file as it is stored.
func (in *input) ReadAt(b []byte, offset int64) (int, error) {
	if err := in.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := in.file.ReadAt(b, offset)
	in.position.Store(offset + int64(n))
	return n, err
}

func (in *input) progress() (done, total int64) { return in.position.Load(), in.size }

// readBytes calls read with the decompressed content. read may return errEnough.
func (in *input) readBytes(read func(io.Reader) error) (err error) {
	content := io.NopCloser(in.pipe)
	if in.pipe == nil {
		if content, err = in.decompress(); err != nil {
			return err
		}
	}
	defer content.Close()
	if err := read(content); err != errEnough {
		return err
	}
	return nil
}

// readText is like readBytes, for the content as UTF-8 whose lines end in LF or CRLF.
func (in *input) readText(read func(io.Reader) error) error {
	return in.readBytes(func(content io.Reader) error {
		if in.pipe != nil {
			return read(content)
		}
		return read(withLineFeeds(textfile.NewReader(content)))
	})
}
