package store

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
)

// WithReader calls use with a reader of the store as a state describes it. The store stays open
// meanwhile, so use must not wait for a consumer. ctx ends the reader's waits for the archive.
//
// A reader answers single questions. Sequences of events come from the engine's cursor, which notices
// what is removed meanwhile.
func (s *Store) WithReader(ctx context.Context, state *lookup.State, use func(*lookup.Reader) error) error {
	return s.WhileOpen(func() error {
		l := s.NewReader(ctx, state)
		defer l.Close()
		return use(l)
	})
}

// WithNewest is WithReader for a question about the newest state that nobody can cancel.
func (s *Store) WithNewest(use func(*lookup.Reader) error) error {
	return s.WithReader(context.Background(), s.State(), use)
}

// NewReader is WithReader for a caller that is between Enter and Leave, and closes the reader.
func (s *Store) NewReader(ctx context.Context, state *lookup.State) *lookup.Reader {
	return &lookup.Reader{DB: s.Archive.For(ctx), State: state}
}

// LocalReader is [Store.NewReader] for a reader that fails where it would need the bucket.
func (s *Local) LocalReader(state *lookup.State) *lookup.Reader {
	return &lookup.Reader{DB: s.offline, State: state}
}

// ApplyDB returns DB for Apply, whose reads count in Steps, so that the watchdog can tell work from a
// hang. Nobody else may use it: others can go on reading from the caches while Apply hangs.
func (s *Local) ApplyDB() pebbledb.Reader { return s.applyDB }

// ApplyReader is [Local.LocalReader] for Apply. It counts like [Local.ApplyDB].
func (s *Local) ApplyReader(state *lookup.State) *lookup.Reader {
	return &lookup.Reader{DB: s.applyOffline, State: state, Steps: &s.Steps}
}

// CurrentRecord returns stored, or its replacement if the event was erased since. It is called
// between Enter and Leave.
func (s *Store) CurrentRecord(ctx context.Context, stream string, p firn.Position, stored []byte) ([]byte, error) {
	return s.currentRecord(s.Archive.For(ctx), stream, p, stored)
}

func (s *Local) currentRecord(db pebbledb.Reader, stream string, p firn.Position, stored []byte) ([]byte, error) {
	state := s.State()
	if stored == nil || !state.Erased.Has(p) {
		return stored, nil
	}
	l := &lookup.Reader{DB: db, State: state}
	defer l.Close()
	return erased.Current(l, state.LayerAt(p), stream, stored)
}

// ReadSchedules calls use with a reader of the schedules at one moment.
func (s *Local) ReadSchedules(use func(*schedules.Reader) error) error {
	if err := s.Enter(); err != nil {
		return err
	}
	defer s.Leave()
	return schedules.Read(s.DB, use)
}
