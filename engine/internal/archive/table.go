package archive

import (
	"bytes"
	"cmp"
	"context"
	"io"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// table is the content of an object, as a pebbledb.Reader for one goroutine. It holds the pages of
// its last request, so it does not depend on the cache.
type table struct {
	object command.Object
	remote *remote
	cache  *cache // nil: every page comes from the bucket
	caller context.Context
	whole  bool // the reader wants all of it

	first int    // number of the first page in held
	held  []byte // consecutive pages
	err   error  // of the last request. Pebble takes some failures to read for damage
}

// aheadBytes is how much is fetched after a block, so that most runs need one request.
const aheadBytes = 48 << 10

func (t *table) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		if at >= tableBytes(&t.object) {
			return n, io.EOF
		}
		page, err := t.page(int(at/contentBytes), int((offset+int64(len(p))+aheadBytes)/contentBytes)+1)
		if err != nil {
			t.err = err
			return n, err
		}
		n += copy(p[n:], page[at%contentBytes:len(page)-sumBytes])
	}
	return n, nil
}

// page returns a page. If it must ask the bucket, it asks at least for the pages before end.
func (t *table) page(number, end int) (page []byte, err error) {
	if i := number - t.first; i >= 0 && i*PageBytes < len(t.held) {
		return pageIn(t.held, i), nil
	}
	o, first := &t.object, number
	if t.cache != nil {
		if page := t.cache.get(o, number); page != nil {
			return page, nil
		}
	}
	switch index := int(o.IndexAt / PageBytes); {
	case t.whole:
		first, end = 0, pagesOf(o)
	case number >= index:
		first, end = index, pagesOf(o)
	default:
		end = t.remote.extend(o, first, end)
	}
	pages, err := t.remote.fetch(t.caller, o, first, end)
	if err != nil {
		return nil, err
	}
	t.first, t.held = first, pages
	if t.shouldCache(end - first) {
		for n := first; n < end; n++ {
			t.cache.add(o, n, pageIn(pages, n-first))
		}
	}
	return pageIn(pages, number-first), nil
}

// shouldCache reports whether so many pages of one request are worth keeping. A scan would push out
// the pages that loads need, and writing its own would take a fifth of its time.
func (t *table) shouldCache(pages int) bool {
	if t.cache == nil {
		return false
	}
	return pages <= largePages || !t.whole && pages <= t.cache.pagesMax/4
}

type tableInfo struct {
	vfs.FileInfo
	bytes int64
}

func (i tableInfo) Size() int64 { return i.bytes }

func (t *table) Stat() (vfs.FileInfo, error) { return tableInfo{bytes: tableBytes(&t.object)}, nil }

func (*table) Close() error { return nil }

func (t *table) NewIter(o *pebbledb.IterOptions) (pebbledb.Iterator, error) {
	t.err = nil
	it, err := pebbledb.NewExternalIter(t, o)
	if err != nil {
		return nil, cmp.Or(t.err, err)
	}
	return it, nil
}

func (t *table) Get(key []byte) ([]byte, io.Closer, error) {
	it, err := t.NewIter(nil)
	if err != nil {
		return nil, nil, err
	}
	if it.SeekGE(key) && bytes.Equal(it.Key(), key) {
		var value []byte
		if value, err = it.ValueAndErr(); err == nil {
			return value, it, nil
		}
	}
	return nil, nil, cmp.Or(err, it.Close(), pebbledb.ErrNotFound)
}
