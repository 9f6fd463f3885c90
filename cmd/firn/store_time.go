package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// earlyDial is the connection that nowFor has made. The command continues with it, or with its error.
type earlyDial struct {
	ctx   context.Context // of the command
	tried bool
	db    store // nil once the command has taken it
	ahead time.Duration
	err   error
}

// nowFor returns the time against which points in time are read. A server with a test clock is ahead of
// this machine, so it is asked if one of the points is relative, or seems to be in the future.
func (c *console) nowFor(points ...string) time.Time {
	e := &c.early
	if !e.tried && c.timeout > 0 && slices.ContainsFunc(points, c.dependsOnClock) {
		e.tried = true
		if e.db, e.err = c.connect(e.ctx); e.err == nil {
			e.ahead, e.err = clockAhead(e.ctx, e.db)
		}
	}
	return c.now().Add(e.ahead)
}

// parsePoint reads a point in the store's time.
func (c *console) parsePoint(name, text string, oneStream bool) (firn.Point, error) {
	return times.ParsePoint(name, text, oneStream, c.nowFor(text))
}

func (c *console) dependsOnClock(point string) bool {
	here, _ := times.ParsePoint("", point, false, c.now()) // zero if it is in the future
	there, err := times.ParsePoint("", point, false, c.now().Add(firn.ClockAheadMax))
	return err == nil && here != there
}

// connect returns the command's connection.
func (c *console) connect(ctx context.Context) (store, error) {
	e := &c.early
	if e.err != nil {
		return nil, e.err
	}
	if db := e.db; db != nil {
		e.db = nil
		return db, nil
	}
	if err := c.useContext(); err != nil {
		return nil, err
	}
	return c.dial(ctx, c.addr)
}

func (e *earlyDial) close() {
	if e.db != nil {
		_ = e.db.Close() // the command has failed already
	}
}

// storeNow returns the time with which the store's times are compared for display.
func (s *session) storeNow() time.Time {
	ahead, _ := clockAhead(s.ctx, s.db) // not worth failing a command that has its answer
	return s.now().Add(ahead)
}

func clockAhead(ctx context.Context, db store) (time.Duration, error) {
	status, err := db.Clock(ctx)
	if errors.Is(err, firn.ErrUnsupported) {
		return 0, nil
	}
	return status.Ahead, err
}
