package engine

import (
	"context"

	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// withReader calls use with a reader of the store as s describes it. The engine stays open
// meanwhile, so use must not wait for a consumer. ctx ends the reader's waits for the archive.
//
// A reader answers single questions. Sequences of events come from a [cursor] or a [Follower],
// which notice what is removed while they read.
func (e *Engine) withReader(ctx context.Context, s *lookup.State, use func(*lookup.Reader) error) error {
	return e.whileOpen(func() error {
		l := e.newReader(ctx, s)
		defer l.Close()
		return use(l)
	})
}

// withNewest is withReader for a question about the newest state that nobody can cancel.
func (e *Engine) withNewest(use func(*lookup.Reader) error) error {
	return e.withReader(context.Background(), e.published.Load(), use)
}

// newReader is withReader for a caller that is between enter and leave, and closes the reader.
func (e *Engine) newReader(ctx context.Context, s *lookup.State) *lookup.Reader {
	return &lookup.Reader{DB: e.store.For(ctx), State: s}
}

// reader returns a reader of the store after the last applied item. It must be closed.
func (a *applier) reader() *lookup.Reader {
	l := a.readerOf(a.readerState())
	l.Pending = a.pending
	return l
}

// readerOf returns a reader that cannot reach the archive. It must be closed.
func (a *applier) readerOf(s *lookup.State) *lookup.Reader {
	return &lookup.Reader{DB: a.offline, State: s}
}

// whileOpen calls use between enter and leave.
func (e *Engine) whileOpen(use func() error) error {
	if err := e.enter(); err != nil {
		return err
	}
	defer e.leave()
	return pebbledb.WrapDamage(use())
}
