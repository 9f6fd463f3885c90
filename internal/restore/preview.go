package restore

import (
	"context"
	"errors"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server"
)

// findEnd sets End and Refusal. The names of the objects tell where a whole backup ends. For a point
// inside the log only a replay can tell, because the log also has the appends that were refused.
func (p *Plan) findEnd(ctx context.Context) error {
	last := p.last()
	if includes(p.At, last) {
		p.End = &last
	}
	isSettled := p.End != nil && len(p.Erasures.Skipped)+len(p.ownLostErasures())+len(unchecked(p.Erasures.Repeated)) == 0
	isSettled = isSettled && (len(p.laterAccess) == 0 || !p.options.DryRun)
	leavesItToRun := p.LogObjects() > 0 && !p.options.DryRun
	if isSettled || leavesItToRun {
		return nil
	}
	found, err := p.preview(ctx)
	switch {
	case err == nil:
		p.End, p.Refusal = &continuous.Point{Position: found.Position, Time: found.Time}, found.ErasuresErr
		p.Revocations = found.Revocations
		return found.PointErr
	case ctx.Err() != nil:
		return ctx.Err()
	case !p.options.DryRun: // Run reads the same files, and knows what to advise
		return nil
	case diskfs.Refused(err), errors.Is(err, errNoTempDir), errors.Is(err, firn.ErrNoSpace):
		p.notef("warning: the dry run cannot replay the log (%v), so it has not checked the point, the erasures and the revocations; set TMPDIR to a directory with free space", err)
		return nil
	}
	return err
}

// last returns where the base and the log end.
func (p *Plan) last() continuous.Point {
	if p.Log != nil {
		return p.Log.To
	}
	return continuous.Point{Position: p.Base.Position, Time: p.Base.Time}
}

// includes reports whether a restore to a point has some event.
func includes(at firn.Point, event continuous.Point) bool {
	switch at.Kind() {
	case firn.PointPosition:
		return event.Position > 0 && event.Position == at.Position()
	case firn.PointMoment:
		return event.Position > 0 && !event.Time.After(at.Moment())
	}
	return true
}

var errNoTempDir = errors.New("cannot create a temporary directory")

// preview opens the base where it is, and fetches only the blocks that it reads. What the log adds
// goes to a temporary directory.
func (p *Plan) preview(ctx context.Context) (found server.RestorePreview, err error) {
	var disk vfs.FS = vfs.NewMem()
	o, dir := p.storeOptions(ctx), "preview"
	if o.Replay != nil {
		disk = diskfs.Private
		if dir, err = os.MkdirTemp("", "firn-dry-run-*"); err != nil {
			return found, errNoTempDir
		}
		defer func() { err = errors.Join(err, diskfs.Private.RemoveAll(dir)) }()
	}
	err = backup.Mount(ctx, p.storage, p.Base, disk, engine.DataDir(disk, dir), func(mounted vfs.FS) (err error) {
		found, err = server.PreviewRestore(ctx, mounted, dir, o)
		return err
	})
	return found, err
}
