package tcp

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// erase answers Erase. The backend only reports the progress of a purge, so the last report is
// repeated: otherwise the client would give up during a long search.
func (j job) erase(m *wire.Erase) (wire.Message, error) {
	var last atomic.Pointer[wire.Progress]
	last.Store(new(wire.Progress))
	var reporting sync.WaitGroup
	defer reporting.Wait() // no frame may follow the answer
	working, stop := context.WithCancel(j.call.ctx)
	defer stop()
	reporting.Go(func() {
		for sleep.For(working, progressEvery) == nil {
			if j.put(j.frame(last.Load())) != nil {
				return // the connection has ended, and so does the call
			}
		}
	})
	e, err := j.conn.server.backend.Erase(j.call.ctx, m.Request, func(done, total uint64) {
		last.Store(&wire.Progress{Done: done, Total: total})
	})
	return &wire.Erased{Erasure: e}, err
}

func (j job) eraseWithin(m *wire.EraseWithin) (wire.Message, error) { return j.erase((*wire.Erase)(m)) }

func (j job) eraseStreams(m *wire.EraseStreams) (wire.Message, error) {
	return j.erase((*wire.Erase)(m))
}

func erasures(ctx context.Context, b Backend, m *wire.Erasures) list[firn.Erasure] {
	return list[firn.Erasure]{
		items:  b.Erasures(ctx, m.Consistency),
		credit: m.Credit,
		size: func(e *firn.Erasure) int {
			return len(wire.AppendBody(nil, &wire.Erased{Erasure: *e}))
		},
		message: func(some []firn.Erasure) wire.Message { return &wire.ErasureList{Erasures: some} },
	}
}
