package client

import (
	"context"
	"slices"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
)

// ProducerOptions configure a [Producer]. Zero means the default.
type ProducerOptions struct {
	BatchEvents  int // most events in one append; default 512
	BatchBytes   int // most bytes in one append, approximately; default 512 KiB
	PendingBytes int // Append blocks while more bytes than this wait for an answer; default 16 MiB
}

// Producer appends events for callers that do not wait for each answer.
// Everything that is passed to it during one append goes into the next one. So
// it sends at once when it is idle, and in batches when it is busy.
//
// Events are appended in the order in which they were passed, with the
// expectation firn.Any. A batch is one append. If it is refused, each part is
// appended separately, so that a faulty event does not affect the others. After a
// [firn.ConstraintError] only the refused part is, and its Index counts that part's drafts.
// A part has one stream, so use [Client.Append] for a transfer of a conserved quantity: parts that do
// not balance are accepted only if the others in their batch happen to balance them.
type Producer struct {
	store firn.Store      // read-only
	o     ProducerOptions // read-only
	ctx   context.Context // ends when Close has waited long enough
	stop  context.CancelFunc
	wake  chan struct{} // wakes the sending goroutine
	ended chan struct{} // closed when the sending goroutine has ended

	mu      sync.Mutex
	queue   []*Pending
	bytes   int           // of everything without an answer
	open    int           // number of items without an answer
	closing bool          // nothing more is accepted
	moved   chan struct{} // closed when bytes or open decreases; nil: nobody waits
}

// Pending is an append by a [Producer], and later its result.
type Pending struct {
	write firn.Write
	bytes int
	done  chan struct{}

	appended firn.Appended // these two fields may be read once done is closed
	err      error
}

// Done returns a channel that is closed when there is a result.
func (p *Pending) Done() <-chan struct{} { return p.done }

// Wait waits for the result, which is that of [firn.Store].Append.
func (p *Pending) Wait(ctx context.Context) (firn.Appended, error) {
	select {
	case <-p.done:
		return p.appended, p.err
	case <-ctx.Done():
		return firn.Appended{}, ctx.Err()
	}
}

// IDs returns the ids of the events, including those that drafts without an id
// got.
func (p *Pending) IDs() []firn.ID {
	ids := make([]firn.ID, len(p.write.Drafts))
	for i := range ids {
		ids[i] = p.write.Drafts[i].ID
	}
	return ids
}

// NewProducer returns a producer that appends to a store, usually a [Client].
// It must be closed.
func NewProducer(store firn.Store, o ProducerOptions) *Producer {
	orDefault := func(value *int, otherwise int) {
		if *value <= 0 {
			*value = otherwise
		}
	}
	orDefault(&o.BatchEvents, 512)
	orDefault(&o.BatchBytes, 512<<10)
	orDefault(&o.PendingBytes, 16<<20)
	o.BatchEvents = min(o.BatchEvents, firn.AppendEventsMax)
	o.BatchBytes = min(o.BatchBytes, firn.AppendBytesMax/2)
	p := &Producer{store: store, o: o, wake: make(chan struct{}, 1), ended: make(chan struct{})}
	p.ctx, p.stop = context.WithCancel(context.Background())
	go p.run()
	return p
}

// Append passes drafts to the producer. Either all of them are appended to the
// stream or none. It blocks only while too much is pending. It copies the drafts, so the
// caller may reuse their bytes and tags.
func (p *Producer) Append(ctx context.Context, stream string, drafts ...firn.Draft) (*Pending, error) {
	if err := firn.CheckStreamName(stream); err != nil {
		return nil, err
	}
	if len(drafts) == 0 || len(drafts) > firn.AppendEventsMax {
		return nil, firn.Errorf(firn.ErrInvalid, "the call has %d events; pass 1 to %d", len(drafts), firn.AppendEventsMax)
	}
	item := &Pending{done: make(chan struct{})}
	item.write = firn.Write{Stream: stream, Drafts: append([]firn.Draft(nil), drafts...)}
	for i := range item.write.Drafts {
		d := &item.write.Drafts[i]
		d.Complete(ctx)
		if err := record.CheckDraft(d); err != nil {
			return nil, err
		}
		d.Data, d.Metadata, d.Tags = slices.Clone(d.Data), slices.Clone(d.Metadata), slices.Clone(d.Tags)
	}
	item.bytes = estimate([]firn.Write{item.write})

	p.mu.Lock()
	defer p.mu.Unlock()
	for !p.closing && p.bytes > 0 && p.bytes+item.bytes > p.o.PendingBytes {
		if err := p.wait(ctx); err != nil {
			return nil, err
		}
	}
	if p.closing {
		return nil, firn.Errorf(firn.ErrUnavailable, "the producer is closed; nothing was done")
	}
	p.queue = append(p.queue, item)
	p.bytes += item.bytes
	p.open++
	p.signal()
	return item, nil
}

// Flush waits until everything that was passed before has a result.
func (p *Producer) Flush(ctx context.Context) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.open > 0 {
		if err := p.wait(ctx); err != nil {
			return err
		}
	}
	return nil
}

// Close accepts nothing more and waits for the results until ctx ends. What is
// unfinished then ends with ErrUnknown or ErrUnavailable.
func (p *Producer) Close(ctx context.Context) error {
	p.mu.Lock()
	p.closing = true
	p.moving()
	p.mu.Unlock()
	err := p.Flush(ctx)
	p.stop()
	p.mu.Lock()
	p.signal()
	p.mu.Unlock()
	<-p.ended
	return err
}

// wait unlocks mu until something has been answered.
func (p *Producer) wait(ctx context.Context) error {
	if p.moved == nil {
		p.moved = make(chan struct{})
	}
	moved := p.moved
	p.mu.Unlock()
	defer p.mu.Lock()
	select {
	case <-moved:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p *Producer) moving() {
	if p.moved != nil {
		close(p.moved)
		p.moved = nil
	}
}

func (p *Producer) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// run sends one batch after the other.
func (p *Producer) run() {
	defer close(p.ended)
	for {
		p.mu.Lock()
		batch := p.nextBatch()
		p.mu.Unlock()
		if len(batch) > 0 {
			p.send(batch)
			continue
		}
		select {
		case <-p.wake:
		case <-p.ctx.Done():
			return
		}
	}
}

// nextBatch removes the next batch from the queue: at least one item, and as many as
// the limits allow.
func (p *Producer) nextBatch() []*Pending {
	n, events, bytes := 0, 0, 0
	for _, item := range p.queue {
		events += len(item.write.Drafts)
		bytes += item.bytes
		if n > 0 && (events > p.o.BatchEvents || bytes > p.o.BatchBytes) {
			break
		}
		n++
	}
	batch := p.queue[:n:n]
	p.queue = p.queue[n:]
	return batch
}
