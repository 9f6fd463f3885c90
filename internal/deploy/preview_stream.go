package deploy

import (
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

const (
	onlyFromBackup = cannotUndo + ", except from a backup"
	untilScavenge  = "to undo it before the next scavenge, which by default can run at any time: "
)

// Delete previews a [firn.Delete] or a [firn.Tombstone].
func (v *Previewer) Delete(ctx context.Context, s *firn.StreamInfo, life firn.Life, expect firn.Expectation) *Preview {
	if refused := v.refuseProtected(ctx, s.Name, life); refused != nil {
		return refused
	}
	p := &Preview{Undo: onlyFromBackup}
	p.expect(expect, "stream "+s.Name, s.State == firn.Live, uint64(s.Revision))
	if life == (firn.Delete{}) {
		p.requireLive(s)
		p.Undo = UndoDelete(s.Name, s.Position)
		p.note("an undo appends the events again, so consumers get them again")
	}
	v.hideBefore(ctx, p, s, life, s.Revision+1)
	if hasHidden := s.Events <= uint64(s.Revision); hasHidden && life == (firn.Tombstone{}) {
		v.step(ctx, p, "groups", func(ctx context.Context) error { return v.findHeld(ctx, p, s.Name) })
	}
	return p
}

// findHeld finds the groups that have yet to handle hidden events of a stream.
func (v *Previewer) findHeld(ctx context.Context, p *Preview, stream string) error {
	found, err := v.Store.Outstanding(ctx, firn.OutstandingQuery{Stream: stream})
	for _, g := range found.Groups {
		if held := len(slices.DeleteFunc(g.Events, func(e firn.EventStatus) bool { return e.Type != "" })); held > 0 {
			p.add(lostHidden(g.Group, uint64(held), g.More && held == len(g.Events)))
		}
	}
	return err
}

// UndoDelete says how to get back the events that a stream had at a position. They need new ids,
// and the first "id" of a line is the event's. jq would round long numbers in their data.
func UndoDelete(stream string, at firn.Position) string {
	export := commandLine("export", []string{stream}, "--at", fmt.Sprintf("@%d", at))
	return untilScavenge + export + ` | sed 's/"id":"/&again-/' | firn import -`
}

// Truncate previews a [firn.Truncate].
func (v *Previewer) Truncate(ctx context.Context, s *firn.StreamInfo, before firn.Revision) *Preview {
	if refused := v.refuseProtected(ctx, s.Name, firn.Truncate{Before: before}); refused != nil {
		return refused
	}
	p := &Preview{}
	p.requireLive(s)
	if before > s.Revision+1 {
		p.refuse(firn.ErrInvalid, "cannot truncate the stream %q before revision %d; the revision must be at most %d, that of its next event", s.Name, before, s.Revision+1)
	}
	if before > 0 {
		p.Undo = onlyFromBackup
	}
	v.hideBefore(ctx, p, s, firn.Truncate{Before: before}, before)
	return p
}

func (p *Preview) requireLive(s *firn.StreamInfo) {
	switch s.State {
	case firn.Deleted:
		p.refuse(firn.ErrDeleted, "the stream %q is already deleted", s.Name)
	case firn.Tombstoned:
		p.refuse(firn.ErrTombstoned, "the stream %q is already tombstoned", s.Name)
	}
}

// EventsBefore counts the visible events before a revision. What is visible of a stream is always its
// end, without holes.
func EventsBefore(s *firn.StreamInfo, before firn.Revision) uint64 {
	if s.Events == 0 || before <= s.FirstRevision {
		return 0
	}
	return min(s.Events, uint64(before-s.FirstRevision))
}

func (v *Previewer) hideBefore(ctx context.Context, p *Preview, s *firn.StreamInfo, life firn.Life, before firn.Revision) {
	f := dryrun.Finding{Kind: dryrun.Hidden, Subject: "stream " + s.Name, Total: s.Events, Changed: EventsBefore(s, before)}
	f.Harmful, f.Text = f.Changed > 0, fmt.Sprintf("it hides %d of %s", f.Changed, dryrun.Count(f.Total, "event"))
	p.add(f)
	h := &dryrun.Hiding{Life: life}
	if s.State == firn.Live && before > 0 { // also if the events have expired: until now, they could come back
		h.Streams = []dryrun.HiddenEvents{{Stream: s.Name, Before: before, Visible: s.Events}}
	}
	v.checkChangeable(ctx, p, s)
	v.compareHiding(ctx, p, h)
}

// checkChangeable finds what keeps the caller from hiding any of a stream's events.
func (v *Previewer) checkChangeable(ctx context.Context, p *Preview, s *firn.StreamInfo) {
	if s.State == firn.Tombstoned {
		p.requireLive(s)
	}
	if err := firn.CheckWritable(s.Name); err != nil {
		p.refuse(firn.ErrInvalid, "the stream %.64q cannot be changed; use the name of an ordinary stream", s.Name)
	}
	caller, err := v.Store.WhoAmI(ctx)
	if rules := access.Rules(caller.Rules); err == nil && !caller.Admin && !rules.Covers(firn.RightDelete, s.Name) {
		p.refuse(firn.ErrForbidden, "the user %s may not change the stream %q: that needs the delete permission", caller.Name, s.Name)
	}
}

func (v *Previewer) compareHiding(ctx context.Context, p *Preview, h *dryrun.Hiding) {
	if len(h.Streams) == 0 {
		return
	}
	h.Quick = v.Quick
	v.step(ctx, p, "states, views and groups", func(ctx context.Context) error {
		if err := RequireSomeRead(ctx, v.Store, h.Streams[0].Stream); err != nil {
			return err
		}
		t, err := NewTrial(ctx, v.Store, v.Parsers)
		if err != nil {
			return err
		}
		if t.state.requireWhole() != nil {
			p.note("the folds, views and groups that the user %s may not see are not counted", t.state.caller.Name)
		}
		effects, err := dryrun.CompareHiding(ctx, v.Store, h, t.state.definitions(Kind.isDefinition), t.options(&v.Options))
		if err == nil {
			p.addEffects(effects)
		}
		return err
	})
}
