//go:build integration

package projection_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// failure returns the error that ends the runner.
func (x *running) failure(t *testing.T) error {
	t.Helper()
	select {
	case err := <-x.ended:
		return err
	case <-time.After(time.Minute):
		t.Fatalf("the runner goes on: %+v", x.Progress())
		return nil
	}
}

func settingAside(o projection.Options) projection.Options {
	o.SetAside = true
	return o
}

// A handler that passes over a duplicate key loses nothing but the key, on
// PostgreSQL too, which undoes a transaction in which anything has failed.
func TestPassesOverAFailure(t *testing.T) {
	for name, insert := range map[string]func(ctx context.Context, tx *projection.Tx, text, stream string) error{
		"exec": func(ctx context.Context, tx *projection.Tx, text, stream string) error {
			_, err := tx.ExecContext(ctx, text, stream)
			return err
		},
		"query": func(ctx context.Context, tx *projection.Tx, text, stream string) error {
			return tx.QueryRowContext(ctx, text+` RETURNING stream`, stream).Scan(&stream)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, db := filled(t), connect(t, database(t))
			p := counting(everything)
			count, failures := p.Otherwise, 0
			p.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, info projection.Info) error {
				if insert(ctx, tx, `INSERT INTO {counts} (stream, events, revisions) VALUES ($1, 0, 0)`, e.Stream) != nil {
					failures++ // it is there already
				}
				return count(ctx, tx, e, info)
			}
			passed(t, run(t, runner(t, db, s, p, quick)).Runner, 30)
			if d := shown(t, db).diff(fold(t, s, everything)); d != "" || failures < 20 {
				t.Errorf("after %d failures: %s", failures, d)
			}
		})
	}
}

// A statement that no event could make succeed stops the runner, which names
// where it stands. Set aside, all events would be missing.
func TestMissingTableIsNoEventsFault(t *testing.T) {
	s, db := filled(t), connect(t, database(t))
	p := counting(everything)
	count := p.Otherwise
	p.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, info projection.Info) error {
		if e.Position == 14 {
			if _, err := tx.ExecContext(ctx, `INSERT INTO absent (id) VALUES ($1)`, e.Stream); err != nil {
				return fmt.Errorf("an error that hides its reason: %v", err)
			}
		}
		return count(ctx, tx, e, info)
	}
	r := run(t, runner(t, db, s, p, settingAside(quick)))
	var failed *projection.HandlerError
	if err := r.failure(t); !errors.As(err, &failed) || failed.Position != 14 {
		t.Fatalf("the runner returned %v", err)
	}
	if aside, err := r.Failed(t.Context()); err != nil || len(aside) != 0 {
		t.Errorf("set aside are %v, %v", aside, err)
	}
}

// What a value causes is held against the event, whatever the database calls it;
// and the reason can be read whatever it contains.
func TestEventsFault(t *testing.T) {
	for name, at14 := range map[string]func(ctx context.Context, tx *projection.Tx) error{
		"a constraint": func(ctx context.Context, tx *projection.Tx) error {
			_, err := tx.ExecContext(ctx, `INSERT INTO {counts} (stream, events, revisions) VALUES ($1, NULL, 1)`, "x")
			return err
		},
		"its content":      func(context.Context, *projection.Tx) error { return errors.New("bad \x00 and \xff") },
		"a broken content": func(context.Context, *projection.Tx) error { return errUnreadable },
	} {
		t.Run(name, func(t *testing.T) {
			s, db := filled(t), connect(t, database(t))
			p := counting(everything)
			count := p.Otherwise
			p.Otherwise = func(ctx context.Context, tx *projection.Tx, e firn.Event, info projection.Info) error {
				if e.Position == 14 {
					return at14(ctx, tx)
				}
				return count(ctx, tx, e, info)
			}
			r := run(t, runner(t, db, s, p, settingAside(quick)))
			if n := passed(t, r.Runner, 30); n != 1 {
				t.Errorf("%d events are set aside", n)
			}
			aside, err := r.Failed(t.Context())
			if err != nil || len(aside) != 1 {
				t.Fatalf("set aside are %v, %v", aside, err)
			}
			if name == "its content" && aside[0].Error != `bad \x00 and `+"\uFFFD" {
				t.Errorf("the reason is %q", aside[0].Error)
			}
		})
	}
}

// errUnreadable has a code, as errors of SQLite do, and is none.
var errUnreadable error = unreadable{}

type unreadable struct{}

func (unreadable) Error() string { return "unreadable" }
func (unreadable) Code() int     { return 13 }
