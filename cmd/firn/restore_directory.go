package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server"
)

// planRestore chooses the backup that is cut back to the point, and says so.
func (d backupDirectory) planRestore(s *session, o *restoreOptions, at firn.Point, known knownErasures) (*restorePlan, error) {
	place, err := backup.Open(diskfs.Private, string(d))
	if err != nil {
		return nil, err
	}
	chosen := backup.Chosen{}
	if at.IsZero() {
		chosen.Cut, err = place.FindIn(o.from.id, o.name)
	} else {
		chosen, err = place.ChooseIn(o.from.id, at, o.name)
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
	if o.name == "" && o.from.id == "" {
		heading := fmt.Sprintf("warning: the newest backup is of the history %v; --history ID restores one of the others:", m.History)
		if err := s.nameOtherHistories(heading, place, m.History); err != nil {
			return nil, err
		}
	}
	kept, until, err := place.KeptErasures(m)
	if err != nil {
		return nil, err
	}
	if known.files == "" {
		if err := s.warnOfOldList(place, m.History, until); err != nil {
			return nil, err
		}
	}
	if err := known.choose(s, m.History, kept, until); err != nil {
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

// warnOfOldList warns if a later backup may have erasures that the directory's list lacks.
func (s *session) warnOfOldList(place *backup.Place, history firn.ID, until time.Time) error {
	list, err := place.List()
	for _, b := range slices.Backward(list) {
		if b.Err == nil && b.History == history && !b.Local && b.Taken.After(until) {
			fmt.Fprintf(s.err, "warning: the list of erasures is missing or older than the backup %s, so a restore of an earlier one may serve erased values; "+
				"save firn erase list -o json from the cluster or a restore of that backup, and give it to firn restore with --erasures\n", b.Name)
			break
		}
	}
	return err
}

// nameOtherHistories lists a directory's other histories, if it has any, under a heading.
func (s *session) nameOtherHistories(heading string, place *backup.Place, own firn.ID) error {
	list, err := place.List()
	if err != nil {
		return err
	}
	named := map[firn.ID]bool{own: true}
	for _, b := range slices.Backward(list) {
		if b.Err == nil && !named[b.History] {
			named[b.History] = true
			heading += fmt.Sprintf("\n  %v  newest backup %s, up to position %d", b.History, b.Name, b.Position)
		}
	}
	if len(named) > 1 {
		fmt.Fprintln(s.err, heading)
	}
	return nil
}
