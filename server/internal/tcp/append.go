package tcp

import (
	"context"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// appending is an append that waits for its result. It is reused with its lists, because a
// busy node would otherwise allocate all of this for each append.
type appending struct {
	job     job
	began   time.Time
	request wire.Append
	writes  []command.Write
	answer  wire.Appended
	done    func(firn.Appended, error) // end, bound once
}

var appendings sync.Pool

// writesKept is the most writes for which a reused appending keeps memory.
const writesKept = 8

// append passes an append to the backend and does not wait. The goroutine that
// gets the result queues the answer.
func (j job) append() {
	a, ok := appendings.Get().(*appending)
	if !ok {
		a = new(appending)
		a.done = a.end
	}
	a.job, a.began = j, j.conn.server.observed()
	store, err := a.parse()
	if err == nil {
		err = checkAppend(a.request.Writes, &j.conn.limits)
	}
	if err != nil {
		a.end(firn.Appended{}, err)
		return
	}
	a.writes = wire.AppendCommandWrites(a.writes, a.request.Writes)
	if store != nil {
		j.conn.server.backend.InOrder(j.ctx(), a.writes, func(ctx context.Context) { a.end(store(ctx)) })
		return
	}
	j.conn.server.backend.AppendThen(j.ctx(), a.writes, a.done)
}

func isAppend(k wire.Kind) bool {
	return k == wire.KindAppend || k == wire.KindAppendAt || k == wire.KindAppendHistory
}

// parse sets the request's writes. Unless the append is a plain one, it returns the call that stores it.
func (a *appending) parse() (store func(context.Context) (firn.Appended, error), err error) {
	backend, body := a.job.conn.server.backend, a.job.body.B
	a.request.Command = nil
	switch a.job.header.Kind {
	case wire.KindAppendAt:
		var m wire.AppendAt
		err = wire.ParseInto(&m, body)
		a.request.Writes = m.Writes
		return func(ctx context.Context) (firn.Appended, error) { return backend.AppendAt(ctx, m.Time, a.writes) }, err
	case wire.KindAppendHistory:
		var m wire.AppendHistory
		err = wire.ParseInto(&m, body)
		a.request.Writes = m.Writes
		return func(ctx context.Context) (firn.Appended, error) { return backend.AppendHistory(ctx, m.Times, a.writes) }, err
	}
	if err := wire.ParseInto(&a.request, body); err != nil || a.request.Command == nil {
		return nil, err
	}
	return func(ctx context.Context) (firn.Appended, error) {
		return backend.AppendCommand(ctx, a.request.Command, a.writes)
	}, nil
}

// end answers the append, and gives a back.
func (a *appending) end(done firn.Appended, err error) {
	a.answer = appended(&done, a.answer.Writes)
	a.job.end(&a.answer, err, a.began)
	if len(a.request.Writes) > writesKept {
		return
	}
	clear(a.request.Writes)
	clear(a.writes)
	a.job, a.request.Writes, a.writes = job{}, a.request.Writes[:0], a.writes[:0]
	a.answer = wire.Appended{Writes: a.answer.Writes[:0]}
	appendings.Put(a)
}

// appended returns the answer to an append. Its list of writes extends the given one.
func appended(done *firn.Appended, writes []wire.WrittenAt) wire.Appended {
	for i := range done.Writes {
		w := &done.Writes[i]
		writes = append(writes, wire.WrittenAt{
			FirstRevision: w.FirstRevision, LastRevision: w.LastRevision,
			FirstPosition: w.FirstPosition, LastPosition: w.LastPosition,
		})
	}
	return wire.Appended{Writes: writes, Position: done.Position, Time: done.Time, Repeated: done.Repeated, Hidden: done.Hidden, Schedules: done.Schedules, LastUnchecked: done.LastUnchecked}
}

// checkAppend checks an append against the connection's limits. The backend
// makes all other checks.
func checkAppend(writes []wire.Write, limits *wire.Limits) error {
	var events, bytes uint64
	for w := range wire.AllWrites(writes) {
		if uint64(len(w.Stream)) > limits.NameBytes {
			return firn.Errorf(firn.ErrInvalid, "the stream name is %d bytes (%.32q…); the limit is %d", len(w.Stream), w.Stream, limits.NameBytes)
		}
		events += uint64(len(w.Records))
		for _, r := range w.Records {
			bytes += uint64(len(r))
			// The record must only be parsed if the limit is lower than that of the
			// format.
			if uint64(len(r)) > limits.EventBytes && limits.EventBytes < firn.EventBytesMax {
				if err := checkEvent(r, limits.EventBytes); err != nil {
					return err
				}
			}
		}
	}
	if events > limits.AppendEvents {
		return firn.Errorf(firn.ErrTooLarge, "the append has %d events; the limit is %d", events, limits.AppendEvents)
	}
	if bytes > limits.AppendBytes {
		return firn.Errorf(firn.ErrTooLarge, "the append is %d bytes; the limit is %d", bytes, limits.AppendBytes)
	}
	return nil
}

func checkEvent(r []byte, bytesMax uint64) error {
	d, err := record.ParseDraft(r)
	if err != nil {
		return err
	}
	if n := uint64(len(d.Data) + len(d.Metadata)); n > bytesMax {
		return firn.Errorf(firn.ErrTooLarge, "an event of type %.64q has %d bytes of data and metadata; this node allows at most %d", d.Type, n, bytesMax)
	}
	return nil
}
