package deploy

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/wire"
)

// RemoveSnapshots previews the removal of a stream's snapshots.
func (v *Previewer) RemoveSnapshots(ctx context.Context, which wire.RemoveSnapshots) *Preview {
	p := &Preview{}
	v.checkChangeable(ctx, p, &firn.StreamInfo{Name: which.Stream})
	f := dryrun.Finding{Kind: dryrun.Snapshots, Subject: "stream " + which.Stream}
	v.step(ctx, p, f.Subject, func(ctx context.Context) error {
		if err := RequireSomeRead(ctx, v.Store, which.Stream); err != nil {
			return err
		}
		needed := map[string]uint64{} // by fold
		for s, err := range v.Store.Snapshots(ctx, which.Stream) {
			if err != nil {
				return err
			}
			f.Total++
			if which.Fold != "" && which.Fold != s.Fold {
				continue
			}
			if s.Needed {
				needed[s.Fold]++
			}
			if which.Force || !s.Needed {
				f.Changed++
			}
		}
		f.Text = fmt.Sprintf("it deletes %d of %s", f.Changed, dryrun.Count(f.Total, "snapshot"))
		if f.Harmful = which.Force && len(needed) > 0; f.Harmful {
			f.Text += "; the state of " + dryrun.Count(uint64(len(needed)), "fold") + " permanently loses the truncated or expired events"
			p.Undo = onlyFromBackup
		}
		p.add(f)
		if f.Total == 0 {
			return nil
		}
		return v.noteDependentStates(ctx, p, which, needed, f.Changed)
	})
	return p
}

func (v *Previewer) noteDependentStates(ctx context.Context, p *Preview, which wire.RemoveSnapshots, needed map[string]uint64, deleted uint64) error {
	stream, err := v.Store.Stream(ctx, which.Stream, firn.Point{})
	if err != nil {
		return err
	}
	outcome := ", which only --force deletes"
	if which.Force {
		outcome = "; afterwards it is computed from only " + dryrun.Count(stream.Events, "visible event")
	}
	for _, fold := range slices.Sorted(maps.Keys(needed)) {
		p.note("the state of the fold %s depends on %s of hidden events%s", fold, dryrun.Count(needed[fold], "snapshot"), outcome)
	}
	if deleted == 0 {
		return nil
	}
	categories, err := readLimits(ctx, v.Store)
	if err != nil {
		return err
	}
	byCategory := slices.ContainsFunc(categories, func(i *Item) bool { return i.Name == firn.Category(which.Stream) })
	if byCategory || stream.MaxAge > 0 || stream.MaxCount > 0 {
		p.note("the stream has a retention policy, so its states lose events that expire before a new snapshot covers them; load the states to save new snapshots")
	}
	return nil
}
