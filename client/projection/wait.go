package projection

import (
	"context"
	"database/sql"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// waitMax is the longest pause between two looks at the database.
const waitMax = 50 * time.Millisecond

// WaitFor returns once the tables that serve include everything up to position
// p, such as the position that an append has returned. It returns how many
// events up to there were set aside. It works whichever process projects, since
// it reads the checkpoint in the database. If no tables serve yet, or a runner has
// found that they need a rebuild, it waits for that as well, so give the context a deadline.
func (r *Runner) WaitFor(ctx context.Context, p firn.Position) (setAside uint64, err error) {
	if err := r.patiently(ctx, func() error { return r.createTables(ctx) }); err != nil {
		return 0, err
	}
	return waitFor(ctx, r.db, r.p.Name, p, r.shown)
}

// WaitFor is like [Runner.WaitFor], for programs that only read the tables. A
// runner must have run the projection at least once.
func WaitFor(ctx context.Context, db *sql.DB, projection string, p firn.Position) (setAside uint64, err error) {
	return waitFor(ctx, db, projection, p, newState(nil))
}

func waitFor(ctx context.Context, db *sql.DB, name string, p firn.Position, shown *state) (uint64, error) {
	backoff := sleep.Backoff{Min: time.Millisecond, Max: waitMax}
	for polls := 1; ; polls++ {
		at, moved := shown.get()
		here := at.Set > 0 && !at.Standby && !at.Building // this runner fills the set that serves
		if !here || at.Position >= p {
			all, err := sets(ctx, db, name)
			if err != nil {
				return 0, err
			}
			if s := oneServing(all); s != nil && s.run != lost && (s.position >= p || here && s.number == at.Set) {
				return countSetAside(ctx, db, s, p)
			}
		}
		if here {
			backoff = sleep.Constant(waitMax)
		}
		look := time.NewTimer(backoff.Pause(polls))
		select {
		case <-moved:
		case <-look.C:
		case <-ctx.Done():
		}
		look.Stop()
		if ctx.Err() != nil {
			return 0, ctx.Err()
		}
	}
}
