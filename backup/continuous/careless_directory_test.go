//go:build integration

package continuous_test

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// backUp takes a single backup to the directory, as with --keep 1.
func (o *operator) backUp(c *cluster) (m *backup.Manifest, removed []string) {
	time.Sleep(time.Second) // for a name of its own
	ctx := o.t.Context()
	from := backup.Source{Node: "n1", Taken: o.now()}
	from.Objects = backup.FetcherFunc(func(ctx context.Context, name string, take func(io.Reader) error) error {
		return c.db.BackupObject(ctx, "", name, client.BackupOptions{}, take)
	})
	var erasures []firn.Erasure
	for e, err := range c.db.Erasures(ctx, firn.Consistency{}) {
		erasures = append(erasures, must(e, err))
	}
	taking := must(must(backup.Create(vfs.Default, o.directory)).Take())
	defer func() { check(taking.Close()) }()
	m = must(taking.WithRepair(func() (m *backup.Manifest, err error) {
		var ask client.BackupOptions
		for sum, size := range taking.Held() {
			ask.Held = append(ask.Held, wire.HeldFile{Bytes: uint64(size), Sum: sum})
		}
		err = c.db.Backup(ctx, "", ask, func(_ client.Node, _ uint64, image io.Reader) (err error) {
			m, err = taking.Receive(ctx, image, from, func(int64) {})
			return err
		})
		return m, err
	}))
	check(taking.AddErasures(m, erasures))
	return m, must(taking.Keep(1))
}

// flipInDirectory corrupts the largest file, which the next backup shares, and any other one.
func (o *operator) flipInDirectory() {
	m, _ := o.backUp(o.production)
	files := slices.DeleteFunc(m.Files, func(f backup.File) bool { return f.Bytes == 0 })
	largest := slices.MaxFunc(files, func(a, b backup.File) int { return cmp.Compare(a.Bytes, b.Bytes) })
	for _, f := range []backup.File{largest, files[o.random.IntN(len(files))]} {
		path := filepath.Join(o.directory, "files", f.Sum.String())
		content := must(os.ReadFile(path))
		o.flip(content)
		check(os.WriteFile(path, content, 0o600))
	}
	next, removed := o.backUp(o.production)
	if !slices.Contains(removed, m.Name) {
		o.t.Fatalf("production's backup %s is not rotated, only %q", m.Name, removed)
	}
	o.wantWholeFrom(restore.Source{Dir: o.directory}, next.Name)
}

func (o *operator) backUpCopy() {
	disk := o.copyDisk()
	o.work()
	time.Sleep(2 * time.Second) // for the upload
	m, _ := o.backUp(o.production)
	copied := o.serve(disk, o.flags)
	o.strays = append(o.strays, copied)
	for range o.random.IntN(4) {
		o.appendStream(copied)
	}
	ofCopy, _ := o.backUp(copied)
	o.wantWholeFrom(restore.Source{Dir: o.directory}, m.Name)
	if ofCopy.Position > m.Position { // as the guide says, because a restore takes the furthest
		check(os.Remove(filepath.Join(o.directory, "backups", ofCopy.Name)))
	}
}

func (o *operator) backUpRestored() {
	o.backUp(o.production)
	from, flags := restore.Source{Dir: o.directory}, o.flags
	flags.Dir, flags.Bucket, flags.Archive = must(o.restoreFrom(from, restore.Options{})), server.Bucket{}, server.Archive{}
	restored := o.serve(nil, flags)
	o.useForStaging(restored, false)
	o.backUp(restored)
	o.wantWholeFrom(from, "")
}
