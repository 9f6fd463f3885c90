package rewrite

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
)

// awaitReview waits until the events that are gone by a scavenge have been noted in the
// schedules that they stop.
func (rw *Rewriter) awaitReview(ctx context.Context, scavenge firn.Position) error {
	return rw.Poll(ctx, func() (done bool, err error) {
		err = rw.ReadSchedules(func(r *schedules.Reader) error {
			review, err := r.Review()
			done = review == nil || review.Sweepable >= scavenge
			return err
		})
		return done, err
	})
}

// eraseSchedules is the part of a sweep that concerns schedules.
func (rw *Rewriter) eraseSchedules(ctx context.Context) (err error) {
	for eraser := schedules.NewEraser(); err == nil && eraser.More() && rw.State().MayHide(); {
		if err := rw.Interrupted(ctx); err != nil {
			return err
		}
		err = rw.ReadSchedules(func(r *schedules.Reader) error {
			l := rw.NewReader(context.Background(), rw.State())
			defer l.Close()
			return eraser.Step(rw.Delete, r, l)
		})
	}
	return err
}

// forgetReasons removes the reasons that consumers gave for failures with events that are gone
// or erased.
func (rw *Rewriter) forgetReasons(ctx context.Context) error {
	for _, g := range rw.State().Groups {
		var from []byte
		for more := true; more; more = from != nil {
			if err := rw.Interrupted(ctx); err != nil {
				return err
			}
			err := rw.WithNewest(func(l *lookup.Reader) (err error) {
				from, err = rw.forgetSomeReasons(l, g.Name, from)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (rw *Rewriter) forgetSomeReasons(l *lookup.Reader, group string, from []byte) (next []byte, err error) {
	lost := func(a *command.Aside) (bool, error) {
		if pending, err := erased.IsPending(l, a.Position); pending || err != nil {
			return pending, err
		}
		gone, err := l.FirstKept(string(a.Stream))
		return a.Revision < gone, err
	}
	eraser := groups.Eraser{DB: rw.DB, Lost: lost, Exclusively: rw.Writer.Exclusively}
	return eraser.Step(group, from)
}
