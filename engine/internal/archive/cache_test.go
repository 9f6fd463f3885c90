//go:build integration

package archive

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn/engine/command"
)

// Windows does not replace a file while another goroutine writes it.
func TestCacheWritesAPageOnce(t *testing.T) {
	var c *cache
	writes, object := 0, &command.Object{ID: 1}
	secondReader := errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite {
			if writes++; writes == 1 {
				c.add(object, 0, []byte("page"))
			}
		}
		return nil
	})
	c = openCache(errorfs.Wrap(vfs.NewMem(), secondReader), "cache", PageBytes, func(uint64) bool { return true })
	c.add(object, 0, []byte("page"))
	if writes != 1 || c.size() != 4 {
		t.Errorf("the page was written %d times, and the cache has %d bytes", writes, c.size())
	}
}

// Somebody may have cleared the cache's directory.
func TestCacheForgetsAnUnwantedPageWithoutAFile(t *testing.T) {
	fs, wanted := vfs.NewMem(), true
	c := openCache(fs, "cache", PageBytes, func(uint64) bool { return wanted })
	c.add(&command.Object{ID: 1}, 0, []byte("page"))
	if err := fs.Remove(c.path(pageID{object: 1})); err != nil {
		t.Fatal(err)
	}
	wanted = false
	if err := c.removeUnwanted(); err != nil || c.size() != 0 {
		t.Errorf("the cache still has %d bytes (error: %v)", c.size(), err)
	}
}
