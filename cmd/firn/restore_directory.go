package main

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server"
)

// planRestore chooses the backup that is cut back to the point, and says so.
func (d backupDirectory) planRestore(s *session, o *restoreOptions, at firn.Point, given knownErasures) (*restorePlan, error) {
	place, err := backup.Open(diskfs.Private, string(d))
	if err != nil {
		return nil, err
	}
	chosen := backup.Chosen{}
	if at.IsZero() {
		chosen.Cut, err = place.Find(o.name)
	} else {
		chosen, err = place.Choose(at, o.name)
	}
	if err != nil {
		return nil, err
	}
	m := chosen.Cut
	if o.dryRun { // a restore finds out by reading the files
		if err := backup.CheckComplete(s.ctx, place.Storage(), m); err != nil {
			return nil, err
		}
	}
	known, err := erasuresInDirectory(place, m, given)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(s.err, "restoring backup %s, taken %s from node %s: up to position %d, %s in %s, to %s\n",
		m.Name, output.Time("", m.Taken).Text, m.Node, m.Position, plural(uint64(m.Bytes()), "byte"), plural(uint64(len(m.Files)), "file"), o.to)
	if !at.IsZero() {
		groups := "where they stand in that backup, since there is none from before"
		if chosen.Before != nil {
			groups = "where they stood in backup " + chosen.Before.Name
		}
		fmt.Fprintf(s.err, "as of %v; consumer groups begin %s\n", at, groups)
	}
	source := server.RestoreOptions{At: at, Fill: func(dir string) error {
		show, total := s.progress("restore", func() {}), uint64(m.StoreBytes())
		return place.Copy(s.ctx, m, diskfs.Private, dir, func(done int64) { show(uint64(done), total) })
	}}
	if chosen.Before != nil {
		source.Before = func(dir string) error { return place.Link(s.ctx, chosen.Before, diskfs.Private, dir) }
	}
	if len(m.Archived) > 0 {
		source.Archive = place.Archive(m)
	}
	return &restorePlan{base: m, erasures: known, source: source}, nil
}
