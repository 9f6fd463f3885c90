package continuous

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
)

// unfinishedLasts is how long a file that no manifest names may belong to a base that is being taken.
const unfinishedLasts = 24 * time.Hour

// removeBefore makes a base the oldest one. It removes the bases and the log before it, and files
// that nothing needs and that were written before a time. If the base is not whole it removes nothing.
func (s *Store) removeBefore(ctx context.Context, oldest Base, written time.Time) error {
	if _, err := s.wholeManifest(ctx, oldest); err != nil {
		return err
	}
	if _, err := s.removeBases(ctx, written, func(all []Base) []Base {
		return slices.DeleteFunc(all, func(b Base) bool { return compareBases(b, oldest) >= 0 })
	}); err != nil {
		return err
	}
	prefix := s.ID.String() + logDir
	return s.removeAndConfirm(ctx, prefix, func(listed bucket.Object) (remove, more bool) {
		o, ok := parseLogName(strings.TrimPrefix(listed.Name, prefix))
		return ok, !ok || o.last <= oldest.Index
	})
}

// removeBases removes the chosen bases, and then each file that no other names: if one of those
// did, or if it was written before a time.
func (s *Store) removeBases(ctx context.Context, written time.Time, choose func([]Base) []Base) (gone []string, err error) {
	all, err := s.Bases(ctx)
	if err != nil {
		return nil, err
	}
	chosen := choose(slices.Clone(all))
	needed := map[backup.Sum]bool{} // false: only chosen bases name it
	for _, b := range all {
		stays := !slices.Contains(chosen, b)
		m, err := s.Manifest(ctx, b)
		if err != nil && stays {
			return nil, err // it may need any file
		}
		for i := 0; err == nil && i < len(m.Files); i++ {
			needed[m.Files[i].Sum] = needed[m.Files[i].Sum] || stays
		}
	}
	for _, b := range chosen {
		if err := s.bucket.Delete(ctx, s.baseName(b)); err != nil {
			return gone, err
		}
		s.heads.Delete(b.Name)
		gone = append(gone, b.Name)
	}
	if all, err = s.Bases(ctx); err != nil {
		return gone, err
	}
	if i := slices.IndexFunc(all, func(b Base) bool { return slices.Contains(chosen, b) }); i >= 0 {
		return nil, s.errNotDeleted(s.baseName(all[i]))
	}
	prefix := s.ID.String() + filesDir
	return gone, s.removeAndConfirm(ctx, prefix, func(o bucket.Object) (remove, more bool) {
		var sum backup.Sum
		isFile := sum.UnmarshalText([]byte(strings.TrimPrefix(o.Name, prefix))) == nil
		isNeeded, named := needed[sum]
		return isFile && !isNeeded && (named || o.Modified.Before(written)), true
	})
}

// expire keeps the newest base that is older than the retention, and all after it.
func (m *maintainer) expire(ctx context.Context) error {
	now, keep := m.Now(), m.keep()
	old := slices.DeleteFunc(m.lead.knownBases(), func(b Base) bool { return now.Sub(b.Taken) < keep })
	if len(old) == 0 || m.usesEarlierFlags() || old[len(old)-1].Name == m.oldest || now.Sub(m.expiredAt) < min(checkEvery, keep) {
		return nil
	}
	var err error
	if len(old) > 1 {
		err = m.readBase(ctx, old[len(old)-1])
	}
	if err == nil {
		err = m.removeBefore(ctx, old[len(old)-1], now.Add(-unfinishedLasts))
	}
	switch {
	case !errors.Is(err, firn.ErrDamaged):
		return err
	case len(old) == 1: // no base is overdue, and the check reports the loss
		m.expiredAt = now
		return nil
	}
	return fmt.Errorf("%w. Earlier backups stay until an intact base backup is older than --bucket-keep, and may outlast the dates of erasures; "+
		"wait, put the object back, or delete all old backups with firn scavenge --purge --drop-backups", err)
}

// baseReading is how far a base has been read. An expiry that fails is repeated every minute, and must
// not download the base each time.
type baseReading struct {
	base       Base
	began      time.Time
	intact     int // files, from the first
	wasCorrupt bool
}

// readBase reads all files of a base that is about to replace earlier ones. If one is corrupt it asks
// for a new base, which repairs the files that it shares.
func (m *maintainer) readBase(ctx context.Context, b Base) error {
	manifest, err := m.lead.store.wholeManifest(ctx, b)
	if err != nil {
		return err
	}
	r := &m.reading
	if r.base != b || m.Now().Sub(r.began) > baseEvery {
		*r = baseReading{base: b, began: m.Now()}
	}
	for ; r.intact < len(manifest.Files); r.intact++ {
		err := backup.CheckFile(ctx, m.lead.store, manifest.Files[r.intact])
		if errors.Is(err, firn.ErrDamaged) && !r.wasCorrupt {
			r.wasCorrupt = true
			m.lead.wantBase("a file of a base is corrupt")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m *maintainer) removeBefore(ctx context.Context, oldest Base, written time.Time) error {
	if err := m.lead.checkAlone(ctx); err != nil {
		return err
	}
	m.lead.change(func() { m.lead.expiredBefore = oldest })
	err := m.lead.store.removeBefore(ctx, oldest, written)
	m.lead.noteRemoval(ctx, err)
	if err != nil {
		return fmt.Errorf("removing old backups: %w", err)
	}
	m.Logger.Info("removed expired backups from the bucket", "base", oldest.Name, "keep", durationText(m.keep()))
	m.oldest, m.expiredAt = oldest.Name, m.Now()
	m.lead.changeBases(func(known *inventory) {
		known.bases = slices.DeleteFunc(known.bases, func(b Base) bool { return compareBases(b, oldest) < 0 })
	})
	return nil
}
