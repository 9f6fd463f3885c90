// Package pgsink keeps a table in PostgreSQL equal to a view.
//
// Each page of the view's feed is one transaction, which also moves the table's checkpoint in
// firn_sinks (claim.go). When the feed starts with all rows, they go to a staging table. Once that
// has caught up, one transaction makes the user's table equal to it (table.go). The user's table
// is never dropped or renamed, so what depends on it stays.
//
// While the feed has stopped, its pages only remove erased values, and the table's position stays.
//
// Nothing outlasts a transaction in the session: no prepared statement, lock or setting. So the
// sink works through a pooler in transaction mode.
package pgsink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// Feed is the method FollowView of a client.
type Feed func(ctx context.Context, view, checkpoint string) iter.Seq2[wire.FeedPage, error]

// Options say what goes where. The functions are required, and are called by the caller of [Run].
type Options struct {
	View  string
	URL   string
	Table string // NAME or SCHEMA.NAME; "": the view's name

	UntilCaughtUp bool
	Patience      time.Duration // with a PostgreSQL that was reached and is away or stalls; 0: no limit

	Erasures Feed // the method FollowViewErasures of the same client
	Note     func(text string)
	Progress func(Status) // after each page
}

// Status is what a run has done so far.
type Status struct {
	Table   string // with its schema, as in SQL
	Written uint64 // rows of the feed
	Removed uint64

	Staging bool   // the user's table waits for all rows
	Staged  uint64 // rows of this run that went to the staging table since the feed has started

	// Of the last page.
	CaughtUp       bool
	Stopped        string
	Position       firn.Position
	Pending, Total uint64
	Gaps           firn.ViewGaps
}

type sink struct {
	Options
	feed   Feed
	status Status

	db        *database
	table     table
	run       int64     // its number in firn_sinks; 0: the table is not claimed yet
	stored    claim     // as last read or written
	awaySince time.Time // zero: PostgreSQL has answered
	encoding  string    // of the database
	rereads   bool      // the feed is to start with all rows, whatever the checkpoint
	refusals  int       // of values since the last page that was written

	storesGaps bool           // firn_sinks has the columns
	storedGaps *firn.ViewGaps // as last written; nil: not known
}

const awayNoted = time.Minute

var retryBackoff = sleep.Backoff{Min: 50 * time.Millisecond, Max: 2 * time.Second}

// Run writes until ctx ends, an error needs a person, or with UntilCaughtUp the table is up to date.
func Run(ctx context.Context, feed Feed, o Options) (Status, error) {
	s := &sink{Options: o, feed: feed}
	var err error
	if s.table, err = parseTable(o.Table, o.View); err != nil {
		return s.status, err
	}
	if s.db, err = newDatabase(o.URL, s.answerTime(0)); err != nil {
		return s.status, err
	}
	defer s.db.close()
	var noted time.Time
	for failures := 1; ; failures++ {
		err := s.attempt(ctx)
		if refused, ok := errors.AsType[valueError](err); ok {
			err = s.writeErasures(ctx, refused)
		}
		var waited time.Duration
		if stall, ok := errors.AsType[*stallError](err); ok {
			waited = stall.waited
		}
		neverReached := s.run == 0 && waited == 0
		switch {
		case err == nil:
			return s.status, nil
		case ctx.Err() != nil:
			return s.status, ctx.Err()
		case errors.Is(err, errMoved):
		case errors.Is(err, errCollision):
			s.rereads = true
			s.Note(fmt.Sprintf("reading all rows again, because %v; %s keeps its rows meanwhile", err, s.table))
		case neverReached || !isPassing(err):
			return s.status, s.explain(err)
		default:
			if s.db.close(); s.awaySince.IsZero() {
				s.awaySince, failures = time.Now().Add(-waited), 1
			}
			if o.Patience > 0 && time.Since(s.awaySince) > o.Patience {
				return s.status, s.explain(err)
			}
			s.db.answerTime = s.answerTime(waited)
			if time.Since(noted) >= awayNoted {
				noted = time.Now()
				s.Note(fmt.Sprintf("waiting for PostgreSQL: %v", err))
			}
		}
		if err := sleep.For(ctx, retryBackoff.Pause(failures)); err != nil {
			return s.status, err
		}
	}
}

// attempt follows the feed from the stored checkpoint.
func (s *sink) attempt(ctx context.Context) error {
	if err := s.db.connect(ctx); err != nil {
		return err
	}
	if err := s.claim(ctx); err != nil {
		return err
	}
	s.status.Table = s.table.String()
	checkpoint := s.stored.checkpoint
	if s.rereads {
		checkpoint = ""
	}
	for page, err := range readAhead(ctx, s.feed, s.View, checkpoint) {
		if s.rereads && page.Stopped != "" { // only the stored checkpoint knows which erasures the table lacks
			s.rereads = false
			return errMoved
		}
		began := time.Now()
		if err == nil {
			err = s.write(ctx, &page)
		}
		if err != nil {
			return err
		}
		s.awaySince, s.rereads, s.refusals = time.Time{}, false, 0
		s.db.answerTime = s.answerTime(time.Since(began))
		s.Progress(s.status)
		if isLast := page.CaughtUp || page.Err() != nil; isLast && s.UntilCaughtUp {
			return page.Err()
		}
	}
	return ctx.Err()
}

