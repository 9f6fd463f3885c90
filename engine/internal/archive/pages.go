package archive

import (
	"bytes"
	"encoding/binary"
	"io"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// An object is a sequence of pages. All but the last have PageBytes:
//
//	content   the next bytes of the table
//	checksum  u64, big endian: xxhash64 of the content, seeded with the object's id plus the page's number
const (
	PageBytes    = 128 << 10
	sumBytes     = 8
	contentBytes = PageBytes - sumBytes
)

func pageSum(id uint64, page int, content []byte) uint64 {
	sum := xxhash.NewWithSeed(id + uint64(page))
	_, _ = sum.Write(content) // it never fails
	return sum.Sum64()
}

func pagesOf(o *command.Object) int { return int((o.Bytes + PageBytes - 1) / PageBytes) }

func tableBytes(o *command.Object) int64 { return o.Bytes - int64(pagesOf(o))*sumBytes }

// sizeOf returns the size of a page.
func sizeOf(o *command.Object, page int) int {
	return int(min(PageBytes, o.Bytes-int64(page)*PageBytes))
}

// isIntact reports whether some bytes are a page of an object.
func isIntact(o *command.Object, page int, b []byte) bool {
	end := len(b) - sumBytes
	return end > 0 && len(b) == sizeOf(o, page) && binary.BigEndian.Uint64(b[end:]) == pageSum(o.ID, page, b[:end])
}

// CheckPages reads all of an object. The error is an ErrDamaged if a page is corrupt or missing.
func CheckPages(o *command.Object, r io.Reader) error {
	var b bytes.Buffer
	for page := range pagesOf(o) {
		b.Reset()
		if _, err := b.ReadFrom(io.LimitReader(r, PageBytes)); err != nil {
			return err
		}
		if !isIntact(o, page, b.Bytes()) {
			return firn.Errorf(firn.ErrDamaged, "page %d of the archived object %s is corrupt; see firn verify --archive", page, o.Name)
		}
	}
	return nil
}

// pageWriter cuts a table into pages.
type pageWriter struct {
	to      io.Writer
	id      uint64
	content []byte
	pages   int
	bytes   int64
}

func (w *pageWriter) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), contentBytes-len(w.content))
		if w.content, rest = append(w.content, rest[:n]...), rest[n:]; len(w.content) < contentBytes {
			break
		}
		if err := w.endPage(); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (w *pageWriter) endPage() error {
	if len(w.content) == 0 {
		return nil
	}
	page := binary.BigEndian.AppendUint64(w.content, pageSum(w.id, w.pages, w.content))
	w.content, w.pages, w.bytes = page[:0], w.pages+1, w.bytes+int64(len(page))
	_, err := w.to.Write(page)
	return err
}
