package kafka

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/firndb/firn"
)

// aloneBytesMax is more than the record of any event, so that only a broker finds one too large.
const aloneBytesMax = 64 << 20

// producer writes to a topic until the first outage. It is then closed, which drops the
// records that it holds: their events go back to the group, and may be erased meanwhile.
type producer struct {
	settings
	batched *kgo.Client

	// A broker refuses a batch as a whole. To learn which record is too large, each is sent
	// again in a batch of its own.
	alone     *kgo.Client
	aloneTurn chan struct{} // full while alone has a record
}

// connect returns a producer once the topic can be written to. Errors are those of explain.
func connect(ctx context.Context, t *Target) (*producer, error) {
	options, err := t.options()
	if err != nil {
		return nil, err
	}
	// The client is idempotent unless told otherwise.
	options = append(options,
		kgo.ClientID("firn"),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil)), // murmur2 of the key, as in Java
		kgo.ProducerLinger(0),                                // a stream's next event waits for this one
		kgo.MetadataMinAge(250*time.Millisecond),             // finds a new leader well within a lease
		kgo.RequestRetries(1),                                // not of records; Relay.Run repeats the rest
		kgo.DisableClientMetrics(),
	)
	open := func(batchBytesMax int32) (*kgo.Client, error) {
		return kgo.NewClient(append(slices.Clip(options), kgo.ProducerBatchMaxBytes(batchBytesMax))...)
	}
	p := &producer{aloneTurn: make(chan struct{}, 1)}
	if p.alone, err = open(aloneBytesMax); err != nil {
		return nil, err
	}
	if err = t.probe(ctx, p.alone); err == nil {
		p.settings = t.describe(ctx, p.alone)
		p.batched, err = open(p.batchBytesMax)
	}
	if err != nil {
		p.alone.Close()
		return nil, err
	}
	return p, nil
}

func (p *producer) close() {
	p.batched.Close()
	p.alone.Close()
}

// send returns nil once all in-sync replicas have the event.
func (p *producer) send(ctx context.Context, e *firn.Event) error {
	if err := produce(ctx, p.batched, e); !tooLarge(err) {
		return err
	}
	select {
	case p.aloneTurn <- struct{}{}:
		defer func() { <-p.aloneTurn }()
		return produce(ctx, p.alone, e)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// produce does not leave ctx to the client, which waits without end for a record that it
// has sent, and fails a whole batch when the context of one record ends.
func produce(ctx context.Context, cl *kgo.Client, e *firn.Event) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	answer := make(chan error, 1)
	cl.Produce(context.WithoutCancel(ctx), recordOf(e), func(_ *kgo.Record, err error) { answer <- err })
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
