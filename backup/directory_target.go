package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// directoryTarget is a place as a [Target]. It holds the place's lock.
type directoryTarget struct {
	directory
	lock      io.Closer
	committed string // the name of the new backup
	taking    *Taking

	// The journal lists the archived objects that were copied since the last complete backup, so that
	// an interrupted attempt does not have to fetch them again.
	journal vfs.File // nil: this attempt has copied none
	fetched []File   // by earlier attempts
}

// Take starts a backup, and removes what an interrupted attempt has left in
// unfinished/. The error is an ErrUnavailable if another process is using the
// place.
func (p *Place) Take() (*Taking, error) {
	lock, err := p.lock()
	if err != nil {
		return nil, err
	}
	target := &directoryTarget{directory: directory{p}, lock: lock}
	taking, err := target.begin()
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return taking, nil
}

func (t *directoryTarget) begin() (*Taking, error) {
	p := t.place
	if err := p.fs.RemoveAll(p.path(unfinishedDir)); err != nil {
		return nil, err
	}
	if err := diskfs.MakeDir(p.fs, p.path(filesDir)); err != nil { // in case all files are lost
		return nil, err
	}
	sizes, err := p.held()
	if err != nil {
		return nil, err
	}
	list, err := p.List()
	if err != nil {
		return nil, err
	}
	intactCopies := func(files []File) []File {
		return slices.DeleteFunc(files, func(f File) bool {
			size, isStored := sizes[f.Sum]
			return !f.IsCopy() || !isStored || size != f.Bytes
		})
	}
	t.fetched = intactCopies(t.readJournal())
	stored, lastNode := slices.Clone(t.fetched), ""
	for i := range list {
		stored = append(stored, intactCopies(list[i].Files)...)
		lastNode = list[i].Node
	}
	for sum, size := range sizes {
		stored = append(stored, File{Bytes: size, Sum: sum})
	}
	t.taking = Begin(context.Background(), t, lastNode, stored)
	return t.taking, nil
}

func (t *directoryTarget) Close() error {
	return errors.Join(t.closeJournal(), t.place.fs.RemoveAll(t.place.path(unfinishedDir)), t.lock.Close())
}

// PutFile replaces a file of the same name, which may be corrupt.
func (t *directoryTarget) PutFile(_ context.Context, write func(io.Writer) (File, error)) (isNew bool, _ error) {
	p := t.place
	if err := p.fs.MkdirAll(p.path(unfinishedDir), 0o700); err != nil {
		return false, err
	}
	draft := p.path(unfinishedDir, "file")
	w, err := p.fs.Create(draft, vfs.WriteCategoryUnspecified)
	if err != nil {
		return false, err
	}
	w = diskfs.SyncGradually(w)
	f, err := write(w)
	if err == nil {
		err = w.Sync()
	}
	if err := errors.Join(err, w.Close()); err != nil {
		return false, err
	}
	if err := p.fs.Rename(draft, p.path(filesDir, f.Sum.String())); err != nil {
		return false, err
	}
	if f.IsCopy() {
		return true, t.appendJournal(f)
	}
	return true, nil
}

func (t *directoryTarget) readJournal() (copies []File) {
	text, _ := t.place.read(t.place.path(fetchedFile)) // without it, more is fetched
	for line := range bytes.Lines(text) {
		var f manifestFile
		if json.Unmarshal(line, &f) == nil {
			copies = append(copies, File(f))
		}
	}
	return copies
}

func (t *directoryTarget) appendJournal(f File) error {
	var lines []byte
	if t.journal == nil {
		journal, err := t.place.fs.Create(t.place.path(fetchedFile), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		t.journal = journal
		for _, earlier := range t.fetched {
			lines = appendLine(lines, manifestFile(earlier))
		}
	}
	_, err := t.journal.Write(appendLine(lines, manifestFile(f)))
	return err
}

func (t *directoryTarget) closeJournal() error {
	if t.journal == nil {
		return nil
	}
	err := t.journal.Close()
	t.journal = nil
	return err
}

func (t *directoryTarget) Admit(_ context.Context, m *Manifest) (toCopy []Object, _ error) {
	return m.Archived, t.place.CheckCluster(m.Cluster)
}

// CheckCluster returns an ErrInvalid if the place has backups of another cluster. [Taking.Receive]
// finds that out only after it has stored the files.
func (p *Place) CheckCluster(cluster firn.ID) error {
	list, err := p.List()
	if err != nil {
		return err
	}
	for _, other := range list {
		if other.Err == nil && other.Cluster != cluster {
			return firn.Errorf(firn.ErrInvalid, "%s holds backups of cluster %v, but this is cluster %v; use a separate directory for each cluster", p.dir, other.Cluster, cluster)
		}
	}
	return nil
}

// Commit also removes what interrupted attempts have left.
func (t *directoryTarget) Commit(_ context.Context, m *Manifest) error {
	p := t.place
	if err := t.closeJournal(); err != nil {
		return err
	}
	if err := diskfs.SyncDir(p.fs, p.path(filesDir)); err != nil {
		return err
	}
	if err := p.writeManifest(m); err != nil {
		return err
	}
	t.committed = m.Name
	return errors.Join(p.fs.RemoveAll(p.path(fetchedFile)), p.removeUnusedFiles())
}

// writeManifest gives a backup a name that is free, and writes its manifest.
func (p *Place) writeManifest(m *Manifest) error {
	base := m.Taken.UTC().Format(nameLayout)
	m.Name = base
	for n := 2; ; n++ {
		if _, err := p.fs.Stat(p.path(manifestsDir, m.Name)); errors.Is(err, os.ErrNotExist) {
			break
		} else if err != nil {
			return err
		}
		m.Name = fmt.Sprintf("%s-%d", base, n)
	}
	return p.replace(p.path(manifestsDir, m.Name), "manifest", m.append(nil))
}

func (t *directoryTarget) ReadBack(context.Context) (*Manifest, error) {
	return t.place.manifest(t.committed)
}

func (t *directoryTarget) Retract(context.Context) error {
	p := t.place
	if err := p.fs.Remove(p.path(manifestsDir, t.committed)); err != nil {
		return err
	}
	return diskfs.SyncDir(p.fs, p.path(manifestsDir))
}

func (t *directoryTarget) Keep(_ context.Context, newest int) (gone []string, err error) {
	p := t.place
	surplus, err := t.taking.Surplus(newest)
	if err != nil || len(surplus) == 0 {
		return nil, err
	}
	for _, name := range surplus {
		if err := p.fs.Remove(p.path(manifestsDir, name)); err != nil {
			return gone, err
		}
		gone = append(gone, name)
	}
	if err := diskfs.SyncDir(p.fs, p.path(manifestsDir)); err != nil {
		return gone, err
	}
	return gone, p.removeUnusedFiles()
}

// removeUnusedFiles removes files that no manifest names. If a manifest cannot be read, it
// removes nothing.
func (p *Place) removeUnusedFiles() error {
	list, err := p.List()
	if err != nil {
		return err
	}
	named := map[Sum]bool{}
	for _, b := range list {
		if b.Err != nil {
			return nil
		}
		for i := range b.Files {
			named[b.Files[i].Sum] = true
		}
	}
	held, err := p.held()
	if err != nil {
		return err
	}
	for sum := range held {
		if !named[sum] {
			if err := p.fs.Remove(p.path(filesDir, sum.String())); err != nil {
				return err
			}
		}
	}
	return nil
}
