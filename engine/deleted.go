package engine

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// DeletedBefore returns the revision below which a stream's last delete hides all
// events, or 0 if it was never deleted.
func (e *Engine) DeletedBefore(stream string) (firn.Revision, error) {
	if e.published.Load().Progress.Totals.Changes == 0 {
		return 0, nil
	}
	if err := e.enter(); err != nil {
		return 0, err
	}
	defer e.leave()
	l := e.reader()
	defer l.Close()
	life, _, err := l.Life(stream, l.State.Progress.Head)
	if life == nil {
		return 0, pebbledb.WrapDamage(err)
	}
	return firn.Revision(life.Deleted), nil
}
