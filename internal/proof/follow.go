package proof

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// followEvery is the shortest time between two seals. It is a variable for tests.
var followEvery = time.Second

// Follow seals again and again as events are appended, until ctx ends or a seal fails. It calls
// sealed after each.
func (d Directory) Follow(ctx context.Context, db firn.Store, o SealOptions, sealed func(SealResult) error) error {
	w, err := d.openWriter()
	if err != nil {
		return err
	}
	defer w.Close()
	for {
		began := time.Now()
		result, err := w.seal(ctx, source{db}, o)
		if err != nil {
			return err
		}
		if err := sealed(result); err != nil {
			return err
		}
		if err := awaitNews(ctx, db, result.Through); err != nil {
			return err
		}
		if err := sleep.For(ctx, followEvery-time.Since(began)); err != nil {
			return err
		}
		o.Progress = nil // only the first takes long
	}
}

// awaitNews returns once there is something to seal after a position. The audit of a read is no
// news: a node records the sealer's reads, so each seal would cause the next. It is sealed with
// whatever comes after it.
func awaitNews(ctx context.Context, db firn.Store, after firn.Position) error {
	q := firn.Query{All: true, System: true, Raw: true, AcceptMissed: true, From: firn.PositionPoint(after + 1)}
	return eachOf(db.Subscribe(ctx, q), func(m *firn.Message) error {
		if m.Mark != nil && m.Mark.At <= after {
			return nil
		}
		if e := &m.Event; e.Position == after+1 && e.Stream == firn.AuditStream && e.Type == "Read" {
			after++
			return nil
		}
		return errEnough
	})
}
