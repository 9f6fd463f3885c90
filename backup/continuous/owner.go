package continuous

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// claimsEvery is how often a leader lists the claims: ten seconds, unless it uploads more often
// than once a second.
func (e *env) claimsEvery() time.Duration { return 10 * e.tick() }

// tailEvery is how often it compares the newest backups, which finds a writer that makes no claims.
func (e *env) tailEvery() time.Duration { return 4 * e.claimsEvery() }

// lease is for how long a listing of the claims permits writes.
func (e *env) lease() time.Duration { return e.claimsEvery() * 3 / 2 }

const leaseMax = 15 * time.Second

// owner keeps a leader's proof that the history is its cluster's own; see proof.go. Every write and
// delete of the leader passes [owner.permit].
type owner struct {
	term      uint64
	location  *location   // nil in a takeover, which proves nothing
	lostClaim atomic.Bool // its claim was gone, and was written again

	checking *semaphore.Weighted // is held during a check, and guards the next group
	prover
	isWriter bool          // it has proved the history its own
	position firn.Position // up to which the backups were seen to be its own

	mu        sync.Mutex
	end       uint64 // of the backups, when they were last compared
	leaseEnds time.Time
	quietAt   time.Time // when a running cluster that the claim has displaced has had the time to say so
	claim     firn.ID   // zero: it has none in the bucket
	objected  bool
	refusal   error // is final for this term, unless firn bucket claim overrules it
}

func newOwner(e *env, term, uploaded uint64) *owner {
	return &owner{prover: prover{env: e}, term: term, end: uploaded, checking: semaphore.NewWeighted(1)}
}

// permit returns an error unless the leader may change the bucket at this moment.
func (o *owner) permit(ctx context.Context) error {
	if _, term := o.Engine.Applied(); term > o.term { // the claim covers no entry of a later term
		return errNotLeading
	}
	o.mu.Lock()
	refusal, isLeased := o.refusal, time.Now().Before(o.leaseEnds)
	o.mu.Unlock()
	if refusal != nil || isLeased {
		return refusal
	}
	return o.check(ctx, nil)
}

