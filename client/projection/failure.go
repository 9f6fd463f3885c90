package projection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

const (
	insertFailed = `INSERT INTO firn_projections_failed (name, set_number, position, stream, revision, id, type, attempts, error) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`
	deleteFailed = `DELETE FROM firn_projections_failed WHERE name = $1 AND set_number = $2`
	countFailed  = `SELECT COUNT(*) FROM firn_projections_failed WHERE name = $1 AND set_number = $2 AND position <= $3`
	selectFailed = `SELECT position, stream, revision, id, type, attempts, error FROM firn_projections_failed WHERE name = $1 AND set_number = $2 ORDER BY position`
)

// HandlerError names the event whose handler failed in every allowed attempt.
// Nothing of the event is in the tables; everything before its append is.
type HandlerError struct {
	Projection string
	Stream     string
	Revision   firn.Revision // of the event; 0 if the handler got a mark
	Position   firn.Position
	ID         firn.ID // of the event; zero if the handler got a mark
	Type       string  // of the event; "$deleted" and so on if the handler got a mark
	Attempts   int
	Err        error // the error of the last attempt
}

func (e *HandlerError) Error() string {
	return fmt.Sprintf("projection %s: the handler of %s failed %d times at position %d, stream %q revision %d; fix it and run again to resume at this event: %v",
		e.Projection, e.Type, e.Attempts, e.Position, e.Stream, e.Revision, e.Err)
}

func (e *HandlerError) Unwrap() error { return e.Err }

// Failed is an event that was set aside; see [Options.SetAside].
type Failed struct {
	Stream   string
	Revision firn.Revision
	Position firn.Position
	ID       firn.ID
	Type     string
	Attempts int
	Error    string
}

// Failed returns the events that were set aside in the set that serves, sorted
// by position.
func (r *Runner) Failed(ctx context.Context) ([]Failed, error) {
	all, err := sets(ctx, r.db, r.p.Name)
	if err != nil {
		return nil, err
	}
	s := oneServing(all)
	if s == nil {
		return nil, nil
	}
	rows, err := r.db.QueryContext(ctx, selectFailed, r.p.Name, s.number)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var failed []Failed
	for rows.Next() {
		var e Failed
		var id string
		if err := rows.Scan(&e.Position, &e.Stream, &e.Revision, &id, &e.Type, &e.Attempts, &e.Error); err != nil {
			return nil, err
		}
		if err := e.ID.UnmarshalText([]byte(id)); err != nil {
			return nil, err
		}
		failed = append(failed, e)
	}
	return failed, rows.Err()
}

// errPassedOver says that a handler ignored a failed statement that had no
// savepoint, so that PostgreSQL will roll the transaction back.
var errPassedOver = errors.New("a handler ignored the failure of a statement")

// itemError is the error of a handler, what it is held against, and the index of
// the item that it failed on.
type itemError struct {
	index int
	err   error
	blame blame
}

func (e *itemError) Error() string { return e.err.Error() }
func (e *itemError) Unwrap() error { return e.err }

// commit applies items, in one transaction if all goes well. When a handler
// fails, it applies what comes before the event's append, then retries that
// append alone, so that the failure does not delay the others.
func (f *feed) commit(ctx context.Context, items []item) error {
	f.note(items)
	limit, failures := len(items), 0
	for {
		done, err := f.apply(ctx, items[:limit])
		var failed *itemError
		switch {
		case err == nil:
			items, failures = items[done:], 0
			limit = len(items)
			clear(f.failures)
			clear(f.givenUp)
			f.shown.hinder(nil)
			if limit == 0 {
				return nil
			}
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case errors.Is(err, errMoved):
			return err
		case errors.Is(err, errUsedView), sqlState(err) == refused:
			return fmt.Errorf("projection %s: %w", f.p.Name, err)
		case !f.guarded && (errors.Is(err, errPassedOver) || sqlState(err) == aborted):
			f.guarded = true
		case errors.As(err, &failed) && failed.blame != databaseBlamed && f.db.PingContext(ctx) == nil:
			first, end := appendAround(items, failed.index)
			if first > 0 {
				if err := f.commit(ctx, items[:first]); err != nil {
					return err
				}
			}
			bad := &items[failed.index]
			items, limit = items[first:], end-first
			if err := f.failed(ctx, bad, failed); err != nil {
				return err
			}
		default:
			if failures++; failures >= f.o.Attempts {
				return fmt.Errorf("projection %s: the database failed %d times at position %d: %w", f.p.Name, failures, f.set.position, err)
			}
			f.guarded = true // the commit also fails if a handler ignored a failed statement
			f.shown.hinder(err)
			if err := sleep.For(ctx, f.o.backoff(failures)); err != nil {
				return err
			}
		}
	}
}

// failed counts a failure of a handler. It then waits before the next attempt,
// marks the item to be set aside, or returns the error that ends the run. Only an
// event that caused the failure itself is set aside: a missing table would take
// all other events with it.
func (f *feed) failed(ctx context.Context, it *item, failure *itemError) error {
	err := failure.err
	at := it.position()
	f.failures[at]++
	if f.failures[at] < f.o.Attempts {
		f.shown.hinder(err)
		return sleep.For(ctx, f.o.backoff(f.failures[at]))
	}
	if !f.o.SetAside || failure.blame != eventBlamed {
		e := f.about(it)
		return &HandlerError{f.p.Name, e.Stream, e.Revision, at, e.ID, e.Type, f.failures[at], err}
	}
	f.givenUp[at] = err
	return nil
}

func (f *feed) setAside(ctx context.Context, t *Tx, it *item, why error) error {
	e := f.about(it)
	_, err := t.tx.ExecContext(ctx, insertFailed, f.p.Name, f.set.number, int64(it.position()), e.Stream, int64(e.Revision), e.ID.String(), e.Type, f.failures[it.position()], storable(why.Error()))
	return err
}

// storable returns a text that PostgreSQL accepts: valid UTF-8 without NUL.
func storable(text string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", `\x00`)
}

// about returns the event of an item, or an event that describes its mark.
func (f *feed) about(it *item) firn.Event {
	if it.mark == nil {
		return it.event
	}
	types := map[firn.Life]string{firn.Delete{}: firn.TypeDeleted, firn.Tombstone{}: firn.TypeTombstoned}
	e := firn.Event{Stream: it.mark.Stream}
	if it.mark.Kind == firn.ErasureMark {
		e.Type = firn.TypeErased
	}
	switch life := it.mark.Life.(type) {
	case firn.Delete, firn.Tombstone:
		e.Type = types[life]
	case firn.Truncate:
		e.Type = firn.TypeTruncated
	case firn.Limits:
		e.Type = firn.TypeLimits
	case firn.Metadata:
		e.Type = firn.TypeMetadata
	}
	return e
}

// appendAround returns the bounds, among items, of the append that item i
// belongs to.
func appendAround(items []item, i int) (first, end int) {
	for first = i; first > 0 && !items[first-1].end; first-- {
	}
	for end = i; !items[end].end; end++ {
	}
	return first, end + 1
}

func countSetAside(ctx context.Context, db *sql.DB, s *set, p firn.Position) (n uint64, err error) {
	err = db.QueryRowContext(ctx, countFailed, s.name, s.number, int64(p)).Scan(&n)
	return n, err
}
