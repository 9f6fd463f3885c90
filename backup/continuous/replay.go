package continuous

import (
	"context"
	"errors"
	"iter"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// A day's log is many small objects, so several are fetched at once.
const (
	fetchedAhead      = 32
	fetchedBytesAhead = 8 << 20 // as stored

	entriesAtOnce = 256
)

// fetched is an object of the log with its content.
type fetched struct {
	*logObject
	entries []engine.Entry
	chain   uint64
	err     error
}

func (p *Plan) fetchLog(ctx context.Context) iter.Seq[fetched] {
	return func(yield func(fetched) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		var coming []chan fetched
		for next, bytes := 0, int64(0); next < len(p.log) || len(coming) > 0; coming = coming[1:] {
			for ; next < len(p.log) && len(coming) < fetchedAhead && bytes < fetchedBytesAhead; next++ {
				f, arrives := fetched{logObject: &p.log[next]}, make(chan fetched, 1)
				coming, bytes = append(coming, arrives), bytes+f.bytes
				go func() {
					f.entries, f.chain, f.err = p.store.getLog(ctx, f.logObject)
					arrives <- f
				}()
			}
			f := <-coming[0]
			if bytes -= f.bytes; !yield(f) {
				return
			}
		}
	}
}

// Replay applies the log to the store that Fill has written. It calls progress with numbers of bytes.
// An ErrDamaged names the object, and the last point that can still be restored.
func (p *Plan) Replay(ctx context.Context, e *engine.Engine, progress func(done, total uint64)) error {
	good, done := Point{p.Base.Position, p.Base.Time}, uint64(0)
	for f := range p.fetchLog(ctx) {
		err := p.apply(e, &f)
		if errors.Is(err, firn.ErrDamaged) {
			return firn.Errorf(firn.ErrDamaged, "%v; %s", err, lastGood(good))
		} else if err != nil {
			return err
		}
		if f.marked {
			good = Point{f.position, record.Time(f.micros)}
		}
		done += uint64(f.bytes)
		progress(done, uint64(p.LogBytes))
	}
	return ctx.Err()
}

func (p *Plan) apply(e *engine.Engine, f *fetched) error {
	if f.err != nil {
		return f.err
	}
	name := p.store.logName(f.logObject)
	for entries := range slices.Chunk(f.entries, entriesAtOnce) {
		if _, err := e.Apply(entries); errors.Is(err, command.ErrUnknownKind) {
			return firn.Errorf(firn.ErrUnsupported, "the object %s was written by a later release; restore it with that one", p.store.url(name))
		} else if err != nil {
			return err
		}
	}
	if m := e.Mark(); f.marked && (m.Index != f.last || m.Chain != f.chain || m.Position != f.position) {
		return p.store.errDamaged(name, "after it the hash chain is %016x, and the cluster had %016x", m.Chain, f.chain)
	}
	return nil
}
