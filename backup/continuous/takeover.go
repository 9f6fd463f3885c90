package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/sleep"
)

// Claim makes this cluster the owner of its bucket on a person's word. It deletes what another cluster
// has written to its history, and makes that one and all other histories refuse changes. It returns the
// effects, once the bucket can restore this cluster. With dry it changes nothing. It must be called on
// the leader, and can be repeated.
func (b *Backer) Claim(ctx context.Context, dry bool) (effects []string, _ error) {
	term, _, err := b.replica.Leadership()
	if err != nil {
		return nil, err
	}
	t := &takeover{owner: newOwner(b.env, term, 0)}
	if t.store, err = b.openHistory(ctx, func(context.Context) error { return nil }); err != nil {
		return nil, err
	}
	if err := t.survey(ctx); err != nil {
		return nil, err
	}
	if dry {
		return t.effects(), nil
	}
	if err := b.betweenLeads(ctx, t.run); err != nil {
		return nil, err
	}
	b.Logger.Warn("this cluster was declared the owner of its history in the bucket", "effects", t.effects())
	if err := t.replaceOthers(ctx); err != nil {
		return nil, err
	}
	return t.effects(), b.awaitRestorable(ctx, term)
}

// takeover is one run of [Backer.Claim]. survey sets its fields.
type takeover struct {
	*owner
	markers writers
	record  bucketRecord

	fork       uint64 // the backups after this index are deleted
	common     Point  // the end of the log that stays
	last       Point  // the end of the log that is deleted
	logObjects int
	bases      []Base
	erasures   []firn.Erasure
	receipts   []receipt
}

// survey finds what is not proved to be this cluster's.
func (t *takeover) survey(ctx context.Context) (err error) {
	*t = takeover{owner: t.owner}
	if t.markers, t.record, err = t.read(ctx); err != nil {
		return err
	}
	t.fork = t.forkByClaims()
	if err := t.surveyLog(ctx); err != nil {
		return err
	}
	if err := t.surveyBases(ctx); err != nil {
		return err
	}
	return t.surveyErasures(ctx)
}

// forkByClaims returns the last index up to which the claims allow the backups to be this cluster's.
func (t *takeover) forkByClaims() uint64 {
	fork := ^uint64(0)
	if n := len(t.record.Claims); n > 0 && t.record.Claims[n-1].End > 0 {
		fork = t.record.Claims[n-1].End
	}
	for _, m := range t.markers {
		isForeign := m.kind == claimMarker && !t.record.hasClaim(m.id)
		isInterrupted := m.kind == conflictMarker && m.index > 0 // an earlier takeover
		if isForeign || isInterrupted {
			fork = min(fork, m.index)
		}
	}
	return fork
}

func (t *takeover) surveyLog(ctx context.Context) error {
	var kept []logObject // the newest ones
	for o, err := range t.store.logAfter(ctx, 0) {
		if err != nil {
			return err
		}
		own, err := t.matchesName(&o)
		if err != nil {
			return err
		}
		if own && o.last <= t.fork {
			kept = append(kept[max(0, len(kept)+1-tailObjectsMax):], o)
		} else {
			t.reject(&o)
		}
	}
	for _, o := range slices.Backward(kept) { // entries without events differ only in their bytes
		differs, err := t.differsFromRaftLog(ctx, &o)
		if err != nil {
			return err
		}
		if differs || o.last > t.fork || !o.marked && t.logObjects > 0 {
			t.reject(&o)
			continue
		}
		t.common = Point{o.position, record.Time(o.micros)}
		break
	}
	return nil
}

func (t *takeover) reject(o *logObject) {
	t.fork, t.logObjects = min(t.fork, o.last-1), t.logObjects+1
	if o.position > t.last.Position {
		t.last = Point{o.position, record.Time(o.micros)}
	}
}

func (t *takeover) surveyBases(ctx context.Context) error {
	all, err := t.store.Bases(ctx)
	if err != nil {
		return err
	}
	for _, b := range all {
		own, err := t.matchesBase(ctx, b)
		if err != nil && !errors.Is(err, firn.ErrDamaged) {
			return err
		}
		if !own || b.Index > t.fork {
			t.bases = append(t.bases, b)
		}
	}
	return nil
}

func (t *takeover) surveyErasures(ctx context.Context) error {
	stored, err := t.store.getErasures(ctx, t.store.ID)
	if err != nil {
		return err
	}
	receipts, err := t.store.receipts(ctx, t.store.ID)
	if err != nil {
		return err
	}
	own, err := t.Erasures(ctx, 0)
	if err != nil {
		return err
	}
	isOwn := map[firn.ID]bool{}
	for i := range own {
		isOwn[own[i].ID] = true
	}
	t.receipts = slices.DeleteFunc(receipts, func(r receipt) bool { return r.origin != t.store.ID || isOwn[r.erasure] })
	for _, k := range stored {
		isHandedOn := k.Origin != t.store.ID || k.Unencrypted
		if k.Err == nil && !isHandedOn && !isOwn[k.Erasure.ID] {
			t.erasures = append(t.erasures, k.Erasure)
		}
	}
	return nil
}

// isContested reports whether another cluster has written, and so may still be writing.
func (t *takeover) isContested() bool {
	return t.logObjects+len(t.bases)+len(t.markers.foreignTo(&t.record))+len(t.markers.of(conflictMarker)) > 0
}

