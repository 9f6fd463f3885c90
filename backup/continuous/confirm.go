package continuous

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// unconfirmed returns the warnings that last until firn bucket confirm: that of a setback, which may
// be "", and those of rivals. Everybody may see them.
func (b *Backer) unconfirmed() (setback string, rivals []string) {
	r, _ := readRecord(b.Engine) // its error is among the warnings about settings
	if r.Setback != nil {
		setback = r.Setback.warning()
	}
	for _, v := range r.undismissed(b.knownRivals()) {
		rivals = append(rivals, v.warning())
	}
	return setback, rivals
}

// logUnconfirmed logs each of these warnings once.
func (b *Backer) logUnconfirmed() {
	setback, all := b.unconfirmed()
	if setback != "" {
		all = append(all, setback)
	}
	for _, w := range all {
		if !slices.Contains(b.logged, w) {
			b.Logger.Warn("the bucket needs an operator's attention", "url", b.Bucket.String(), "reason", w)
		}
	}
	b.logged = all
}

// Confirm is like the function [Confirm], and also dismisses the other histories that the bucket shows.
func (b *Backer) Confirm(ctx context.Context, dry bool) (effects []string, _ error) {
	// The operator means the bucket as it is at present. If it is unreachable, what was last seen counts.
	limited, cancel := context.WithTimeout(ctx, uploadWait)
	defer cancel()
	_ = b.listOthers(limited)
	if l := b.leading(); l != nil && l.hasBegun() && b.checkLocationConfirmed() != nil {
		_ = l.checkAlone(limited)
	}
	return confirm(ctx, b.Engine, b.replica, b.Flags, b.knownRivals(), b.Now(), dry)
}

// Confirm makes the leader's flags the cluster's settings, accepts a location that was found
// empty or older, and returns the effects. With dry it changes nothing.
func Confirm(ctx context.Context, e *engine.Engine, leader Replica, flags Settings, now time.Time, dry bool) (effects []string, _ error) {
	return confirm(ctx, e, leader, flags, nil, now, dry)
}

func confirm(ctx context.Context, e *engine.Engine, leader Replica, flags Settings, rivals []rival, now time.Time, dry bool) (effects []string, _ error) {
	term, _, err := leader.Leadership()
	if err != nil {
		return nil, err
	}
	if err := leader.ReadIndex(ctx); err != nil {
		return nil, err
	}
	r, err := readRecord(e)
	if err != nil {
		return nil, err
	}
	isOthersPrefix := !r.FoundedBeside.IsZero() && r.Settings.URL == ""
	if r.Settings != flags && !isOthersPrefix {
		if effects, err = r.adopt(flags, leader.Members(), now); err != nil {
			return nil, err
		}
	}
	if !r.FoundedBeside.IsZero() {
		effects = append(effects, fmt.Sprintf("this cluster accepts changes without the events of cluster %v; its backups need a prefix of their own", r.FoundedBeside))
		r.Unchecked, r.FoundedBeside, r.Unrelated = false, firn.ID{}, r.FoundedBeside
	}
	if r.Setback != nil {
		effects = append(effects, r.Setback.finding()+"; it is accepted as it is now, and archiving and deleting continue")
		r.Setback = nil
	}
	rivals = r.undismissed(rivals)
	for _, v := range rivals {
		effects = append(effects, v.dismissal())
	}
	r.dismiss(rivals)
	if dry || len(effects) == 0 {
		return effects, nil
	}
	return effects, r.save(ctx, e, leader, term)
}

// adopt makes the leader's flags the record's settings, and returns the effects.
func (r *bucketRecord) adopt(flags Settings, others []Member, now time.Time) (effects []string, _ error) {
	for _, m := range others {
		if m.Up && m.report().Flags != flags {
			return nil, firn.Errorf(firn.ErrConflict, "the bucket flags of the member %s differ from the leader's; use the same flags on all nodes first. firn status shows the differences", m.ID)
		}
	}
	if flags.URL != "" {
		effects = append(effects, fmt.Sprintf("the cluster keeps its backups in %s for %s", flags.URL, durationText(flags.Keep)))
	}
	effects = append(effects, r.Settings.effectsOf(flags, now)...)
	if flags.URL != r.Settings.URL && r.Replaced.ends(r) {
		effects = append(effects, "this cluster accepts changes again, although another one has claimed its earlier bucket")
		r.Replaced = replacement{}
	}
	r.Settings, r.ExpiryFrom = flags, time.Time{}
	maps.DeleteFunc(r.Locations, func(url string, _ extent) bool { return url != flags.URL }) // the cluster has left these
	return effects, nil
}
