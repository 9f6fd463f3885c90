//go:build integration

package continuous_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/bucket"
)

// No listing shows this corruption, and an idle store takes no daily base.
func TestExpiryLeavesAnIntactBase(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		last := c.rounds(2)[1].Position
		c.nextBase()
		c.nextCheck()
		c.bucket.Damage(c.largestFileOfNewestBase())
		c.pass(80 * time.Hour)
		time.Sleep(2 * time.Minute)
		if _, done, err := restoreAt(t, c.bucket, "", end, ""); err != nil || done.Position < last {
			t.Errorf("restored to %d of %d: %v", done.Position, last, err)
		}
	})
}

// ignoresDeletes acknowledges the deletions in a folder, and keeps the objects.
type ignoresDeletes struct {
	bucket.Bucket
	folder string
}

func (b ignoresDeletes) Delete(ctx context.Context, names ...string) error {
	return b.Bucket.Delete(ctx, slices.DeleteFunc(slices.Clone(names), func(name string) bool { return strings.Contains(name, b.folder) })...)
}

func TestIgnoredDeletionsDropNoBackups(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		for _, folder := range []string{"/bases/", "/files/", "/log/"} {
			c.stop(0)
			c.buckets[0] = ignoresDeletes{c.bucket, folder}
			c.run(0)
			c.rounds(1)
			got := must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket
			if !got.Until.Equal(bucket.NoKnownEnd()) || !strings.Contains(got.NotDropped, folder) {
				t.Errorf("while %s keeps its objects, the purge says %+v", folder, got)
			}
		}
	})
}
