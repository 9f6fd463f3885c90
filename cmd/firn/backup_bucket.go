package main

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
)

func (o *backupOptions) runOnBucket(c *console, cmd *cobra.Command) error {
	switch {
	case o.list:
		return c.local(cmd, func(s *session) error { return runBucketBackupList(s, o.bucket) })
	case o.verify:
		return c.local(cmd, func(s *session) error { return runBucketBackupVerify(s, o.bucket) })
	}
	return c.connected(cmd, func(s *session) error { return runBackupToBucket(s, o) })
}

func runBackupToBucket(s *session, o *backupOptions) error {
	b, err := bucket.Open(o.bucket)
	if err != nil {
		return err
	}
	if err := o.checkRight(s); err != nil {
		return err
	}
	status, err := s.db.Status(s.ctx, s.address())
	if err != nil {
		return err
	}
	erasures, began, err := o.clusterErasures(s)
	if err != nil {
		return err
	}
	s.patience.Rest() // the bucket has its own limits
	store, err := continuous.Create(s.ctx, b, status.Cluster, status.History)
	if err != nil {
		return err
	}
	if err := store.AddErasures(s.ctx, erasures); err != nil {
		return err
	}
	taking, err := store.Take(s.ctx, "")
	if err != nil {
		return err
	}
	node := lastNodeInBucket(s, store)
	s.patience.Moved()
	m, err := o.receive(s, backupAddress(s, node), began, taking)
	if err != nil {
		return err
	}
	s.patience.Rest()
	return o.finish(s, m, taking.Copied, taking.Shared, func(newest int) ([]string, error) { return store.KeepSingle(s.ctx, newest, s.now()) })
}

// lastNodeInBucket returns the node of the newest backup, "" if that is not known.
func lastNodeInBucket(s *session, store *continuous.Store) string {
	bases, err := store.Bases(s.ctx)
	if err != nil || len(bases) == 0 {
		return ""
	}
	m, err := store.Manifest(s.ctx, bases[len(bases)-1])
	if err != nil {
		return ""
	}
	return m.Node
}

// eachBase visits the bases of all histories in a bucket. It returns the damage of their manifests.
func eachBase(s *session, o bucket.Options, visit func(*continuous.Store, *backup.Manifest) error) (faults []string, _ error) {
	b, err := bucket.Open(o)
	if err != nil {
		return nil, err
	}
	stores, err := openHistories(s, b)
	if err != nil {
		return nil, err
	}
	for _, store := range stores {
		bases, err := store.Bases(s.ctx)
		if err != nil {
			return nil, err
		}
		for _, base := range bases {
			m, err := store.Manifest(s.ctx, base)
			if err == nil {
				err = visit(store, m)
			}
			if errors.Is(err, firn.ErrDamaged) {
				faults = append(faults, err.Error())
			} else if err != nil {
				return nil, err
			}
		}
	}
	return faults, nil
}

func runBucketBackupList(s *session, o bucket.Options) error {
	faults, err := eachBase(s, o, func(_ *continuous.Store, m *backup.Manifest) error { return s.print.Row(manifestFields(m)...) })
	for _, fault := range faults {
		fmt.Fprintf(s.err, "firn: %s\n", fault)
	}
	if len(faults) > 0 {
		return firn.Errorf(firn.ErrDamaged, "a manifest in %s cannot be read", o.URL)
	}
	return err
}

func runBucketBackupVerify(s *session, o bucket.Options) error {
	type object struct {
		store *continuous.Store
		sum   backup.Sum
	}
	var objects []object
	files := map[object]backup.File{} // backups share them
	archived := map[*continuous.Store][]string{}
	var backups int
	var done, total uint64
	faults, err := eachBase(s, o, func(store *continuous.Store, m *backup.Manifest) error {
		backups++
		archived[store] = slices.Compact(slices.Sorted(slices.Values(append(archived[store], m.ObjectsInBucket()...))))
		for _, f := range m.Files {
			key := object{store, f.Sum}
			if _, seen := files[key]; !seen {
				objects, files[key], total = append(objects, key), f, total+uint64(f.Bytes)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	backups += len(faults)
	for store, names := range archived {
		if err := store.CheckLayers(s.ctx, names); errors.Is(err, firn.ErrDamaged) {
			faults = append(faults, err.Error())
		} else if err != nil {
			return err
		}
	}
	show := s.progress("verify", func() {})
	for _, key := range objects {
		err := key.store.CheckFile(s.ctx, files[key], io.Discard, func(bytes int64) {
			done += uint64(bytes)
			show(done, total)
		})
		if errors.Is(err, firn.ErrDamaged) {
			faults = append(faults, err.Error())
		} else if err != nil {
			return err
		}
	}
	return s.printVerified(o.URL, backups, faults)
}