// prove compares the claims and the newest backups. It returns the index at which these end.
func (o *owner) prove(ctx context.Context) (end uint64, _ error) {
	o.mu.Lock()
	from, refusal := o.end, o.refusal
	o.mu.Unlock()
	if refusal != nil {
		return 0, o.check(ctx, nil)
	}
	t, err := o.store.readTail(ctx, from)
	if err != nil {
		return 0, err
	}
	if err := o.check(ctx, &t); err != nil {
		return 0, err
	}
	if err := o.location.compare(ctx, o.store, &t); err != nil {
		return 0, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.end = t.end()
	return o.end, nil
}

// check renews the lease, or refuses. Without a tail it looks only at the claims.
func (o *owner) check(ctx context.Context, t *tail) error {
	if err := o.checking.Acquire(ctx, 1); err != nil {
		return err
	}
	defer o.checking.Release(1)
	for hasClaimed := false; ; hasClaimed = true {
		begun := time.Now()
		w, r, err := o.read(ctx)
		if err != nil {
			return err
		}
		if err := o.recordReplacement(ctx, w, &r); err != nil {
			return err
		}
		id, _ := r.claimOf(o.term)
		compared := t
		if o.isWriter && !w.has(claimMarker, id) {
			// Under its lease, it may have written beyond the claim of an older copy of the location.
			compared = nil
			o.lostClaim.Store(true)
		}
		if err := o.evaluate(ctx, compared, w, &r); err != nil {
			return err
		}
		if w.has(claimMarker, id) {
			o.renew(begun, id, w)
			return nil
		}
		if hasClaimed {
			return firn.Errorf(firn.ErrUnavailable, "%s does not list the claim that was just written; backups need a bucket whose listings are consistent", o.Bucket)
		}
		wait := w.lease()
		if isUnclaimed := len(w) == 0 && t != nil && t.end() > 0; isUnclaimed && !o.isWriter {
			wait = leaseMax
		}
		// Of two clusters that claim at once, at least one sees the other in its next listing.
		if err := o.writeClaim(ctx, w, &r, wait); err != nil {
			return err
		}
	}
}

// read lists the markers first, so that the record has every claim of this cluster among them.
func (o *owner) read(ctx context.Context) (w writers, r bucketRecord, err error) {
	if w, err = o.store.writers(ctx); err != nil {
		return nil, r, err
	}
	if err := o.replica.ReadIndex(ctx); err != nil {
		return nil, r, err
	}
	if term, _, err := o.replica.Leadership(); err != nil || term != o.term {
		return nil, r, errNotLeading
	}
	r, err = readRecord(o.Engine)
	return w, r, err
}

func (o *owner) evaluate(ctx context.Context, t *tail, w writers, r *bucketRecord) (err error) {
	isOwn := o.refused() == nil && len(w.foreignTo(r)) == 0 && len(w.of(conflictMarker)) == 0
	if isOwn && t != nil {
		if isOwn, err = o.ownsTail(ctx, t, w, r); err != nil {
			return err
		}
	}
	if !isOwn {
		return o.refuse(ctx, w, r)
	}
	if t != nil {
		o.position = max(o.position, t.position())
	}
	return nil
}

func (o *owner) renew(listed time.Time, claim firn.ID, w writers) {
	o.isWriter = true
	o.mu.Lock()
	defer o.mu.Unlock()
	o.leaseEnds, o.claim, o.objected = listed.Add(o.lease()), claim, len(w.of(objectionMarker)) > 0
}

// writeClaim commits the term's claim before it puts it into the bucket, so that all later leaders know it.
// The writer before may take the time wait to see it.
func (o *owner) writeClaim(ctx context.Context, w writers, r *bucketRecord, wait time.Duration) error {
	applied, _ := o.Engine.Applied()
	id, isCommitted := r.claimOf(o.term)
	if !isCommitted || r.Epoch < w.epoch() {
		id, r.Epoch = r.addClaim(o.term, w), max(r.Epoch, w.epoch())
		if r.hasMovedTo(o.soleDir()) {
			r.MovedAt = o.Now()
		}
		r.Dir = o.soleDir()
		o.location.update(r)
		if err := r.save(ctx, o.Engine, o.replica, o.term); err != nil {
			return err
		}
	}
	err := o.store.putWriter(ctx, writerMarker{kind: claimMarker, epoch: r.Epoch, index: applied, lease: o.lease(), id: id})
	o.mu.Lock()
	o.quietAt = later(o.quietAt, time.Now().Add(wait)) // also after an error, since the claim may have arrived
	o.mu.Unlock()
	if err != nil {
		return err
	}
	if err := o.store.removeWriters(ctx, w.of(claimMarker)); err != nil { // the next leader removes them
		o.Logger.Info("the claims of earlier leaders stay in the bucket", "reason", err)
	}
	return nil
}

// refuse ends the leader's writes, and tells the other cluster what it must know.
func (o *owner) refuse(ctx context.Context, w writers, r *bucketRecord) error {
	o.mu.Lock()
	if o.refusal == nil || r.Epoch < w.epoch() {
		o.refusal, o.claim = o.errRefused(w, r), firn.ID{}
	}
	refusal := o.refusal
	o.mu.Unlock()
	m := writerMarker{kind: objectionMarker, epoch: w.epoch(), id: firn.NewID()} // a higher epoch would overrule the other's claim
	switch {
	case r.Epoch < w.epoch(): // a person has decided for the other
		return refusal
	case o.isWriter:
		m.kind, m.position = conflictMarker, o.position
	case o.usesEarlierFlags(), r.hasMovedTo(o.soleDir()) && !o.isAboutToLose(ctx): // it is probably the copy
		return refusal
	}
	if slices.ContainsFunc(w.of(m.kind), func(said writerMarker) bool { return said.position <= m.position }) {
		return refusal
	}
	if err := o.store.putWriter(ctx, m); err != nil {
		return firn.Errorf(firn.ErrConflict, "%v. The other cluster could not be notified: %v", refusal, err)
	}
	return refusal
}

// claimAdvice warns that a claim deletes the newer events after a rollback.
const claimAdvice = "If production was put back to older disks, the bucket may have the only copy of its newer events: restore from it, or save them with firn restore --copy. " +
	"Then stop any copy, and run firn bucket claim on production, which deletes what that lacks"

func (o *owner) errRefused(w writers, r *bucketRecord) error {
	const remedy = "Nothing is written there. " + claimAdvice
	switch {
	case r.Epoch < w.epoch() && len(w.of(conflictMarker)) == 0:
		return firn.Errorf(firn.ErrConflict, "firn bucket claim has given the history %v in %s to another cluster, and one of the two runs on a copy of the other's disks. %s", o.store.ID, o.Bucket, remedy)
	case o.isWriter || len(w.of(conflictMarker)) > 0:
		return firn.Errorf(firn.ErrConflict, "two clusters have written to the history %v in %s: one runs on a copy of the other's disks. %s", o.store.ID, o.Bucket, remedy)
	}
	return firn.Errorf(firn.ErrConflict, "%s has entries of history %v that this cluster does not have: another cluster was started from a copy of its disks, or this one from an older copy. %s", o.Bucket, o.store.ID, remedy)
}

// refused returns an ErrConflict once the history is known not to be this cluster's alone.
func (o *owner) refused() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.refusal
}

func (o *owner) currentClaim() firn.ID {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.claim
}

// objection returns an error if the last listing had another cluster's objection.
func (o *owner) objection() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.objected {
		return nil
	}
	return firn.Errorf(firn.ErrConflict, "another cluster with the same history was refused: one of the two runs on a copy of the other's disks. "+
		"No archived object is deleted and no backup dropped meanwhile. %s", claimAdvice)
}

// proveUncontested is the proof for a delete without a delay. A copy of a running, idle cluster's disk
// has all claims, so a new claim proves little until that cluster has had the time to see it.
func (o *owner) proveUncontested(ctx context.Context) error {
	o.mu.Lock()
	wait := time.Until(o.quietAt)
	o.mu.Unlock()
	if err := sleep.For(ctx, max(0, wait)); err != nil {
		return err
	}
	if _, err := o.prove(ctx); err != nil {
		return err
	}
	return o.objection()
}

// checkNotMoved keeps a copied directory from deleting at once what a stopped original needs.
func (o *owner) checkNotMoved() error {
	r, err := readRecord(o.Engine)
	moved := r.MovedAt
	if o.CopiedAt.After(r.ClaimedAt) {
		moved = later(moved, o.CopiedAt)
	}
	if until := moved.Add(o.deleteDelay()); err == nil && o.Now().Before(until) {
		return firn.Errorf(firn.ErrConflict, "this node's directory was moved or copied, and the original may need the backups; if this one is production, run firn bucket claim, or wait until %s", timeText(until))
	}
	return err
}
