package archive

import (
	"container/list"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/diskfs"
)

// cache keeps the pages that were used last, each in a file. It outlasts a restart. No file is
// synced, and a failure of the disk is a miss: each page is checked when it is read.
type cache struct {
	fs       vfs.FS
	dir      string
	pagesMax int                  // 0: nothing is kept
	wanted   func(id uint64) bool // whether an object is in use

	writing sync.RWMutex // shared while a page is added; so removeUnwanted leaves no file of another object

	mu     sync.Mutex
	pages  map[pageID]*list.Element
	adding map[pageID]bool // whose files are being written
	recent *list.List      // of *cachedPage, the last used one first
	bytes  int64
	hot    []*cachedPage // those that are in memory too, the oldest first
}

type pageID struct {
	object uint64
	number int
}

type cachedPage struct {
	id    pageID
	bytes int
	held  []byte // nil: only on disk
}

const (
	pageName = "%016x-%d"
	hotMax   = 64 // each iterator reads the end of its table again
)

func openCache(fs vfs.FS, dir string, bytesMax int64, wanted func(id uint64) bool) *cache {
	c := &cache{fs: fs, dir: dir, wanted: wanted, pages: map[pageID]*list.Element{}, adding: map[pageID]bool{}, recent: list.New()}
	if bytesMax == 0 {
		return c
	}
	c.pagesMax = int(max(1, bytesMax/PageBytes))
	names, _ := fs.List(dir) // there may be none yet
	slices.Sort(names)
	for _, name := range names {
		page := &cachedPage{bytes: PageBytes}
		if _, err := fmt.Sscanf(name, pageName, &page.id.object, &page.id.number); err == nil {
			c.note(page)
		}
	}
	return c
}

func (c *cache) path(id pageID) string {
	return c.fs.PathJoin(c.dir, fmt.Sprintf(pageName, id.object, id.number))
}

// get returns a page, or nil.
func (c *cache) get(o *command.Object, number int) []byte {
	id := pageID{o.ID, number}
	c.mu.Lock()
	element := c.pages[id]
	if element == nil {
		c.mu.Unlock()
		return nil
	}
	c.recent.MoveToFront(element)
	page := element.Value.(*cachedPage)
	held := page.held
	c.mu.Unlock()
	if held != nil {
		return held
	}

	b := make([]byte, sizeOf(o, number))
	f, err := c.fs.Open(c.path(id))
	if err == nil {
		_, err = io.ReadFull(f, b)
		err = errors.Join(err, f.Close())
	}
	intact := err == nil && isIntact(o, number, b)

	c.mu.Lock()
	defer c.mu.Unlock()
	switch listed := c.pages[id] == element; {
	case listed && !intact:
		c.remove(element)
	case listed && page.held == nil:
		if page.held, c.hot = b, append(c.hot, page); len(c.hot) > hotMax {
			c.hot[0].held = nil
			c.hot = slices.Delete(c.hot, 0, 1)
		}
	}
	if !intact {
		return nil
	}
	return b
}

// beginAdding reports whether a page is new, and nobody else is adding it.
func (c *cache) beginAdding(id pageID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pages[id] != nil || c.adding[id] {
		return false
	}
	c.adding[id] = true
	return true
}

func (c *cache) endAdding(id pageID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.adding, id)
}

// add keeps a page, unless its object is no longer in use.
func (c *cache) add(o *command.Object, number int, b []byte) {
	c.writing.RLock()
	defer c.writing.RUnlock()
	page := &cachedPage{id: pageID{o.ID, number}, bytes: len(b)}
	if c.pagesMax == 0 || !c.wanted(o.ID) || !c.beginAdding(page.id) {
		return
	}
	defer c.endAdding(page.id)
	f, err := c.fs.Create(c.path(page.id), vfs.WriteCategoryUnspecified)
	if errors.Is(err, os.ErrNotExist) && diskfs.MakeDir(c.fs, c.dir) == nil {
		f, err = c.fs.Create(c.path(page.id), vfs.WriteCategoryUnspecified)
	}
	if err != nil {
		return
	}
	_, _ = f.Write(slices.Clone(b)) // a vfs.File may change what it is given
	_ = f.Close()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.note(page)
}

// note lists a file, and makes room for it.
func (c *cache) note(page *cachedPage) {
	if c.pages[page.id] != nil {
		return
	}
	c.pages[page.id], c.bytes = c.recent.PushFront(page), c.bytes+int64(page.bytes)
	for len(c.pages) > c.pagesMax {
		c.remove(c.recent.Back())
	}
}

func (c *cache) remove(element *list.Element) {
	page := c.forget(element)
	_ = c.fs.Remove(c.path(page.id)) // if that fails, removeUnwanted tries again
}

func (c *cache) forget(element *list.Element) *cachedPage {
	page := c.recent.Remove(element).(*cachedPage)
	delete(c.pages, page.id)
	page.held, c.bytes = nil, c.bytes-int64(page.bytes)
	return page
}

// removeUnwanted durably removes the pages of all objects that are no longer in use.
func (c *cache) removeUnwanted() error {
	c.writing.Lock()
	defer c.writing.Unlock()
	c.forgetUnwanted()
	names, err := c.fs.List(c.dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for i := 0; i < len(names) && err == nil; i++ {
		var id pageID
		if _, other := fmt.Sscanf(names[i], pageName, &id.object, &id.number); other == nil && c.wanted(id.object) {
			continue
		}
		if err = c.fs.Remove(c.fs.PathJoin(c.dir, names[i])); errors.Is(err, os.ErrNotExist) {
			err = nil
		}
	}
	if err != nil {
		return err
	}
	return diskfs.SyncDir(c.fs, c.dir)
}

// forgetUnwanted goes by the list and not by the directory, because a listed page may have lost its file.
func (c *cache) forgetUnwanted() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, element := range c.pages {
		if !c.wanted(id.object) {
			c.forget(element)
		}
	}
}

func (c *cache) size() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.bytes
}
