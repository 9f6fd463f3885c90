package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
)

const (
	takenLayout  = "20060102T150405Z"
	singleSuffix = "-single"

	manifestBytesMax = 256 << 20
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

// wholeManifest returns a base's manifest, and an ErrDamaged if it or one of its files is missing.
func (s *Store) wholeManifest(ctx context.Context, b Base) (*backup.Manifest, error) {
	m, err := s.Manifest(ctx, b)
	if err != nil {
		return nil, err
	}
	return m, backup.CheckComplete(ctx, s, m)
}
