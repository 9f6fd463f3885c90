package engine

import (
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// readGuard keeps from a long read what was tombstoned, truncated or scavenged after
// the read began. These hide events as of every point in time. Deletes and limits do
// not, so they leave a read that has begun as it is.
type readGuard struct {
	engine *Engine
	began  hiding
	bound  lookup.Bound
	query  *firn.Query

	mayRestart bool
	restart    bool   // the read has ended before its first event, and must start again
	judgedBy   hiding // of the rest of the batch
}

// readTries keeps a stream that is truncated all the time from starving its readers.
const readTries = 4

var errRestart = errors.New("the read starts again")

// keep returns those of the remaining events of a batch that may be handed out. fresh
// says that the batch was just read, and returned how many events the reader has had.
func (g *readGuard) keep(rest []lookup.Event, fresh bool, returned int) ([]lookup.Event, error) {
	if g == nil {
		return rest, nil
	}
	if fresh {
		g.judgedBy = g.began
	}
	s := g.engine.published.Load()
	if g.judgedBy == hidingOf(s) {
		return rest, nil
	}
	g.judgedBy = hidingOf(s)
	if err := g.engine.whileOpen(func() error { return g.engine.updateErased(rest) }); err != nil {
		return nil, err
	}
	places := make([]Place, len(rest))
	for i := range rest {
		places[i] = Place{rest[i].Stream, uint64(rest[i].Node.Revision)}
	}
	hidden, err := g.engine.hiddenAsOf(s, g.bound, places)
	if err != nil || !slices.Contains(hidden, true) {
		return rest, err
	}
	if err := g.overtaken(places[slices.Index(hidden, true)], returned); err != nil {
		return nil, err
	}
	visible := rest[:0]
	for i := range rest {
		if !hidden[i] {
			visible = append(visible, rest[i])
		}
	}
	return visible, nil
}

// overtaken returns why the read must not continue without an event that it has lost. What it
// would show then may never have been the store's state, so nobody may take it for a whole
// stream, or decide by it: a condition does not notice that events were hidden.
func (g *readGuard) overtaken(lost Place, returned int) error {
	if g.restart = g.mayRestart && returned == 0; g.restart {
		return errRestart
	}
	if g.query.Stream != "" {
		if err := g.engine.Tombstoned(g.query.Stream); err != nil {
			return err
		}
	}
	if g.query.Match == nil || g.query.Mark == nil {
		return nil
	}
	return firn.Errorf(firn.ErrConflict, "revision %d of stream %q was truncated, tombstoned or scavenged during this read, so no condition can rest on it; read again",
		lost.Revision, lost.Stream)
}
