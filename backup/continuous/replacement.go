package continuous

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// replacement says that an operator has run firn bucket claim on another cluster that uses the bucket:
// a restored or recovered one, or one on copies of the same disks. A cluster that only runs there
// replaces nothing, because it may be a drill.
type replacement struct {
	By    firn.ID `json:"by"`    // the other's history
	Epoch uint64  `json:"epoch"` // a claim of this cluster reaches it, and so overrules the other
}

// ends reports whether the cluster with a record must refuse changes.
func (p replacement) ends(r *bucketRecord) bool { return r.Epoch < p.Epoch }

func (p replacement) refusal(own firn.ID) error {
	other := fmt.Sprint("the history ", p.By)
	if p.By.IsZero() || p.By == own {
		other = "a cluster on copies of the same disks"
	}
	return firn.Errorf(firn.ErrUnavailable, "this cluster refuses changes, because firn bucket claim has made %s production. "+
		"Use that one, and stop these nodes. If this cluster is production, run firn bucket claim here", other)
}

// replacement returns the newest that a history's markers show. It is this cluster's own claim unless
// [replacement.ends] says otherwise.
func (w writers) replacement() (newest replacement) {
	for _, m := range w {
		switch {
		case m.kind == claimMarker && m.epoch > newest.Epoch:
			newest = replacement{Epoch: m.epoch}
		case m.kind == replacedMarker && m.index > newest.Epoch:
			newest = replacement{By: m.id, Epoch: m.index}
		}
	}
	return newest
}

// recordReplacement saves what the markers show, and reads the record again.
func (o *owner) recordReplacement(ctx context.Context, w writers, r *bucketRecord) (err error) {
	found := w.replacement()
	if !found.ends(r) || found == r.Replaced {
		return nil
	}
	r.Replaced = found
	if err := r.save(ctx, o.Engine, o.replica, o.term); err != nil {
		return err
	}
	o.Logger.Error("another cluster has claimed the bucket", "reason", found.refusal(r.History))
	*r, err = readRecord(o.Engine)
	return err
}

// knownReplacement returns the record's if that is in force, and otherwise the one that this node has
// last seen in the bucket, which no leader may have recorded yet.
func (b *Backer) knownReplacement(r *bucketRecord) replacement {
	if r.Replaced.ends(r) {
		return r.Replaced
	}
	return *b.replaced.Load()
}

// checkNotDeleted keeps a replaced cluster from uploading its history again, with the values that
// production has erased since.
func (l *lead) checkNotDeleted(ctx context.Context) error {
	r, err := readRecord(l.Engine)
	if err != nil || !l.backer.knownReplacement(&r).ends(&r) {
		return err
	}
	all, err := Histories(ctx, l.Bucket)
	if err != nil || slices.ContainsFunc(all, func(h History) bool { return h.ID == r.History }) {
		return err
	}
	return firn.Errorf(firn.ErrConflict, "this cluster was replaced, and its history is not in the bucket, so nothing is uploaded; if it is production, run firn bucket claim")
}

// LookForReplacement asks the bucket whether a history was replaced. A node calls it before it serves,
// so that old nodes that start again accept nothing while their leader is still listing the bucket.
func (b *Backer) LookForReplacement(ctx context.Context, history firn.ID) error {
	w, err := (&Store{History: History{ID: history}, bucket: b.Bucket}).writers(ctx)
	if err == nil {
		b.replaced.Store(new(w.replacement()))
	}
	return err
}

// replaceOthers tells the cluster's other histories, and waits until their leaders must have seen it.
func (t *takeover) replaceOthers(ctx context.Context) error {
	var wait time.Duration
	for _, h := range t.store.relatives() {
		other := &Store{History: h, bucket: t.Bucket}
		w, err := other.writers(ctx)
		if err != nil {
			return err
		}
		if w.replacement().Epoch > w.epoch() { // it is replaced already
			continue
		}
		if err := other.putWriter(ctx, writerMarker{kind: replacedMarker, index: w.epoch() + 1, id: t.store.ID}); err != nil {
			return err
		}
		wait = max(wait, w.lease())
	}
	return sleep.For(ctx, wait)
}
