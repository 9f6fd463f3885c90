//go:build integration

package backup_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"io"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
)

// withFile returns images of one checkpoint that has a further file.
func (tr *trial) withFile(name string, content []byte) imageFunc {
	fs, dir := tr.store.FS(), "with-"+name
	info := must(tr.store.Engine().Checkpoint(dir))
	writeFile(fs, fs.PathJoin(dir, name), content)
	return func(held map[backup.Sum]int64) []byte {
		o := engine.ImageOptions{Held: map[[sha256.Size]byte]int64{}}
		for sum, size := range held {
			o.Held[sum] = size
		}
		var image bytes.Buffer
		check(engine.WriteImage(fs, dir, info, o, &image))
		return image.Bytes()
	}
}

// wantRepairs harms a file of an image in each way, and takes a backup after each.
func (tr *trial) wantRepairs(image imageFunc, content []byte) {
	path := tr.path(backup.File{Sum: sha256.Sum256(content)})
	sharing := []string{must(tr.take(image)).Name}
	tr.then = func(taking *backup.Taking) {
		r := must(taking.Repairs())
		if len(r.Files) != 1 || !slices.Equal(r.Healed, sharing) || taking.Copied != int64(len(content)) {
			tr.t.Errorf("copied %d bytes for %+v; want %d for %q", taking.Copied, r, len(content), sharing)
		}
	}
	for _, harmed := range [][]byte{flipped(content), content[1:], slices.Concat(content, content), nil} {
		tr.write(path, harmed)
		if harmed == nil {
			tr.remove(path)
		}
		name := must(tr.take(image)).Name
		sharing = append(sharing, name)
		tr.wantFaults(1 + len(sharing))
	}
	tr.remove(path)
	tr.then = func(taking *backup.Taking) {
		if r := must(taking.Repairs()); !slices.Equal(r.Broken, sharing) {
			tr.t.Errorf("without the file on the node: %+v", r)
		}
	}
	must(tr.take(tr.store.image))
}

// Opening the store does not read this file, like most blocks of a large table.
var unread = []byte("bytes that only a restore needs")

func checkRepair(tr *trial) { tr.wantRepairs(tr.withFile("unread", unread), unread) }

func checkRepairOfArchivedCopy(tr *trial) {
	tr.objects = backup.FetcherFunc(func(_ context.Context, _ string, take func(io.Reader) error) error {
		return take(bytes.NewReader(unread))
	})
	objects := []backup.Object{backup.NewObject("h/layers/1", 1, int64(len(unread)))}
	tr.wantRepairs(tr.withFile(backup.ArchivedList, backup.ArchivedListText(objects)), unread)
}

func checkRepairOfErasures(tr *trial) {
	whole := tr.read(tr.erasures)
	for _, harmed := range [][]byte{whole[1:], bytes.Replace(whole, []byte("person-7"), []byte("person-6"), 1)} {
		tr.write(tr.erasures, harmed)
		_, err := tr.take(tr.store.image)
		if strings.HasPrefix(tr.erasures, "place/") { // the one list may have had those of other histories
			tr.wantError(err, firn.ErrDamaged, "move it away")
		} else if now := tr.read(tr.erasures); err != nil || !bytes.Equal(now, whole) {
			tr.t.Errorf("the erasure is %s: %v", now, err)
		}
	}
}

func checkNoRotationWithoutCheck(tr *trial) {
	must(tr.take(tr.edited(func(fs vfs.FS, dir string, _ *engine.ImageInfo) { writeFile(fs, dir+"/unread", unread) })))
	path := tr.path(backup.File{Sum: sha256.Sum256(unread)})
	tr.write(path, flipped(unread))
	taking := must(tr.begin())
	defer taking.Close()
	_, err := taking.Keep(1)
	tr.wantError(err, firn.ErrDamaged, path)
	tr.wantFaults(2, path)
}
