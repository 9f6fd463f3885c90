//go:build integration

package continuous_test

import (
	"context"
	"io"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestSingleBackupSharesNoCorruptLayer(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairBucket)
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		take := func() (m *backup.Manifest, err error) {
			from := backup.Source{Taken: c.now(), Objects: backup.FetcherFunc(func(ctx context.Context, name string, take func(io.Reader) error) error {
				return c.db.BackupObject(ctx, "", name, client.BackupOptions{}, take)
			})}
			err = c.db.Backup(t.Context(), "", client.BackupOptions{}, func(_ client.Node, _ uint64, image io.Reader) (err error) {
				m, err = must(c.store().Take(t.Context())).Receive(t.Context(), image, from, func(int64) {})
				return err
			})
			return m, err
		}
		if copies := must(take()).Copies(); len(copies) > 0 {
			t.Errorf("intact layers were copied: %v", copies)
		}
		victim := c.objects()[0]
		c.bucket.Damage(victim)
		_, err := take()
		c.wantError(err, firn.ErrDamaged, victim)
	})
}
