package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/shell"
)

// recordInBackups writes erasures to the locations of this user's single backups, so that a restore of
// those repeats them.
func (s *session) recordInBackups(made []firn.Erasure) error {
	remembered, err := s.allRememberedBackups()
	if err != nil || len(remembered) == 0 || len(made) == 0 {
		return err
	}
	s.patience.Moved()
	status, err := s.db.Status(s.ctx, s.address())
	s.patience.Rest() // a bucket has its own limits
	if err != nil {
		return fmt.Errorf("the erasure is made, but not recorded beside the backups; run the command again: %w", err)
	}
	isOwn := func(r rememberedBackups) bool {
		return r.History == status.History && !status.CopiedAt.After(r.CopiedAt)
	}
	byLocation := map[string]rememberedBackups{}
	for _, r := range remembered {
		if r.Cluster == status.Cluster && !isOwn(byLocation[r.Location]) {
			byLocation[r.Location] = r
		}
	}
	var failures []error
	for _, location := range slices.Sorted(maps.Keys(byLocation)) {
		r := byLocation[location]
		backUp := "firn backup create " + (&bucketHistory{Options: r.access()}).arguments(r.Location)
		if !isOwn(r) {
			fmt.Fprintf(s.err, "warning: the erasure is not recorded in %s, because this cluster was restored, recovered or copied, and has no backup there yet. If it is production, and not a drill, run: %s\n", r.Location, backUp)
		} else if err := r.addErasures(s, made); err != nil {
			failures = append(failures, firn.Errorf(firn.ErrUnavailable, "the erasure is made, but a restore from %s would undo it, because it cannot be recorded there (%v). "+
				"Repeat the erasure once that works, or run %s. If those backups are gone, run: firn backup forget %s", r.Location, err, backUp, shell.Quote(r.Location)))
		} else {
			fmt.Fprintf(s.err, "recorded in %s, so a restore of those backups repeats the erasure\n", r.Location)
		}
	}
	return errors.Join(failures...)
}

func (r *rememberedBackups) access() bucket.Options {
	return bucket.Options{URL: r.Location, Endpoint: r.Endpoint, KeyFile: r.KeyFile}
}

// addErasures creates no location: an empty one may be a share that is not mounted.
func (r *rememberedBackups) addErasures(s *session, made []firn.Erasure) error {
	if slices.ContainsFunc(made, func(e firn.Erasure) bool { return e.Stream == "" && len(e.Rules) == 0 }) {
		return errors.New("this user may not read the erasure's rules")
	}
	if !bucket.IsURL(r.Location) {
		place, err := backup.Open(diskfs.Private, r.Location)
		if errors.Is(err, firn.ErrNotFound) {
			return errors.New("it holds no backups")
		} else if err != nil {
			return err
		}
		if err := place.CheckCluster(r.Cluster); err != nil {
			return err
		}
		return place.AddErasures(r.History, made)
	}
	b, err := s.openBucket(r.access())
	if err != nil {
		return err
	}
	store, err := continuous.Open(s.ctx, b, r.History.String())
	if err != nil {
		return err
	}
	return store.AddErasures(s.ctx, made)
}
