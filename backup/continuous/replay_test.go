//go:build integration

package continuous_test

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/restore"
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
		if _, _, err := restoreAt(t, slowRanges{c.bucket}, "", end, ""); err != nil {
			t.Error(err)
		}
	})
}

// interruptedRanges interrupts a restore at its first request for a layer, and does not answer.
type interruptedRanges struct {
	bucket.Bucket
	t         *testing.T
	interrupt context.CancelFunc
}

func (r interruptedRanges) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if !strings.Contains(name, "/layers/") {
		return r.Bucket.GetRange(ctx, name, offset, length)
	}
	r.interrupt()
	if sleep.For(ctx, time.Minute) == nil {
		r.t.Error("the request continues after the interrupt")
	}
	return nil, errAway
}

func TestInterruptEndsTheWaitForTheArchive(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		c.nextDay()
		c.stopAll()
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		_, err := restore.Run(ctx, restore.Source{Bucket: interruptedRanges{c.bucket, t, interrupt}}, restore.Options{To: t.TempDir(), Layers: restore.CopyLayers})
		if err == nil || ctx.Err() == nil {
			t.Errorf("the restore has not read the archive: %v", err)
		}
	})
}
