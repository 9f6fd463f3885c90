//go:build integration

package continuous_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/testing/testenv"
)

// No listing shows this corruption, and an idle store takes no daily base.
func TestExpiryLeavesAnIntactBase(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairBucket)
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

func TestIgnoredDeletionsOfLayersAreReported(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx := newArchivingWorld(t).start(1), t.Context()
		c.stop(0)
		c.buckets[0] = ignoresDeletes{c.bucket, "/layers/"}
		c.run(0)
		c.write("person-1", firn.Draft{Type: "T", Data: []byte(`"Ada"`)})
		c.appendLayers(2)
		c.awaitArchived(2)
		c.erase(firn.EraseRequest{Stream: "person-1"})
		got := must(c.db.PurgeAndDropBackups(ctx, firn.ID{}, nil)).Bucket
		if !got.Until.Equal(bucket.NoKnownEnd()) || !strings.Contains(got.NotDropped, "/layers/") {
			t.Errorf("the purge says %+v", got)
		}
		c.stop(0)
		err := removeHistory(ctx, must(continuous.Open(ctx, c.buckets[0], "")))
		if err == nil || !strings.Contains(err.Error(), "/layers/") {
			t.Errorf("removing the history: %v", err)
		}
	})
}
