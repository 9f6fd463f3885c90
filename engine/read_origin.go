package engine

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// knownOrigin is the result of Origin while the store has so many system events.
type knownOrigin struct {
	systemEvents uint64
	data         []byte
}

// Origin returns the data of the last event in [command.OriginStream], or nil. The
// caller must not change it. It is cheap enough to be called for every request.
func (e *Engine) Origin(ctx context.Context) ([]byte, error) {
	systemEvents := e.store.State().Progress.Totals.SystemEvents
	if known := e.origin.Load(); known != nil && known.systemEvents == systemEvents {
		return known.data, nil
	}
	known := &knownOrigin{systemEvents: systemEvents}
	for event, err := range e.Read(ctx, firn.Query{Stream: command.OriginStream, Backwards: true, Limit: 1}, time.Time{}) {
		if err != nil && !errors.Is(err, firn.ErrNotFound) {
			return nil, err
		}
		known.data = event.Data
	}
	e.origin.Store(known)
	return known.data, nil
}
