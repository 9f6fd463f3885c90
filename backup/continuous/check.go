package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// The leader checks the bucket every minute, and after each base:
//
//  1. It reads the marker, which proves the cluster and the key.
//  2. It lists what a restore depends on (inspection.go), of a long log only a part (check_log.go).
//  3. It opens the objects that are new or whose size or time has changed (check_objects.go).
//  4. It uploads a lost marker or erasure again, and asks the maintainer for a base if one is needed.
//     It also rewrites the erasures that have no checksum (erasures_unchecked.go).
//  5. It replaces what the leader knows of the bucket, from which the status is derived.
const (
	checkPause   = time.Minute
	checkOverdue = 3 * checkPause
)

// checker is a task of its own, so that a long upload delays no check.
type checker struct {
	*env
	lead *lead

	checkedAt time.Time
	serial    uint64 // of the bases, at the last check

	verdicts       verdicts
	knowsLog       bool // all of it was listed once
	whole, recent  logCursor
	erasureKeys    backup.ErasureKeys
	erasures       []firn.ID // of the store, the oldest first
	unrepairedLoss error     // for which the newest state cannot be restored

	checksumsRefusedAt time.Time
}

func (l *lead) checkTask() task.Task {
	c := &checker{env: l.env, lead: l, verdicts: verdicts{byName: map[string]verdict{}}, erasureKeys: backup.ErasureKeys{}}
	// Term task: Checks the bucket every minute, and repairs what it can.
	// If it fails: Lost objects go unnoticed. The status shows a warning.
	return task.Task{
		Name: "backup-check", Step: c.step, Retry: sleep.Backoff{Min: 2 * l.tick(), Max: checkPause / 4}, Warning: "the bucket cannot be checked",
		Report: func(err error) { l.publish(func(r *report) { r.CheckFailure = firstMessage(err) }) },
	}
}

// errBasesChanged ends a check beside which a base was added or removed. What it has missed may
// just have expired.
var errBasesChanged = errors.New("the bases have changed")

func (c *checker) step(ctx context.Context) (task.Next, error) {
	now, serial := c.Now(), c.lead.basesSerial.Load()
	if now.Sub(c.checkedAt).Abs() < checkPause && serial == c.serial {
		return task.Skip(c.tick()), nil
	}
	err := c.check(ctx, now, serial)
	if errors.Is(err, errBasesChanged) {
		return task.Skip(c.tick()), nil
	}
	if err == nil {
		c.checkedAt, c.serial = now, serial
	}
	return task.After(c.tick()), err
}

func (c *checker) check(ctx context.Context, now time.Time, serial uint64) error {
	in := c.newInspection(now, serial)
	if err := c.lead.owner.refused(); err != nil {
		return err
	}
	if err := c.checkMarker(ctx, in); err != nil {
		return err
	}
	if err := in.run(ctx); err != nil {
		return err
	}
	if err := c.publish(in); err != nil {
		return err
	}
	if err := c.repair(ctx, in); err != nil {
		return fmt.Errorf("repairing the bucket: %w", err)
	}
	c.addChecksums(ctx, in)
	c.conclude(in)
	return in.failure
}

// checkMarker bars all writes while the prefix is that of another cluster or key.
func (c *checker) checkMarker(ctx context.Context, in *inspection) error {
	s, err := openToWrite(ctx, c.Bucket, c.lead.store.History)
	if err == nil {
		in.relatives = s.relatives()
	}
	if errors.Is(err, firn.ErrDamaged) {
		in.markerFault, err = err, nil
	}
	if err == nil || errors.Is(err, firn.ErrInvalid) {
		c.lead.change(func() { c.lead.barred = err })
	}
	if errors.Is(err, firn.ErrInvalid) {
		return errors.Join(err, c.lead.checkFounding(ctx))
	}
	return err
}

// publish replaces what the leader knows by what was seen, and reports new losses.
func (c *checker) publish(in *inspection) error {
	l := c.lead
	l.mu.Lock()
	if l.basesSerial.Load() != in.serial {
		l.mu.Unlock()
		return errBasesChanged
	}
	losses := slices.Concat(in.lostBases(l.known.bases, l.expiredBefore), c.verdicts.record(in))
	for _, w := range in.windows {
		seen := w.runs(func(o *logObject) bool { return c.verdicts.isFaulty(l.store.logName(o)) })
		losses = append(losses, in.lostLog(l.known.log, w)...)
		l.known.log = l.known.log.replace(w.from, w.to, seen)
	}
	l.known.bases, l.points, l.listed = slices.Clone(in.bases), in.points(), true
	l.unfitBase, l.faulty = in.whyNewBase(), c.verdicts.faultyNames()
	in.isRestorable = l.isRestorable(l.uploaded())
	l.publish(l.describe)
	l.mu.Unlock()

	c.whole, c.recent = in.nextWhole, in.nextRecent
	if in.markerFault != nil {
		losses = append(losses, in.markerFault)
	}
	if len(losses) > 0 {
		c.reportLoss(in.now, losses)
	}
	if in.isRestorable {
		c.unrepairedLoss = nil
	}
	return nil
}

func (c *checker) reportLoss(now time.Time, losses []error) {
	loss := losses[0]
	if len(losses) > 1 {
		loss = fmt.Errorf("%w (and %d more)", loss, len(losses)-1)
	}
	c.Logger.Warn("the bucket has lost objects", "reason", loss)
	c.lead.publish(func(r *report) { r.Loss, r.LossFound = loss.Error(), now })
	c.unrepairedLoss = fmt.Errorf("the newest events cannot be restored until a new base backup is finished, because %w", loss)
}

// repair does what needs no new base.
func (c *checker) repair(ctx context.Context, in *inspection) error {
	erasures, manifests := in.faultyErasures(), in.uselessManifests()
	if in.markerFault == nil && len(erasures) == 0 && len(manifests) == 0 {
		return nil
	}
	if err := c.lead.checkAlone(ctx); err != nil {
		return err
	}
	s := c.lead.store
	if _, err := Create(ctx, c.Bucket, s.Cluster, s.ID); err != nil {
		return err
	}
	if err := c.uploadErasures(ctx, erasures); err != nil {
		return err
	}
	for _, name := range manifests {
		if err := c.Bucket.Delete(ctx, name); err != nil {
			return err
		}
		c.Logger.Info("removed a corrupt manifest from the bucket", "object", name)
	}
	return nil
}

func (c *checker) uploadErasures(ctx context.Context, faulty map[firn.ID]*dependency) error {
	if len(faulty) == 0 {
		return nil
	}
	all, err := c.Erasures(ctx, 0)
	if err != nil {
		return err
	}
	lost := slices.DeleteFunc(all, func(e firn.Erasure) bool { return faulty[e.ID] == nil })
	if err := c.lead.store.putErasures(ctx, c.lead.store.ID, lost); err != nil {
		return err
	}
	for _, d := range faulty {
		d.fault = nil
		delete(c.verdicts.byName, d.name)
	}
	return nil
}

// conclude reports the faults that are left, and the time of the check.
func (c *checker) conclude(in *inspection) {
	archive, erasure, key := in.archiveFault(), in.erasureFault(), in.keyFault()
	blocking := cmp.Or(archive, erasure, c.unrepairedLoss)
	c.lead.change(func() {
		c.lead.failures[unreadable] = archive
		c.lead.publish(func(r *report) {
			r.Fault, r.Unopened = firstMessage(blocking, key), in.unopened
			if in.failure != nil {
				return
			}
			r.Checked = in.now
			if in.isRestorable && blocking == nil {
				r.Intact = in.now
			}
		})
	})
}
