package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// copyArchive adds a copy of each archived object to a backup. It fetches those that the place does
// not have.
func (t *Taking) copyArchive(ctx context.Context, m *Manifest, from *Source, progress func(done int64)) (err error) {
	if len(m.Archived) == 0 {
		return nil
	}
	p := t.place
	known, notes, err := t.knownCopies()
	if err != nil {
		return err
	}
	journal, err := p.fs.Create(p.path(fetchedFile), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, journal.Close()) }()
	if _, err := journal.Write(notes); err != nil {
		return err
	}
	for _, o := range m.Archived {
		f, isKnown := known[o.File]
		if isKnown {
			t.Shared += f.Bytes
		} else {
			if f, err = t.fetch(ctx, o, from); err != nil {
				return err
			}
			if _, err := journal.Write(appendLine(nil, manifestFile(f))); err != nil {
				return err
			}
			known[o.File] = f
		}
		m.AddCopy(f)
		progress(t.Copied + t.Shared)
	}
	return nil
}

// knownCopies returns the copies that are here, by their names: those of backups, and those of
// interrupted attempts, whose notes it also returns.
func (t *Taking) knownCopies() (known map[string]File, notes []byte, _ error) {
	known = map[string]File{}
	add := func(f File) bool {
		size, isHeld := t.held[f.Sum]
		isCopy := f.IsCopy() && isHeld && size == f.Bytes
		if isCopy {
			known[f.Name] = f
		}
		return isCopy
	}
	list, err := t.place.List()
	if err != nil {
		return nil, nil, err
	}
	for i := range list {
		for _, f := range list[i].Files {
			add(f)
		}
	}
	text, _ := t.place.read(t.place.path(fetchedFile)) // without it, more is fetched
	for line := range bytes.Lines(text) {
		var f manifestFile
		if json.Unmarshal(line, &f) == nil && add(File(f)) {
			notes = appendLine(notes, &f)
		}
	}
	return known, notes, nil
}

func (t *Taking) fetch(ctx context.Context, o Object, from *Source) (File, error) {
	p, draft := t.place, t.place.path(unfinishedDir, o.File)
	w, err := p.fs.Create(draft, vfs.WriteCategoryUnspecified)
	if err != nil {
		return File{}, err
	}
	f, err := from.Fetch(ctx, o, w)
	if err == nil {
		err = w.Sync()
	}
	if err = errors.Join(err, w.Close()); err != nil {
		return File{}, err
	}
	t.Copied += f.Bytes
	t.held[f.Sum] = f.Bytes
	return f, p.fs.Rename(draft, p.path(filesDir, f.Sum.String()))
}

// Archive returns a backup's copies of archived objects, for the engine that is restored.
func (p *Place) Archive(m *Manifest) engine.Objects { return &copies{p, m.Copies()} }

type copies struct {
	place  *Place
	byName map[string]File
}

func (c *copies) GetRange(_ context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	f, isCopied := c.byName[name]
	if !isCopied {
		return nil, firn.Errorf(firn.ErrDamaged, "the backup has no copy of the archived object %s", name)
	}
	path := c.place.path(filesDir, f.Sum.String())
	file, err := c.place.fs.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, firn.Errorf(firn.ErrDamaged, "the file %s (%s) is missing", path, f.Name)
	} else if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.NewSectionReader(file, offset, length), file}, nil
}
