package file

import (
	"archive/zip"
	"bufio"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"io"
	"path"
	"strings"
	"unicode"

	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
	"github.com/ulikunitz/xz/lzma"

	"github.com/firndb/firn/internal/shell"
)

// decompress returns the file's content from its beginning.
func (in *input) decompress() (io.ReadCloser, error) {
	stored := bufio.NewReaderSize(io.NewSectionReader(in, 0, in.size), bufferBytes)
	head, _ := stored.Peek(6) // an error comes again with the next read
	has := func(magic string) bool { return strings.HasPrefix(string(head), magic) }
	switch {
	case has("\x1f\x8b"):
		in.compression = "gzip"
		return gzip.NewReader(stored)
	case has("\x28\xb5\x2f\xfd"), has("\x50\x2a\x4d\x18"): // pzstd begins with a skippable frame
		in.compression = "zstd"
		d, err := zstd.NewReader(stored)
		if err != nil {
			return nil, err
		}
		return &stickyReader{ReadCloser: d.IOReadCloser()}, nil
	case has("BZh"):
		in.compression = "bzip2"
		return &stickyReader{ReadCloser: io.NopCloser(bzip2.NewReader(stored))}, nil
	case has("\xfd7zXZ\x00"):
		in.compression = "xz"
		r, err := xz.NewReader(stored)
		return &stickyReader{ReadCloser: io.NopCloser(r)}, err
	case has("PK\x03\x04"), has("PK\x05\x06"):
		in.compression = "zip"
		return in.unzip()
	}
	return io.NopCloser(stored), nil
}

// unpackers are the commands that unpack a file whatever memory that takes.
var unpackers = map[string]string{"zstd": "zstd -dc --long=31", "xz": "xz -dc"}

func needsMoreMemory(err error) bool {
	_, isDictionary := errors.AsType[*lzma.ErrDictSize](err)
	return isDictionary || errors.Is(err, zstd.ErrWindowSizeExceeded)
}

// unzip opens the only file of an archive.
func (in *input) unzip() (io.ReadCloser, error) {
	archive, err := zip.NewReader(in, in.size)
	if err != nil {
		return nil, err
	}
	var files []*zip.File
	for _, f := range archive.File {
		if f.Name == "xl/workbook.xml" || f.Name == "content.xml" {
			return nil, faultAt(0, 0, "this is a spreadsheet; save it as CSV in UTF-8, and import that")
		}
		if !f.FileInfo().IsDir() && !strings.HasPrefix(path.Base(f.Name), ".") { // macOS adds hidden files
			files = append(files, f)
		}
	}
	const encrypted = 1
	switch {
	case len(files) == 0:
		return nil, faultAt(0, 0, "this zip archive contains no files")
	case len(files) > 1:
		return nil, faultAt(0, 0, "this is a zip archive of %d files; import each, the oldest events first: unzip -p FILE %s | firn import -", len(files), shell.Quote(printable(files[0].Name)))
	case files[0].Flags&encrypted != 0:
		return nil, faultAt(0, 0, "this is a zip archive with a password; try: unzip -p FILE | firn import -")
	}
	return files[0].Open()
}

// printable replaces control characters by ?, which unzip takes for any character.
func printable(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '?'
		}
		return r
	}, name)
}

// stickyReader repeats its first error. A bufio.Reader forgets an error that Peek has returned,
// and a damaged file must not seem to end normally after that.
type stickyReader struct {
	io.ReadCloser
	err error
}

func (r *stickyReader) Read(b []byte) (n int, _ error) {
	if r.err == nil {
		n, r.err = r.ReadCloser.Read(b)
	}
	return n, r.err
}
