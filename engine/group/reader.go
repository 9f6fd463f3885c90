package group

import (
	"iter"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// reader answers questions about a group from what the engine has stored. It knows
// no coordinator, so any goroutine may use it, with or without a lock. Its methods are with their subjects.
type reader struct {
	engine      *engine.Engine
	group       string
	now         func() time.Time
	withDeleted bool // see Options

	skipsHidden atomic.Bool
	owed        atomic.Pointer[command.Cutoff] // nil: not known yet
}

func newReader(e *engine.Engine, g *firn.Group, now func() time.Time) *reader {
	rd := &reader{engine: e, group: g.Name, now: now}
	rd.skipsHidden.Store(g.SkipHidden)
	return rd
}

const asidePage = 256

// asidePager is an engine, or a reader of one of its steps.
type asidePager interface {
	Asides(group string, state command.AsideState, from []byte, limit int) (engine.AsidePage, error)
}

// scanAsides yields a group's asides from a position on, state by state and in order of position.
// Queued asides are ordered by stream first, so for them first must be 0.
// It reads a page at a time, so an engine may apply a step in between. An error ends it.
func scanAsides(e asidePager, group string, first firn.Position, states ...command.AsideState) iter.Seq2[*command.Aside, error] {
	return func(yield func(*command.Aside, error) bool) {
		for _, state := range states {
			for from := engine.AsidesFrom(group, state, first); from != nil; {
				page, err := e.Asides(group, state, from, asidePage)
				if err != nil {
					yield(nil, err)
					return
				}
				for i := range page.Asides {
					if !yield(&page.Asides[i], nil) {
						return
					}
				}
				from = page.Next
			}
		}
	}
}
