//go:build integration

package proof

import (
	"errors"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/firndb/firn"
)

// The tree grows in steps around the sizes at which tiles fill up. tlog's own storage is the model.
func TestTreeAgreesWithTlog(t *testing.T) {
	t.Parallel()
	a := &audit{T: t, dir: Directory{FS: vfs.NewMem(), Path: "audit"}}
	a.ok(a.dir.Create("shop.example/firn", nil))
	var stored []tlog.Hash
	model := tlog.HashReaderFunc(func(indexes []int64) (hashes []tlog.Hash, _ error) {
		for _, i := range indexes {
			hashes = append(hashes, stored[i])
		}
		return hashes, nil
	})
	var trees []tlog.Tree
	for _, size := range []int64{1, 255, 256, 257, 512, 700, 65535, 65536, 65537, 66000} {
		w, err := a.dir.openWriter()
		a.ok(nil, err)
		for n := w.tiles.size; n < size; n++ {
			e := entry{kind: kindUnseen, first: w.through + 1, through: w.through + 1 + firn.Position(n*n%1000)}
			w.appendUnseen(e.through)
			hashes, err := tlog.StoredHashes(n, e.appendTo(nil), model)
			a.ok(nil, err)
			stored = append(stored, hashes...)
		}
		a.ok(nil, w.commit())
		w.Close()
		root, err := tlog.TreeHash(size, model)
		a.ok(nil, err)
		trees = append(trees, tlog.Tree{N: size, Hash: root})
	}
	for i, want := range trees { // also the earlier ones, whose partial tiles are gone
		tree, err := openTree(a.dir, want)
		a.ok(nil, err)
		if ok, err := tree.extends(trees[i/2]); !ok || err != nil {
			t.Errorf("size %d does not extend size %d: %v", want.N, trees[i/2].N, err)
		}
		for _, index := range []int64{want.N - 1, 0, want.N / 3} {
			e, err := tree.entry(index)
			a.ok(nil, err)
			if found, _, err := tree.find(e.first + (e.through-e.first)/2); found != index || err != nil {
				t.Errorf("size %d: found %d instead of %d: %v", want.N, found, index, err)
			}
		}
	}
	partial := slices.DeleteFunc(a.files("tile"), func(name string) bool { return !strings.Contains(name, ".p/") })
	if want := []string{"tile/0/257.p/208", "tile/1/001.p/1", "tile/2/000.p/1", "tile/entries/257.p/208"}; !slices.Equal(partial, want) {
		t.Errorf("the partial tiles are %v", partial)
	}
}

// files returns the paths of all files below one of the directory's folders, sorted.
func (a *audit) files(folder string) (all []string) {
	names, err := a.dir.FS.List(a.dir.file(folder))
	a.ok(nil, err)
	for _, name := range slices.Sorted(slices.Values(names)) {
		info, err := a.dir.FS.Stat(a.dir.file(path.Join(folder, name)))
		a.ok(nil, err)
		if info.IsDir() {
			all = append(all, a.files(path.Join(folder, name))...)
		} else {
			all = append(all, path.Join(folder, name))
		}
	}
	return all
}

func TestCorruptDirectoryAccusesNoEvent(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(300, 1, "order-1")
	sealed := a.seal()
	a.append(1, 1, "order-1")
	intact := a.dir.FS.(*vfs.MemFS)
	inUse := []string{checkpointFile, publicKeyFile, privateKeyFile, saltsFile, stateFile, "tile/0/000", "tile/entries/000", "tile/1/000.p/1",
		tilePath(edgeTile(0, sealed.Checkpoint.Tree.N)), tilePath(edgeTile(bundleLevel, sealed.Checkpoint.Tree.N))}
	for _, name := range inUse {
		for how, harm := range map[string]func([]byte) []byte{
			"with a flipped bit": func(b []byte) []byte { b[len(b)/3] ^= 1; return b },
			"cut short":          func(b []byte) []byte { return b[:len(b)/2] },
		} {
			a.dir.FS = intact.CrashClone(vfs.CrashCloneCfg{})
			data, err := a.dir.readFile(name)
			a.ok(nil, errors.Join(err, a.dir.writeFile(name, harm(data))))
			r, err := a.tryCheck(a.db, CheckOptions{})
			if err == nil && r.Counts[Unverifiable] == 1 && r.Failures() == 1 {
				continue
			}
			if !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), "says nothing about the store") {
				t.Errorf("%s %s: %v, %v", name, how, err, r.Counts)
			}
		}
	}
}

func TestKeptCheckpoints(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(2, 1, "order-1")
	original := a.dir.FS.(*vfs.MemFS)
	fork := original.CrashClone(vfs.CrashCloneCfg{})
	kept := CheckOptions{Since: []KeptCheckpoint{{File: "monday", Text: a.seal().Checkpoint.signed}}}
	a.append(1, 1, "order-1")
	a.erase("customer:1")
	if r := a.check(a.db, kept); r.Failures() > 0 || len(r.findings) != 1 {
		t.Errorf("the upcaster from before the checkpoint is listed, or an event fails: %+v", r.findings)
	}

	refused := func(what string) {
		t.Helper()
		if _, err := a.tryCheck(a.db, kept); !errors.Is(err, firn.ErrDamaged) {
			t.Errorf("%s: %v", what, err)
		}
	}
	a.dir.FS = fork
	refused("an older copy")
	a.seal()
	refused("a tree that was sealed again")
	a.dir.FS = vfs.NewMem()
	a.ok(a.dir.Create("shop.example/firn", nil))
	a.seal()
	refused("another key of the same name")
}

func TestOlderStateIsNotSigned(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	old, err := a.dir.readFile(stateFile)
	a.ok(nil, err)
	a.seal()
	a.ok(nil, a.dir.writeFile(stateFile, old))
	if _, err := a.dir.Seal(t.Context(), a.db, SealOptions{}); !errors.Is(err, firn.ErrDamaged) {
		t.Error(err)
	}
}

func TestCopyWithoutTheKeyChecksAndSealsNothing(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	sealed := a.seal()
	a.ok(nil, a.dir.FS.Remove(a.dir.file(privateKeyFile)))
	a.erase("customer:1")
	r := a.check(a.db)
	if a.wantRows(r, "erased order-1 0..0"); r.NotSealed == nil || r.Checkpoint.Tree != sealed.Checkpoint.Tree {
		t.Errorf("%+v", r.Summary)
	}
}
