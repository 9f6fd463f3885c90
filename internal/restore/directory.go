package restore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/restore/target"
)

// chooseInDirectory finds the backup that is cut back to the point.
func (p *Plan) chooseInDirectory(ctx context.Context, from Source) (err error) {
	o := &p.options
	if p.place, err = backup.Open(diskfs.Private, from.Dir); errors.Is(err, firn.ErrNotFound) && isEmptyDirectory(from.Dir) {
		return target.NoBackupsError{Err: err}
	} else if err != nil {
		return err
	}
	var chosen backup.Chosen
	if o.At.IsZero() {
		chosen.Cut, err = p.place.FindIn(from.History, o.Backup)
	} else {
		chosen, err = p.place.Choose(from.History, o.At, o.Backup)
	}
	if err != nil {
		return err
	}
	p.storage, p.Base, p.Groups, p.At, p.Layers = p.place.Storage(), chosen.Cut, chosen.Before, o.At, CopyLayers
	if err := backup.CheckComplete(ctx, p.storage, p.Base); err != nil {
		return err
	}
	if p.Groups != nil {
		if err := p.checkGroups(ctx, from.Dir); err != nil {
			return err
		}
	}
	list, err := p.place.List()
	if err != nil {
		return err
	}
	if others := OtherHistories(list, p.Base.History); others != "" && o.Backup == "" && from.History == "" {
		p.notef("warning: the newest backup is of the history %v; --history ID restores one of the others:%s", p.Base.History, others)
	}
	for _, b := range list {
		switch {
		case b.Err == nil:
		case !o.At.IsZero():
			p.notef("warning: the backup %s is left out (%v)", b.Name, b.Err)
		case o.Backup == "" && p.Base.Local:
			p.notef("warning: the backup %s is left out (%v); it may have more events than %s, which was taken with --local", b.Name, b.Err, p.Base.Name)
		}
	}
	if err := p.warnOfCopies(ctx, list); err != nil {
		return err
	}
	kept, until, err := p.place.KeptErasures(p.Base)
	if err != nil {
		return err
	}
	if len(o.Erasures) == 0 {
		p.note(StaleListWarning(list, p.Base.History, until))
	}
	if err := p.chooseErasures(kept, until); err != nil {
		return err
	}
	return p.chooseRevocationsInDirectory(ctx, list)
}

// checkGroups reads the groups of the older backup, whose files Run does not check.
func (p *Plan) checkGroups(ctx context.Context, dir string) error {
	err := backup.CheckComplete(ctx, p.storage, &backup.Manifest{Name: p.Groups.Name, Files: p.Groups.StoreFiles()})
	if err == nil {
		err = backup.Mount(ctx, p.storage, p.Groups, vfs.NewMem(), "groups", func(mounted vfs.FS) error {
			_, err := engine.ReadGroups(mounted, "groups")
			return err
		})
	}
	if errors.Is(err, firn.ErrDamaged) && p.Groups.Name != p.Base.Name {
		return fmt.Errorf("%w. Consumer groups would continue from the backup %s; to restore without it, move %s away", err, p.Groups.Name, filepath.Join(dir, "backups", p.Groups.Name))
	}
	return err
}

// StaleListWarning warns if a later backup may have erasures that a directory's list lacks. The list
// is complete until some time. The result is "" if it is recent enough.
func StaleListWarning(list []backup.Listed, history firn.ID, until time.Time) string {
	for _, b := range slices.Backward(list) {
		if b.Err == nil && b.History == history && !b.Local && b.Taken.After(until) {
			return fmt.Sprintf("warning: the list of erasures is missing or older than the backup %s, so a restore of an earlier one may serve erased values; "+
				"save firn erase list -o json from the cluster or a restore of that backup, and pass it to firn restore with --erasures", b.Name)
		}
	}
	return ""
}

// OtherHistories describes each history but one on an indented line of its own.
func OtherHistories(list []backup.Listed, own firn.ID) string {
	var lines strings.Builder
	named := map[firn.ID]bool{own: true}
	for _, b := range slices.Backward(list) {
		if b.Err == nil && !named[b.History] {
			named[b.History] = true
			fmt.Fprintf(&lines, "\n  %v  newest backup %s, up to position %d", b.History, b.Name, b.Position)
		}
	}
	return lines.String()
}
