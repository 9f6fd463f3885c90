package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
	"github.com/firndb/firn/snapshot"
)

// foldOutcome is what hiding events does to the states of one fold.
type foldOutcome struct {
	fold  *snapshot.Declared // nil: only a client has its rules
	tally *tally             // likewise

	lost         []string // the streams whose state loses events
	onlySnapshot uint64   // deleted states that visible events cannot bring back
	covered      uint64   // states that a whole snapshot preserves
	unknown      uint64   // states whose new value cannot be computed here
	fromPartial  Finding  // states that switch to a partial snapshot
}

// compareStates compares the category's declared folds, or else merge, and the other folds that have snapshots.
func (c *hidingComparison) compareStates(ctx context.Context) error {
	outcomes := map[string]*foldOutcome{}
	add := func(fold *snapshot.Declared) {
		f := foldFollower(fold)
		outcomes[fold.Name()] = &foldOutcome{fold: fold, tally: c.newTally(f, f)}
	}
	for _, name := range c.before.foldsOf(firn.Category(c.hiding.Streams[0].Stream)) {
		add(c.before.folds[name])
	}
	if len(outcomes) == 0 && !c.hiding.deletes() {
		add(snapshot.Merge)
	}
	sampled, err := c.eachHidden(func(string) bool { return true }, func(h HiddenEvents) error { return c.addStream(ctx, outcomes, h) })
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(outcomes)) {
		for _, f := range c.foldFindings(outcomes[name]) {
			f.Subject, f.Sampled = "fold "+name, sampled
			c.Findings = append(c.Findings, f)
		}
	}
	return nil
}

func (c *hidingComparison) addStream(ctx context.Context, outcomes map[string]*foldOutcome, h HiddenEvents) error {
	var saved []wire.SnapshotInfo
	for s, err := range c.db.Snapshots(ctx, h.Stream) {
		if err != nil {
			return err
		}
		if saved = append(saved, s); outcomes[s.Fold] == nil {
			outcomes[s.Fold] = &foldOutcome{}
		}
	}
	for name, o := range outcomes {
		if o.fold == nil {
			c.addClientState(o, h, slices.DeleteFunc(slices.Clone(saved), func(s wire.SnapshotInfo) bool { return s.Fold != name }))
		} else if err := c.addState(ctx, o, h, saved); err != nil {
			return err
		}
	}
	return nil
}

func (h HiddenEvents) isCoveredBy(snapshot firn.Revision) bool { return snapshot+1 >= h.Before }

// covering returns the snapshots of a version from which a state can continue without the hidden events.
func (h HiddenEvents) covering(saved []wire.SnapshotInfo, version firn.FoldVersion) []wire.SnapshotInfo {
	return slices.DeleteFunc(slices.Clone(saved), func(s wire.SnapshotInfo) bool { return s.Version != version || !h.isCoveredBy(s.Revision) })
}

func isWhole(s wire.SnapshotInfo) bool { return s.Whole }

// addClientState takes the version with the newest snapshot for the one that clients use.
func (c *hidingComparison) addClientState(o *foldOutcome, h HiddenEvents, saved []wire.SnapshotInfo) {
	if len(saved) == 0 {
		return
	}
	newest := slices.MaxFunc(saved, func(a, b wire.SnapshotInfo) int { return cmp.Compare(a.Revision, b.Revision) })
	covering := h.covering(saved, newest.Version)
	switch {
	case c.hiding.deletes():
		o.addDeleted(h.Stream, saved, newest.Version)
	case slices.ContainsFunc(covering, isWhole):
		o.covered++
	case slices.ContainsFunc(covering, func(s wire.SnapshotInfo) bool { return !s.Partial }): // a corrupt one does not say
		o.unknown++
	default:
		o.lost = append(o.lost, h.Stream)
	}
}

func (o *foldOutcome) addDeleted(stream string, saved []wire.SnapshotInfo, version firn.FoldVersion) {
	o.lost = append(o.lost, stream)
	if slices.ContainsFunc(saved, func(s wire.SnapshotInfo) bool { return s.Version == version && s.Needed }) {
		o.onlySnapshot++
	}
}

