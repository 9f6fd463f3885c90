//go:build integration

package archive

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/command"
)

// If two readers add a page, it can be evicted after the second has written the file and before it
// lists the page.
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
