//go:build integration

package continuous_test

import (
	"context"
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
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

// interruptedRanges interrupts a restore at its first request, and does not answer.
type interruptedRanges struct {
	t         *testing.T
	interrupt context.CancelFunc
}

func (r interruptedRanges) GetRange(ctx context.Context, _ string, _, _ int64) (io.ReadCloser, error) {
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
		plan := must(c.store().Plan(t.Context(), end, ""))
		c.stopAll()
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		quiet := func(uint64, uint64) {}
		_, err := server.Restore(ctx, server.RestoreOptions{
			Dir: filepath.Join(t.TempDir(), "restored"), Progress: quiet, Archive: interruptedRanges{t, interrupt},
			Fill: func(dir string) error { return plan.Fill(ctx, dir, quiet) },
		})
		if err == nil || ctx.Err() == nil {
			t.Errorf("the restore has not read the archive: %v", err)
		}
	})
}
