package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// server is a running system. It keeps count of what it acknowledged, so that one scan
// afterwards tells whether all of that, and nothing else, is there. What is loaded
// is checked by package bench, event by event.
type server struct {
	firn.Store
	program *loadProgram // in place of Store; it keeps its own count
	bulk    bulkWriter   // only while filling; nil: appends fill it
	system  *system
	dir     string

	events, failures atomic.Int64
	ids              atomic.Uint64 // sum of the acknowledged ids, folded to 64 bits
}

func (s *server) subject() bench.Subject {
	if s.program != nil {
		return bench.Subject{Name: s.system.name, Driver: s.program.drive}
	}
	return bench.Subject{Name: s.system.name, Store: s}
}

func (s *server) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	done, err := s.Store.Append(ctx, writes...)
	if err != nil {
		s.failures.Add(1)
		return done, err
	}
	for _, w := range done.Writes {
		for _, id := range w.IDs {
			s.ids.Add(fold(id))
		}
		s.events.Add(int64(len(w.IDs)))
	}
	return done, nil
}

// verify reads everything until all is there that was acknowledged: with three
// nodes JetStream may read from one that is behind.
func (s *server) verify(ctx context.Context) error {
	if s.program != nil {
		return s.program.verify(ctx)
	}
	var wrong error
	err := bench.Eventually(ctx, func(context.Context) error {
		missing, err := s.scan(ctx)
		if missing {
			return err
		}
		wrong = err
		return nil
	})
	return errors.Join(err, wrong)
}

// scan reads everything and holds it against what was acknowledged: as many
// events, with the same ids, in an order that never goes back.
func (s *server) scan(ctx context.Context) (missing bool, err error) {
	var events int64
	var ids uint64
	var last firn.Position
	for e, err := range s.Read(ctx, firn.Query{All: true}) {
		if err != nil {
			return false, err
		}
		if e.Position <= last {
			return false, fmt.Errorf("position %d came after position %d", e.Position, last)
		}
		last = e.Position
		events++
		ids += fold(e.ID)
	}
	switch want := s.events.Load(); {
	case events < want:
		return true, fmt.Errorf("%d events were acknowledged and %d are there", want, events)
	case s.failures.Load() > 0: // whose events may be there
		return false, nil
	case events != want || ids != s.ids.Load():
		return false, fmt.Errorf("%d events are there, and not those %d that were acknowledged", events, want)
	}
	return false, nil
}

func fold(id firn.ID) uint64 {
	return binary.BigEndian.Uint64(id[:8]) ^ binary.BigEndian.Uint64(id[8:])
}
