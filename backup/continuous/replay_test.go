package continuous_test

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/sleep"
)

// slowRanges takes as long as a bucket that retries.
type slowRanges struct{ bucket.Bucket }

func (b slowRanges) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if err := sleep.For(ctx, time.Minute); err != nil {
		return nil, err
	}
	return b.Bucket.GetRange(ctx, name, offset, length)
}

func TestRestoreWaitsForTheArchive(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		c.nextDay() // a base without the archived layers
		c.stopAll()
		if _, _, err := restore(t, slowRanges{c.bucket}, "", end, ""); err != nil {
			t.Error(err)
		}
	})
}
