package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/ancestry"
	"github.com/firndb/firn/internal/restore/target"
)

// chooseInBucket finds the base and the log that lead to the point.
func (p *Plan) chooseInBucket(ctx context.Context, from Source) error {
	o := &p.options
	store, err := openHistory(ctx, from.Bucket, from.History)
	if err != nil {
		return err
	}
	if p.Log, err = store.Plan(ctx, o.At, o.Backup); err != nil {
		return err
	}
	p.storage, p.Base, p.At, p.Layers = store, p.Log.Base, p.Log.At, o.Layers
	if o.Copy || p.Log.MustUnarchive() {
		p.Layers = CopyLayers
	}
	for _, fault := range p.Log.Faults {
		p.Faults = append(p.Faults, fault)
		p.notef("warning: %s; an older base backup is used", fault)
	}
	if p.Log.IsSingle() {
		list, err := store.Backups(ctx)
		if err != nil {
			return err
		}
		if err := p.warnOfCopies(ctx, list); err != nil {
			return err
		}
	}
	if onlyBase := o.Backup != "" && o.At.IsZero(); !onlyBase {
		if err := p.checkLogEnd(ctx, store); err != nil {
			return err
		}
	}
	dispute, err := store.Dispute(ctx)
	if err != nil {
		return err
	}
	if dispute != "" {
		p.note("warning: " + dispute)
	}
	kept, until, err := store.KeptErasures(ctx, o.Erasures)
	if err != nil {
		return err
	}
	if err := p.chooseErasures(kept, until); err != nil {
		return err
	}
	ends, err := store.HistoryEnds(ctx)
	if err != nil {
		return err
	}
	return p.chooseRevocations(ctx, ends, p.Log.Index, nil)
}

// checkLogEnd reports a log that has lost its last objects. What is left can still be restored.
func (p *Plan) checkLogEnd(ctx context.Context, store *continuous.Store) error {
	isMarked, err := store.CheckEnd(ctx)
	if !errors.Is(err, firn.ErrDamaged) {
		p.EndUnproved = !isMarked && !p.Log.IsSingle()
		return err
	}
	p.notef("warning: %v", err)
	if p.At.IsZero() {
		p.Faults = append(p.Faults, err.Error())
	}
	return nil
}

// openHistory opens a history. If there is a choice, the error lists what each can restore.
func openHistory(ctx context.Context, b bucket.Bucket, id string) (*continuous.Store, error) {
	all, err := continuous.Histories(ctx, b)
	if err != nil {
		return nil, err
	}
	if id != "" || len(all) <= 1 {
		store, err := continuous.Open(ctx, b, id)
		if errors.Is(err, firn.ErrNotFound) && isEmptyBucket(ctx, b) {
			return nil, target.NoBackupsError{Err: err}
		}
		return store, err
	}
	var list strings.Builder
	for _, h := range all {
		text, err := describeHistory(ctx, b, h.ID)
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(&list, "\n  %v  %s", h.ID, text)
		for _, parent := range slices.Backward(all) {
			if ancestry.Descends(h.ID, parent.ID) {
				fmt.Fprintf(&list, "; restored or recovered from %v", parent.ID)
				break
			}
		}
	}
	return nil, firn.Errorf(firn.ErrInvalid, "%s holds several histories, because each restore begins a new one; choose one with --history (the newest is last):%s", b, &list)
}

func describeHistory(ctx context.Context, b bucket.Bucket, id firn.ID) (string, error) {
	store, err := continuous.Open(ctx, b, id.String())
	if errors.Is(err, firn.ErrInvalid) { // it needs another key, or none
		return err.Error(), nil
	} else if err != nil {
		return "", err
	}
	survey, err := store.Survey(ctx)
	if err != nil {
		return "", err
	}
	if len(survey.Spans) == 0 {
		return "nothing can be restored", nil
	}
	var spans []string
	for _, s := range survey.Spans {
		spans = append(spans, fmt.Sprintf("%v to %v", s.From, s.To))
	}
	return strings.Join(spans, "; "), nil
}