// readAhead fetches a page while the one before it is written.
func readAhead(ctx context.Context, feed Feed, view, checkpoint string) iter.Seq2[wire.FeedPage, error] {
	type result struct {
		page wire.FeedPage
		err  error
	}
	return func(yield func(wire.FeedPage, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		results := make(chan result)
		go func() {
			defer close(results)
			for page, err := range feed(ctx, view, checkpoint) {
				if results <- (result{page, err}); ctx.Err() != nil {
					return
				}
			}
		}()
		for r := range results {
			if !yield(r.page, r.err) {
				break
			}
		}
		cancel()
		for range results { // until the feed has ended
		}
	}
}

// write commits a page.
func (s *sink) write(ctx context.Context, page *wire.FeedPage) error {
	if page.Start != "" && page.Start != wire.FeedNew {
		s.Note(fmt.Sprintf("reading all rows again, because %s; %s keeps its rows meanwhile", page.Start.Explain(), s.table))
	}
	b, err := newBatch(page)
	if err != nil {
		return err
	}
	if err := b.columns.checkEncoding(s.encoding); err != nil {
		return err
	}
	next := s.stored
	commit := func() (err error) { next, err = s.apply(ctx, page, b); return err }
	if err = s.db.transact(ctx, commit); isAboutValue(err) {
		return cmp.Or(b.findRefused(ctx, s.db), err)
	}
	if isCollision(err) {
		if b.unique, err = s.clearableColumns(ctx, b.columns); err == nil {
			err = s.db.transact(ctx, commit)
		}
	}
	if isCollision(err) && !showsGaps(page) && !next.staging {
		return errCollision
	}
	if err != nil {
		return err
	}
	s.stored = next
	if showsGaps(page) {
		s.storedGaps = new(page.Gaps())
	}
	s.count(page)
	return nil
}

// prepareStopped reports whether the user's table has rows of the view, which the page may erase.
// It drops a staging table that has lost its listing, since that would keep erased values.
func (s *sink) prepareStopped(ctx context.Context, page *wire.FeedPage, next *claim) (erases bool, _ error) {
	rows, err := s.db.query(ctx, "SELECT columns <> '{}' AND to_regclass($2) IS NOT NULL FROM "+s.table.claims()+" WHERE table_name = $1", s.table.name, s.table.String())
	if err != nil {
		return false, err
	}
	if rows[0][0] == "t" && s.stored.checkpoint == "" { // only a checkpoint says which erasures the table lacks
		return false, firn.Errorf(firn.ErrProgram, "%s cannot be compared with the view, and gets no erasures: %s. Or run the sink with --allow-incomplete", s.table, page.Stopped)
	}
	if continuesListing := page.Erasing && page.Start == ""; next.staging && !continuesListing {
		next.staging, err = false, s.db.script(ctx, "DROP TABLE "+s.table.target(true))
	}
	if err != nil || rows[0][0] == "t" {
		return true, err
	}
	next.checkpoint = ""
	return false, s.db.exec(ctx, "UPDATE "+s.table.claims()+" SET checkpoint = '', staging = $2 WHERE table_name = $1", s.table.name, strconv.FormatBool(next.staging))
}

// apply writes a page in a transaction, and returns the claim that it has stored.
func (s *sink) apply(ctx context.Context, page *wire.FeedPage, b *batch) (next claim, err error) {
	next = s.stored
	next.checkpoint = page.Checkpoint
	if page.CaughtUp || page.Start == wire.FeedOtherHistory && page.Stopped != "" {
		next.position = page.Position
	}
	hasNewGaps := showsGaps(page) && s.gapsDiffer(page.Gaps())
	unchanged := page.IsEmpty() && next == s.stored && !hasNewGaps
	if err := s.fence(ctx, !unchanged); err != nil || unchanged {
		return next, err
	}
	if hasNewGaps {
		if err := s.saveGaps(ctx, page.Gaps()); err != nil {
			return next, err
		}
	}
	if page.Stopped != "" {
		if erases, err := s.prepareStopped(ctx, page, &next); err != nil || !erases {
			return next, err
		}
	}
	if page.Start != "" {
		if err := s.beginStaging(ctx, b.columns); err != nil {
			return next, err
		}
		next.staging = true
	}
	if !next.staging {
		if err := s.clearUnique(ctx, b, false); err != nil {
			return next, err
		}
	}
	if err := b.writeTo(ctx, s.db, s.table, next.staging); err != nil {
		return next, err
	}
	if hasAllRows := page.CaughtUp || page.Err() != nil; next.staging && hasAllRows {
		s.db.answerTime += time.Duration(page.Total) * answerTimePerRow
		if err := s.clearUnique(ctx, b, true); err != nil {
			return next, err
		}
		if err := s.reconcile(ctx, b.columns); err != nil {
			return next, err
		}
		next.staging = false
	}
	return next, s.save(ctx, next)
}

func (s *sink) count(page *wire.FeedPage) {
	st := &s.status
	if page.Stopped != "" && page.Stopped != st.Stopped && !s.UntilCaughtUp {
		s.Note(page.Stopped + "; until then, " + st.Table + " gets only erasures")
	}
	st.Stopped = page.Stopped
	if page.Start != "" {
		st.Staged = 0
	}
	if st.Staging = s.stored.staging; st.Staging {
		st.Staged += uint64(len(page.Rows))
	}
	st.Written += uint64(len(page.Rows))
	st.Removed += uint64(len(page.Removed))
	st.CaughtUp, st.Position, st.Pending, st.Total, st.Gaps = page.CaughtUp, page.Position, page.Pending, page.Total, page.Gaps()
}
