package continuous

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn/backup/bucket"
)

// An idle cluster uploads nothing, so its history would look abandoned to firn bucket delete. Its leader
// leaves a sign of life instead. Each has a new name, because a locked bucket refuses to overwrite.
const (
	aliveDir   = "/alive/"
	aliveEvery = 4 * time.Minute
)

func (l *lead) signLife(ctx context.Context) error {
	now := l.Now()
	if now.Sub(later(l.aliveAt, l.backer.newestReport().Upload)) < aliveEvery {
		return nil
	}
	prefix := l.store.ID.String() + aliveDir
	name := fmt.Sprint(prefix, now.UnixNano())
	if err := put(ctx, l.Bucket, name, []byte("{}\n")); err != nil {
		return err
	}
	l.aliveAt = now
	if err := l.store.removeWhile(ctx, prefix, func(o bucket.Object) (remove, more bool) { return o.Name != name, true }); err != nil {
		l.Logger.Debug("earlier signs of life stay in the bucket", "reason", err) // the next removal includes them
	}
	return nil
}

// LastAlive returns when the history's leader has last shown that it runs, without uploading a backup.
func (s *Store) LastAlive(ctx context.Context) (last time.Time, _ error) {
	for o, err := range s.bucket.List(ctx, s.ID.String()+aliveDir, "") {
		if err != nil {
			return last, err
		}
		last = later(last, o.Modified)
	}
	return last, nil
}