func (t *takeover) effects() []string {
	all := []string{fmt.Sprintf("this cluster owns the history %v in %s, and every other cluster with that history refuses changes", t.store.ID, t.Bucket)}
	if t.record.Replaced.ends(&t.record) {
		all = append(all, "this cluster accepts changes again")
	}
	for _, h := range t.store.relatives() {
		all = append(all, fmt.Sprintf("the nodes of the history %v refuse changes; its backups stay", h.ID))
	}
	if len(t.markers.of(objectionMarker)) > 0 {
		all = append(all, "nothing is kept for the cluster that was refused")
	}
	if !t.isContested() {
		return all
	}
	if t.logObjects > 0 {
		all = append(all, fmt.Sprintf("the bucket's log after %v is deleted; it ends at %v", t.common, t.last))
	}
	for _, b := range t.bases {
		all = append(all, fmt.Sprintf("the base backup %s is deleted", b.Name))
	}
	for _, e := range t.erasures {
		all = append(all, fmt.Sprintf("the erasure of the %s is deleted, because this cluster did not perform it; erase again if the request was real", e.Target()))
	}
	return all
}

// run begins a new epoch with a conflict, which stops all writers until the end. So an interrupted
// takeover leaves nothing that passes for proved.
func (t *takeover) run(ctx context.Context) error {
	epoch := max(t.record.Epoch+1, t.markers.epoch()+1, t.record.Replaced.Epoch, t.markers.replacement().Epoch)
	stop := writerMarker{kind: conflictMarker, epoch: epoch, index: t.fork, position: t.common.Position, id: firn.NewID()}
	if t.isContested() {
		if err := t.store.putWriter(ctx, stop); err != nil {
			return err
		}
		lease := cmp.Or(t.markers.lease(), leaseMax)
		if err := sleep.For(ctx, lease+lease/3); err != nil { // with some time for the other's last upload
			return err
		}
		if err := t.survey(ctx); err != nil {
			return err
		}
		if err := t.removeForeign(ctx); err != nil {
			return err
		}
	}
	if err := t.store.removeAll(ctx, t.store.endsPrefix()); err != nil { // they may be the other cluster's
		return err
	}
	markers, r, err := t.read(ctx)
	if err != nil {
		return err
	}
	applied, _ := t.Engine.Applied()
	r.Epoch, r.Dir, r.MovedAt, r.ClaimedAt = stop.epoch, t.soleDir(), time.Time{}, t.Now()
	r.resetExtent(t.Bucket.String()) // some of the cluster's own backups may have been deleted
	id := r.addClaim(t.term, markers)
	if err := r.save(ctx, t.Engine, t.replica, t.term); err != nil {
		return err
	}
	if err := t.store.putWriter(ctx, writerMarker{kind: claimMarker, epoch: r.Epoch, index: applied, lease: t.lease(), id: id}); err != nil {
		return err
	}
	return t.store.removeWriters(ctx, markers)
}

func (t *takeover) removeForeign(ctx context.Context) error {
	if _, err := t.store.removeBases(ctx, time.Time{}, func([]Base) []Base { return t.bases }); err != nil {
		return err
	}
	prefix := t.store.ID.String() + logDir
	err := t.store.removeWhile(ctx, prefix, func(listed bucket.Object) (remove, more bool) {
		o, ok := parseLogName(strings.TrimPrefix(listed.Name, prefix))
		return ok && o.last > t.fork, true
	})
	if err != nil {
		return err
	}
	for _, r := range t.receipts { // first, so that no erasure looks lost
		if err := t.Bucket.Delete(ctx, r.name(t.store.ID)); err != nil {
			return err
		}
	}
	for _, e := range t.erasures {
		if err := t.Bucket.Delete(ctx, erasureName(t.store.ID, e.ID)); err != nil {
			return err
		}
	}
	// The collector would spare these as the uploads of a later leader.
	for o, err := range t.Bucket.List(ctx, t.store.ID.String()+layersDir, "") {
		if err != nil {
			return err
		}
		if term, _ := t.store.termOf(o.Name); term > t.term {
			if err := t.store.putNotice(ctx, notice{o.Name, t.Now()}); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitRestorable has a base taken, and waits for it. So the newest state does not depend on the
// log around the fork.
func (b *Backer) awaitRestorable(ctx context.Context, term uint64) error {
	applied, _ := b.Engine.Applied()
	var asked *lead
	for {
		if now, _, err := b.replica.Leadership(); err != nil || now != term {
			return errNotLeading
		}
		if l := b.leading(); l != nil {
			if slices.ContainsFunc(l.knownBases(), func(base Base) bool { return base.Index >= applied }) {
				return l.awaitUpload(ctx)
			}
			if trouble := firstMessage(l.failure(owning), l.failure(shipping), l.failure(maintaining)); trouble != "" {
				return firn.Errorf(firn.ErrConflict, "the history is claimed, but has no new base backup yet: %s; see firn bucket status", trouble)
			}
			if l != asked {
				asked = l
				l.wantBase("this cluster has claimed the history")
			}
		}
		if err := sleep.For(ctx, hurriedPause); err != nil {
			return err
		}
	}
}
