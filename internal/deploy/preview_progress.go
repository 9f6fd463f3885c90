package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// DropParked previews the discarding of parked events.
func (v *Previewer) DropParked(ctx context.Context, group string, which firn.ParkedSelection) *Preview {
	p, f := &Preview{}, dryrun.Finding{Kind: dryrun.Progress, Subject: "group " + group}
	v.step(ctx, p, f.Subject, func(ctx context.Context) error {
		var released uint64
		for e, err := range v.Store.Parked(ctx, group) {
			if errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrForbidden) {
				p.Refusal = err
			}
			if err != nil {
				return err
			}
			f.Total++
			if !which.All && e.Stream != which.Stream && e.ID != which.ID {
				continue
			}
			if f.Changed, released = f.Changed+1, released+e.Behind; f.Changed == 1 {
				p.Undo = cannotUndo + "; this delivers them again, with all later events: " + rewindCommand(group, e.Position-1)
			}
		}
		if f.Changed == 0 && !which.All {
			p.refuse(firn.ErrNotFound, "the group %s has no such parked event; firn group parked lists them", group)
		}
		f.Harmful = f.Changed > 0
		f.Text = fmt.Sprintf("it discards %d of %s, and releases %s", f.Changed, dryrun.Count(f.Total, "parked event"), dryrun.Count(released, "waiting event"))
		p.add(f)
		return nil
	})
	return p
}

// Rewind previews the move of a group, back or forward.
func (v *Previewer) Rewind(ctx context.Context, group string, to firn.Point) *Preview {
	p, f := &Preview{}, dryrun.Finding{Kind: dryrun.Progress, Subject: "group " + group}
	v.step(ctx, p, f.Subject, func(ctx context.Context) error {
		r, err := v.Store.Rewind(ctx, group, to, true)
		if err != nil {
			return err
		}
		p.Undo = UndoRewind(group, r)
		f.Changed, f.Text = r.Redelivered, "it delivers "+dryrun.Count(r.Redelivered, "event")+" again"
		info, err := ExactGroupInfo(ctx, v.Store, group)
		if err != nil {
			return err
		}
		if r.To > r.From {
			if err := v.countSkipped(ctx, &f, &info, r); err != nil {
				return err
			}
		}
		cancels := info.Lag > 0 && info.Passed < min(r.From, r.To)
		f.Harmful = f.Changed > 0 || cancels
		if cancels {
			f.Text += ", and cancels any pending redeliveries up to that point"
		} else if !f.Harmful {
			f.Text = "no event is skipped or delivered again"
		}
		p.add(f)
		return nil
	})
	return p
}

func (v *Previewer) countSkipped(ctx context.Context, f *dryrun.Finding, info *firn.GroupInfo, r firn.Rewound) (err error) {
	g, most := info.Group, info.Lag // the lag includes the held events, which no read finds
	g.From = firn.PositionPoint(r.From + 1)
	f.Changed, err = countBacklog(ctx, v.Store, &g, firn.PositionPoint(r.To), backlogCounted)
	f.Text = "it skips " + dryrun.Count(f.Changed, "event")
	if r.To < info.Head {
		most = min(most, uint64(r.To-r.From), f.Changed+cmp.Or(info.Held, &firn.Hold{}).Events)
	}
	if f.Changed == backlogCounted {
		f.Text += ", or more"
	} else if most > f.Changed {
		f.Changed, f.Text = most, "it skips up to "+dryrun.Count(most, "event")
	}
	if r.Redelivered > 0 { // those after a retry
		f.Changed, f.Text = f.Changed+r.Redelivered, f.Text+", and delivers "+dryrun.Count(r.Redelivered, "event")+" again"
	}
	return err
}

// UndoRewind says how to move a group to where it was.
func UndoRewind(group string, r firn.Rewound) string {
	return "to move it back, which restores no parked events: " + rewindCommand(group, r.From)
}

func rewindCommand(group string, to firn.Position) string {
	return commandLine("group rewind", []string{group}, "--to", fmt.Sprintf("@%d", to))
}
