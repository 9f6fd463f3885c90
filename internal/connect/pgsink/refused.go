package pgsink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// A value that PostgreSQL cannot store stops the sink as a failed row does. Only PostgreSQL knows
// whether it was corrected, so the sink alternates between writing erasures and trying the page again.

// valueError names such a value.
type valueError struct {
	row, column int // in its page
	error
}

func (e valueError) Unwrap() error { return e.error }

var repairBackoff = sleep.Backoff{Min: time.Second, Max: 30 * time.Second}

// writeErasures keeps erased values out of the table until the next try is due, and then returns errMoved.
func (s *sink) writeErasures(ctx context.Context, refused valueError) error {
	s.refusals++
	due := time.Now().Add(repairBackoff.Pause(s.refusals))
	for page, err := range s.Erasures(ctx, s.View, s.stored.checkpoint) {
		if err != nil {
			return err
		}
		if page.Stopped == "" { // the node is of an earlier release
			return refused
		}
		// After the checkpoint of a stopped feed, the next try would read all rows again.
		if page.Stopped = refused.Error(); page.IsEmpty() && s.stored.checkpoint != "" {
			s.count(&page)
		} else if err := s.writeWithoutRefused(ctx, &page); errors.Is(err, firn.ErrProgram) {
			return fmt.Errorf("%w, and start the sink again; until then, %s gets no erasures", refused, s.table)
		} else if err != nil {
			return err
		}
		s.Progress(s.status)
		switch {
		case page.Pending > 0:
		case s.UntilCaughtUp:
			return refused
		case time.Now().After(due):
			return errMoved
		}
	}
	return ctx.Err()
}

// writeWithoutRefused lets no value hold up an erasure. A view that does not keep its past sends its
// present rows, and so the value itself.
func (s *sink) writeWithoutRefused(ctx context.Context, page *wire.FeedPage) error {
	for {
		err := s.write(ctx, page)
		refused, ok := errors.AsType[valueError](err)
		switch {
		case !ok:
			return err
		case refused.column == 0: // the table has never had such a key
			page.Rows = slices.Delete(page.Rows, refused.row, refused.row+1)
		default:
			page.Rows[refused.row][refused.column] = nil
		}
	}
}
