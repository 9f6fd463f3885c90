//go:build integration

package backup_test

import (
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
)

// rotate takes a backup and keeps only that. It checks which others go, and which are not proved.
func (tr *trial) rotate(image imageFunc, wantGone []string, wantUnproved ...string) (name string) {
	tr.t.Helper()
	var gone, unproved []string
	tr.then = func(taking *backup.Taking) {
		gone = must(taking.Keep(1))
		for _, b := range must(taking.Unproved()) {
			unproved = append(unproved, b.Name)
		}
	}
	name = must(tr.take(image)).Name
	if !slices.Equal(gone, wantGone) || !slices.Equal(unproved, wantUnproved) {
		tr.t.Errorf("removed %q and spared %q; want %q and %q", gone, unproved, wantGone, wantUnproved)
	}
	return name
}

// The fork has the same ids, and does not know that it is a copy.
func checkForksAreKept(tr *trial) {
	fork := newStore(tr.t)
	tr.store.fill(5)
	production := tr.rotate(tr.store.image, []string{tr.first.Name})
	behind := tr.rotate(fork.image, nil, production)
	must(fork.Append(tr.t.Context(), firn.To("fork", firn.Any, slices.Repeat([]firn.Draft{{Type: "T"}}, 5)...)))
	fork.fill(40)
	ahead := tr.rotate(fork.image, []string{behind}, production)
	tr.store.fill(80)
	tr.taken = noon.Add(-time.Hour) // a wrong clock must not cost the new backup
	tr.rotate(tr.store.image, []string{production}, ahead)
	tr.wantFaults(2)
}

func checkCopyKeepsOriginals(tr *trial) {
	ofCopy := func() imageFunc {
		return tr.edited(func(_ vfs.FS, _ string, info *engine.ImageInfo) { info.Extra = backup.ExtraOfCopy(tr.first.Time) })
	}
	idle := tr.rotate(ofCopy(), nil, tr.first.Name)
	tr.store.fill(5)
	busy := tr.rotate(ofCopy(), []string{idle}, tr.first.Name)
	tr.rotate(tr.store.image, []string{tr.first.Name, busy}) // another node of a cluster that has moved one disk
}

func checkUnreadableManifestIsKept(tr *trial) {
	path, whole := tr.manifests+tr.first.Name, tr.first.Text()
	tr.write(path, flipped(whole))
	tr.store.fill(60)
	second := tr.rotate(tr.store.image, nil, tr.first.Name)
	tr.rotate(tr.store.image, []string{second}, tr.first.Name)
	tr.write(path, whole)
	tr.wantFaults(2)
}

// Nothing says which side of a fork is production.
func checkCommonPastIsKept(tr *trial) {
	behind := fixed(tr.store.image(nil))
	tr.store.fill(5)
	ahead := must(tr.take(tr.store.image)).Name
	tr.rotate(behind, nil, ahead, tr.first.Name)
}