// addState starts from the snapshot that the node itself would use.
func (c *hidingComparison) addState(ctx context.Context, o *foldOutcome, h HiddenEvents, saved []wire.SnapshotInfo) error {
	loaded, err := c.db.Load(ctx, firn.LoadQuery{Stream: h.Stream, Fold: o.fold.Name(), Version: o.fold.Version(nil)})
	if err != nil {
		return err
	}
	before, after, err := foldTwice(ctx, o.fold, h, &loaded)
	if err != nil {
		return err
	}
	covering := h.covering(saved, loaded.Version)
	keepsSnapshot := loaded.Snapshot != nil && h.isCoveredBy(loaded.Snapshot.Revision)
	// Of a corrupt snapshot it is not known whether it is whole.
	mayTakeOver := func(s wire.SnapshotInfo) bool { return !s.Whole && !s.Partial && s.Revision > loaded.Snapshot.Revision }
	switch {
	case c.hiding.deletes():
		o.addDeleted(h.Stream, saved, loaded.Version)
		return o.tally.add(h.Stream, before, nil)
	case keepsSnapshot && slices.ContainsFunc(covering, mayTakeOver):
		o.unknown++
		return nil
	case keepsSnapshot && !loaded.Partial, slices.ContainsFunc(covering, isWhole):
		o.covered++
		return o.tally.add(h.Stream, before, before)
	case keepsSnapshot:
		after = before
	case len(covering) > 0 && covering[len(covering)-1].Partial: // the node does not serve it yet
		was, err := o.tally.valueOf(before)
		o.lost, o.fromPartial.Changed = append(o.lost, h.Stream), o.fromPartial.Changed+1
		c.example(&o.fromPartial, "%s: %s → the state from the partial snapshot at revision %d", h.Stream, jsonOf(was.value), covering[len(covering)-1].Revision)
		return err
	case len(covering) > 0:
		o.unknown++
		o.lost = append(o.lost, h.Stream)
		return nil
	}
	harmed := o.tally.changed + o.tally.failed
	err = o.tally.add(h.Stream, before, after)
	lacksEvents := loaded.Partial || before.failure != nil // so an equal result proves nothing
	if o.tally.changed+o.tally.failed > harmed || lacksEvents && o.fold != snapshot.Merge {
		o.lost = append(o.lost, h.Stream)
	}
	return err
}

// foldTwice returns the loaded state, and that of only the loaded events which stay visible.
func foldTwice(ctx context.Context, fold *snapshot.Declared, h HiddenEvents, loaded *firn.Loaded) (before, after *row, _ error) {
	start := func(text []byte) *row {
		state, err := fold.StartRow(text)
		return &row{key: h.Stream, state: foldRow{state: state}, failure: err}
	}
	step := func(w *row, e *firn.Event) {
		switch {
		case w.failure != nil:
		case e.Fault != nil:
			w.failure, w.failedAt = e.Fault, e.Position
		default:
			w.failure, w.failedAt = w.state.Step(ctx, &Event{Event: *e}, nil), e.Position
		}
	}
	before, after = start(nil), start(nil)
	if loaded.Snapshot != nil {
		before = start(loaded.Snapshot.State)
	}
	for e, err := range loaded.Events {
		if err != nil {
			return nil, nil, err
		}
		step(before, &e)
		if e.Revision >= h.Before {
			step(after, &e)
		}
	}
	if err := errors.Join(before.failure, after.failure); errors.Is(err, firn.ErrUnavailable) {
		return nil, nil, err
	}
	return before, after, ctx.Err()
}

func (c *hidingComparison) foldFindings(o *foldOutcome) (all []Finding) {
	if o.tally != nil && o.tally.total > 0 {
		if f := o.tally.finding(); f.Harmful || o.fold != snapshot.Merge {
			all = append(all, f)
		}
	}
	if o.covered > 0 {
		text := "complete snapshots preserve " + Count(o.covered, "state") + ", as long as the fold and its upcasters stay the same"
		all = append(all, Finding{Kind: Snapshots, Total: o.covered, Text: text})
	}
	if f := o.fromPartial; f.Changed > 0 {
		f.Kind, f.Harmful, f.Total = States, true, f.Changed
		f.Text = Count(f.Changed, "state") + " would continue from a partial snapshot, which lacks earlier events"
		all = append(all, f)
	}
	if o.unknown > 0 {
		text := Count(o.unknown, "state") + " would continue from a snapshot that may lack events; see firn snapshot list"
		all = append(all, Finding{Kind: Unchecked, Harmful: true, Total: o.unknown, Text: text})
	}
	if len(o.lost) > 0 {
		all = append(all, Finding{Kind: Snapshots, Harmful: true, Changed: uint64(len(o.lost)), Text: c.lossText(o)})
	}
	return all
}

func (c *hidingComparison) lossText(o *foldOutcome) string {
	text := fmt.Sprintf("the state of %s is permanently lost", o.lost[0])
	if len(o.lost) > 1 {
		text = fmt.Sprintf("the states of %d streams, such as %s, are permanently lost", len(o.lost), o.lost[0])
	}
	const uncovered = ", because no complete snapshot covers the hidden events"
	switch c.hiding.Life.(type) {
	case firn.Truncate:
		return text + uncovered
	case firn.Limits:
		return text + " at the next scavenge" + uncovered
	case firn.Delete:
		if o.onlySnapshot == 0 {
			return text + " at the next scavenge"
		}
		return text + ", because it needs a snapshot of truncated or expired events, which is deleted too"
	}
	return text
}
