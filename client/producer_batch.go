package client

import (
	"context"
	"errors"

	"github.com/firndb/firn"
)

// place is the place of an item's events in a batch.
type place struct {
	write int // index of the write
	first int // number of events before them in that write
}

// join makes one append of a batch, with one write for each run of items of a stream.
func join(batch []*Pending) ([]firn.Write, []place) {
	var writes []firn.Write
	places := make([]place, len(batch))
	for i, item := range batch {
		if i == 0 || item.write.Stream != batch[i-1].write.Stream {
			writes = append(writes, firn.Write{Stream: item.write.Stream})
		}
		at := len(writes) - 1
		places[i] = place{at, len(writes[at].Drafts)}
		writes[at].Drafts = append(writes[at].Drafts, item.write.Drafts...)
	}
	return writes, places
}

// send appends a batch and answers its items.
func (p *Producer) send(batch []*Pending) {
	for rest := batch; len(rest) > 0; {
		n := p.appendFirst(rest)
		p.answer(rest[:n])
		rest = rest[n:]
	}
}

// appendFirst tries to append a batch, and returns how many of its first items have a result.
func (p *Producer) appendFirst(batch []*Pending) int {
	writes, places := join(batch)
	done, err := p.store.Append(p.ctx, writes...)
	var e *firn.Error
	// After an internal error the batch may be stored, and a refusal of its parts would deny that.
	refused := errors.As(err, &e) && e.Retry() == firn.RetryNo && e.Kind != firn.ErrInternal
	switch {
	case err == nil:
		for i, item := range batch {
			item.appended = part(&done, places[i], len(item.write.Drafts))
		}
	case refused && e.Constraint != nil:
		// Refusals are routine here, so the other items stay joined. The index is an item's own only
		// if that item is the first.
		if before := itemsBefore(batch, e.Constraint.Index); before > 0 {
			return p.appendFirst(batch[:before])
		}
		batch[0].err = err
		return 1
	case len(batch) > 1 && refused:
		for _, item := range batch {
			if item.appended, item.err = p.store.Append(p.ctx, item.write); item.err != nil {
				item.err = ownError(item.err, item)
			}
		}
	default:
		for _, item := range batch {
			item.err = ownError(err, item)
		}
	}
	return len(batch)
}

// itemsBefore returns how many items come before the one that has the batch's event with this index.
func itemsBefore(batch []*Pending, index int) int {
	for i, item := range batch {
		if index -= len(item.write.Drafts); index < 0 {
			return i
		}
	}
	return len(batch) - 1
}

// part returns an item's part of the result of its batch.
func part(done *firn.Appended, at place, events int) firn.Appended {
	w := done.Writes[at.write]
	first, last := uint64(at.first), uint64(at.first+events-1)
	w.LastRevision = w.FirstRevision + firn.Revision(last)
	w.FirstRevision += firn.Revision(first)
	w.LastPosition = w.FirstPosition + firn.Position(last)
	w.FirstPosition += firn.Position(first)
	w.IDs = w.IDs[first : last+1 : last+1]
	return firn.Appended{Writes: []firn.Written{w}, Position: w.LastPosition, Time: done.Time, Repeated: done.Repeated, Hidden: done.Hidden}
}

// ownError returns the error for one item of a failed batch. If the outcome is
// unknown, it has the ids of this item only. A canceled context is that of the
// producer.
func ownError(err error, item *Pending) error {
	var e *firn.Error
	if errors.Is(err, context.Canceled) {
		return firn.Errorf(firn.ErrUnavailable, "the producer was closed before this was sent; nothing was done")
	}
	if !errors.As(err, &e) || e.Kind != firn.ErrUnknown {
		return err
	}
	own := *e
	own.Stream, own.IDs = item.write.Stream, item.IDs()
	return &own
}

func (p *Producer) answer(batch []*Pending) {
	p.mu.Lock()
	for _, item := range batch {
		p.bytes -= item.bytes
		p.open--
	}
	p.moving()
	p.mu.Unlock()
	for _, item := range batch {
		close(item.done)
	}
}
