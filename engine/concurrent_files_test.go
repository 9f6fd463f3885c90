//go:build integration

package engine_test

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/strictfs"
)

// Windows does not replace a file while another goroutine writes it. If that happened to the note of a
// flush, the store would stop.
func TestConcurrentFlushesAndImagesTakeTurnsAtTheirFiles(t *testing.T) {
	slowNotes := errorfs.InjectorFunc(func(op errorfs.Op) error {
		isNote := strings.HasSuffix(op.Path, "flushed") || strings.HasSuffix(op.Path, "sums")
		if isNote && op.Kind == errorfs.OpFileWrite {
			time.Sleep(20 * time.Millisecond)
		}
		return nil
	})
	fs := strictfs.Wrap(errorfs.Wrap(vfs.NewMem(), slowNotes))
	e, err := engine.Open("store", engine.Options{FS: fs})
	if err != nil {
		t.Fatal(err)
	}
	var sums engine.TableSums
	var running sync.WaitGroup
	check := func(err error) {
		if err != nil {
			t.Error(err)
		}
	}
	var images []func() error
	for index := uint64(1); index <= 3; index++ {
		applyFound(t, e, index)
		for range 2 {
			running.Go(func() {
				_, _, err := e.Flush()
				check(err)
			})
		}
		running.Wait()
		dir := fmt.Sprint("image-", index)
		info, err := e.Checkpoint(dir)
		check(err)
		images = append(images, func() error { return engine.WriteImage(fs, dir, info, engine.ImageOptions{Sums: &sums}, io.Discard) })
	}
	for _, write := range images { // each has a new table
		check(write())
		running.Go(func() { check(e.SaveTableSums(&sums)) })
		time.Sleep(5 * time.Millisecond)
	}
	running.Wait()
	check(e.Close())
}
