package continuous

import (
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
)

// Taking is a base that is being taken.
type Taking struct {
	TempDir string // where each file waits until its name, the SHA-256, is known; "": the system's

	Copied int64 // bytes of new files, so far
	Shared int64 // bytes of files that the bucket already had, so far

	store    *Store
	single   bool
	there    map[backup.Sum]bool
	held     map[backup.Sum]int64
	copies   map[string]backup.File                 // of archived objects, which the bucket has; by their names as files
	lastTime func(firn.Position) (time.Time, error) // nil: not known
}

// Take begins a single backup from a node; "" means that of the newest base.
func (s *Store) Take(ctx context.Context, node string) (*Taking, error) {
	t, err := s.take(ctx, node)
	if err == nil {
		t.single = true
	}
	return t, err
}

func (s *Store) take(ctx context.Context, node string) (t *Taking, err error) {
	const basesAsked = 20 // for the node's last one
	t = &Taking{store: s, held: map[backup.Sum]int64{}, copies: map[string]backup.File{}}
	if t.there, err = s.files(ctx); err != nil {
		return nil, err
	}
	bases, err := s.Bases(ctx)
	for _, b := range slices.Backward(bases[max(0, len(bases)-basesAsked):]) {
		m, err := s.Manifest(ctx, b)
		if err != nil || node != "" && m.Node != node {
			continue // the files are then read, but still not uploaded again
		}
		for _, f := range m.Files {
			if t.there[f.Sum] && f.IsCopy() {
				t.copies[f.Name] = f
			} else if t.there[f.Sum] {
				t.held[f.Sum] = f.Bytes
			}
		}
		break
	}
	return t, err
}

// Held returns files that the node need not send, with their sizes.
func (t *Taking) Held() map[backup.Sum]int64 { return t.held }

// Receive stores an image as a base. It calls progress with the number of bytes that it has so
// far. After an error, the files that were uploaded serve the next attempt.
func (t *Taking) Receive(ctx context.Context, image io.Reader, from backup.Source, progress func(done int64)) (*backup.Manifest, error) {
	s := t.store
	m := &backup.Manifest{Node: from.Node, Release: from.Release, Local: from.Local, Taken: from.Taken}
	info, err := engine.ReadImage(image, func(f *engine.ImageFile) (err error) {
		if f.Name == backup.ArchivedList {
			m.Archived, err = backup.ReadArchivedList(f)
			return err
		}
		if err := t.file(ctx, f, progress); err != nil {
			return err
		}
		progress(t.Copied + t.Shared)
		m.Files = append(m.Files, backup.File{Name: f.Name, Bytes: f.Bytes, Sum: f.Sum})
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	if info.Cluster != s.Cluster || info.History != s.ID {
		return nil, firn.Errorf(firn.ErrInvalid, "the node is in history %v, and the backup was begun for %v; take it again", firn.ID(info.History), s.ID)
	}
	if t.single {
		if err := t.copyArchive(ctx, m, &from, progress); err != nil {
			return nil, err
		}
	}
	b := newBase(from.Taken, info.Index, t.single)
	m.Name, m.Cluster, m.History = b.Name, s.Cluster, s.ID
	m.Index, m.Term, m.Position, m.Chain = info.Index, info.Term, info.Head, info.Chain
	if t.lastTime != nil && m.Position > 0 {
		if m.Time, err = t.lastTime(m.Position); err != nil {
			return nil, err
		}
	}
	if err := put(ctx, s.bucket, s.baseName(b), m.Text()); err != nil {
		return nil, err
	}
	// Somebody who has not seen this manifest may have removed a file that it shares.
	if _, err = s.wholeManifest(ctx, b); errors.Is(err, firn.ErrDamaged) {
		return nil, errors.Join(firn.Errorf(firn.ErrUnavailable, "%v; take the backup again", err), s.bucket.Delete(ctx, s.baseName(b)))
	}
	return m, err
}

func (t *Taking) file(ctx context.Context, f *engine.ImageFile, progress func(done int64)) error {
	if f.Held {
		t.Shared += f.Bytes
		return nil
	}
	spool, err := diskfs.NewScratch(t.TempDir)
	if err != nil {
		return err
	}
	defer spool.Close()
	done := t.Copied + t.Shared
	if _, err := io.Copy(io.MultiWriter(spool, counter(func(n int64) { done += n; progress(done) })), f.Body); err != nil {
		return err
	}
	return t.upload(ctx, spool, backup.File{Name: f.Name, Bytes: f.Bytes, Sum: f.Sum})
}

// copyArchive adds copies of the archived objects that this bucket does not have: all of them,
// unless it is the cluster's own.
func (t *Taking) copyArchive(ctx context.Context, m *backup.Manifest, from *backup.Source, progress func(done int64)) error {
	listing := t.store.listLayers()
	for _, o := range m.Archived {
		there, err := listing.of(ctx, historyOf(o.Name))
		if err != nil {
			return err
		}
		if there[o.Name] {
			continue
		}
		if _, isKnown := t.copies[o.File]; isKnown {
			t.Shared += o.Bytes
		} else if err := t.fetch(ctx, o, from); err != nil {
			return err
		}
		m.AddCopy(t.copies[o.File])
		progress(t.Copied + t.Shared)
	}
	return nil
}

func (t *Taking) fetch(ctx context.Context, o backup.Object, from *backup.Source) error {
	spool, err := diskfs.NewScratch(t.TempDir)
	if err != nil {
		return err
	}
	defer spool.Close()
	f, err := from.Fetch(ctx, o, spool)
	if err == nil {
		err = t.upload(ctx, spool, f)
	}
	if err == nil {
		t.copies[o.File] = f
	}
	return err
}

func (t *Taking) upload(ctx context.Context, spool *diskfs.Scratch, f backup.File) error {
	if t.there[f.Sum] {
		t.Shared += f.Bytes
		return nil
	}
	if err := t.store.bucket.Put(ctx, t.store.fileName(f.Sum), spool.File, f.Bytes); err != nil {
		return err
	}
	t.Copied, t.there[f.Sum] = t.Copied+f.Bytes, true
	return nil
}
