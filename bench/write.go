package bench

import (
	"context"

	"github.com/firndb/firn"
)

// writer is one client that appends: drafts after drafts to one stream, until
// that is finished, then to a new one.
type writer struct {
	store  firn.Store
	pool   *pool
	data   *Samples
	drafts []firn.Draft // of one call; without ids, so that new ones are made each time

	stream string
	next   firn.Revision
	last   firn.Position // of the stream's last event
}

func newWriter(store firn.Store, p *pool, data *Samples, events int) *writer {
	return &writer{store: store, pool: p, data: data, drafts: make([]firn.Draft, events), stream: p.newName()}
}

// append is one call. After an error the client moves on to a new stream: where
// the old one ends is not known to it any more.
func (w *writer) append(ctx context.Context, lap func(events int) bool) error {
	drafts := w.drafts[:min(len(w.drafts), w.pool.length-int(w.next))]
	for i := range drafts {
		drafts[i] = firn.Draft{Type: EventType, Data: w.data.Next()}
	}
	done, err := w.store.Append(ctx, w.writes(drafts)...)
	if err == nil {
		err = w.check(done, len(drafts))
	}
	if err != nil {
		w.begin()
		return err
	}
	lap(len(drafts))
	w.last = done.Position
	w.next += firn.Revision(len(drafts))
	if int(w.next) >= w.pool.length {
		w.pool.finish(w.stream)
		w.begin()
	}
	return nil
}

// writes returns an append that fails if somebody else has continued the stream, or its tag.
func (w *writer) writes(drafts []firn.Draft) []firn.Write {
	switch {
	case w.pool.tagged:
		tags := []string{w.stream}
		for i := range drafts {
			drafts[i].Tags = tags
		}
		return []firn.Write{firn.To(w.stream, firn.Any, drafts...), firn.UnlessSince(firn.Match{{Tags: tags}}, firn.Mark{At: w.last})}
	case w.next == 0:
		return []firn.Write{firn.To(w.stream, firn.None, drafts...)}
	}
	return []firn.Write{firn.To(w.stream, firn.At(w.next-1), drafts...)}
}

func (w *writer) begin() { w.stream, w.next, w.last = w.pool.newName(), 0, 0 }

// check holds the answer against what was asked for. It may say Repeated: after a
// change of leaders the client asks again, and the first attempt may have succeeded.
func (w *writer) check(done firn.Appended, events int) error {
	last := w.next + firn.Revision(events) - 1
	if len(done.Writes) != 1 {
		return firn.Errorf(firn.ErrInternal, "an append to %q was answered with %d writes", w.stream, len(done.Writes))
	}
	if got := done.Writes[0]; got.FirstRevision != w.next || got.LastRevision != last {
		return firn.Errorf(firn.ErrInternal, "an append to %q was answered with revisions %d to %d; it was to give %d to %d",
			w.stream, got.FirstRevision, got.LastRevision, w.next, last)
	}
	return nil
}
