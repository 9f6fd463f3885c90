package continuous

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/internal/diskfs"
)

const (
	takenLayout  = "20060102T150405Z"
	singleSuffix = "-single"

	manifestBytesMax = 256 << 20
	filesAtOnce      = 4
)

// Base is a full copy of the store, as its name describes it.
type Base struct {
	Name   string
	Index  uint64    // of its last entry
	Taken  time.Time // to the second
	Single bool      // firn backup has taken it, not the cluster
}

func newBase(taken time.Time, index uint64, single bool) Base {
	b := Base{Name: fmt.Sprintf("%s-%d", taken.UTC().Format(takenLayout), index), Index: index, Taken: taken.UTC().Truncate(time.Second), Single: single}
	if single {
		b.Name += singleSuffix
	}
	return b
}

func parseBase(name string) (Base, bool) {
	rest, single := strings.CutSuffix(name, singleSuffix)
	when, number, _ := strings.Cut(rest, "-")
	taken, timeErr := time.Parse(takenLayout, when)
	index, indexErr := strconv.ParseUint(number, 10, 64)
	b := newBase(taken, index, single)
	return b, timeErr == nil && indexErr == nil && b.Name == name
}

func compareBases(a, b Base) int {
	return cmp.Or(cmp.Compare(a.Index, b.Index), strings.Compare(a.Name, b.Name))
}

func (s *Store) baseName(b Base) string { return s.ID.String() + basesDir + b.Name }

func (s *Store) fileName(sum backup.Sum) string { return s.ID.String() + filesDir + sum.String() }

// Bases lists the bases, the oldest first.
func (s *Store) Bases(ctx context.Context) (all []Base, _ error) {
	prefix := s.ID.String() + basesDir
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		if b, ok := parseBase(strings.TrimPrefix(o.Name, prefix)); ok {
			all = append(all, b)
		}
	}
	slices.SortFunc(all, compareBases)
	return all, nil
}

// Manifest returns a base's manifest.
func (s *Store) Manifest(ctx context.Context, b Base) (*backup.Manifest, error) {
	text, err := s.get(ctx, s.baseName(b), manifestBytesMax)
	if err != nil {
		return nil, err
	}
	m, err := backup.ParseManifest(text)
	switch {
	case errors.Is(err, firn.ErrDamaged):
		return nil, s.errDamaged(s.baseName(b), "%v", err)
	case err == nil && (m.Name != b.Name || m.Index != b.Index || m.History != s.ID):
		return nil, s.errDamaged(s.baseName(b), "it is the manifest of %s in history %v", m.Name, m.History)
	}
	return m, err
}

// files returns the files of bases that are in the bucket.
func (s *Store) files(ctx context.Context) (map[backup.Sum]bool, error) {
	prefix, all := s.ID.String()+filesDir, map[backup.Sum]bool{}
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		var sum backup.Sum
		if sum.UnmarshalText([]byte(strings.TrimPrefix(o.Name, prefix))) == nil {
			all[sum] = true
		}
	}
	return all, nil
}

// checkFiles returns an ErrDamaged if a file of a base is not among those that are there.
func (s *Store) checkFiles(m *backup.Manifest, there map[backup.Sum]bool) error {
	if i := slices.IndexFunc(m.Files, func(f backup.File) bool { return !there[f.Sum] }); i >= 0 {
		return firn.Errorf(firn.ErrDamaged, "the object %s of the base %s is missing", s.url(s.fileName(m.Files[i].Sum)), m.Name)
	}
	return nil
}

// wholeManifest returns a base's manifest, and an ErrDamaged if it or one of its files is missing.
func (s *Store) wholeManifest(ctx context.Context, b Base) (*backup.Manifest, error) {
	m, err := s.Manifest(ctx, b)
	if err != nil {
		return nil, err
	}
	there, err := s.files(ctx)
	if err != nil {
		return nil, err
	}
	return m, s.checkFiles(m, there)
}

// Copy writes the files of a base into a directory, checks each, and makes them durable. It calls
// progress with each number of bytes that has arrived, from several goroutines.
func (s *Store) Copy(ctx context.Context, m *backup.Manifest, dir string, progress func(bytes int64)) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(filesAtOnce)
	for _, f := range m.StoreFiles() {
		g.Go(func() error {
			to, err := diskfs.Private.Create(diskfs.Private.PathJoin(dir, f.Name), vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			if err = s.CheckFile(ctx, f, to, progress); err == nil {
				err = to.Sync()
			}
			return cmp.Or(err, to.Close())
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return diskfs.SyncDir(diskfs.Private, dir)
}

// CheckFile copies one file of a base to w. The error is an ErrDamaged if it is missing or has changed.
func (s *Store) CheckFile(ctx context.Context, f backup.File, w io.Writer, progress func(bytes int64)) error {
	from, err := s.open(ctx, s.fileName(f.Sum))
	if err != nil {
		return err
	}
	defer from.Close()
	hash := sha256.New()
	n, err := io.Copy(io.MultiWriter(hash, counter(progress), w), io.LimitReader(from, f.Bytes+1))
	if err == nil && (n != f.Bytes || backup.Sum(hash.Sum(nil)) != f.Sum) {
		return s.errDamaged(s.fileName(f.Sum), "its bytes do not have the SHA-256 in its name")
	}
	return err
}

// counter is a writer that reports how much it is given.
type counter func(bytes int64)

func (c counter) Write(p []byte) (int, error) {
	c(int64(len(p)))
	return len(p), nil
}
