package tcp

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/wire"
)

// consume answers Consume: with Deliveries frames as events become due, as far
// as the credit allows, until the client cancels. However it ends, it closes
// the consumer, which returns the unsettled deliveries.
func (j job) consume(m *wire.Consume) (wire.Message, error) {
	j.call.grant(m.Credit)
	err := j.consumeFrom(m)
	if context.Cause(j.call.ctx) == context.Canceled && j.conn.ctx.Err() == nil {
		err = nil // the client has cancelled
	}
	return &wire.Plain{Is: wire.KindEnd}, err
}

func (j job) consumeFrom(m *wire.Consume) (err error) {
	c := j.conn
	consumer, err := c.server.backend.Consume(j.call.ctx, m.Group, m.InFlight)
	if err != nil {
		return err
	}
	defer func() {
		c.setConsumer(j.call, nil)
		if closeErr := consumer.Close(); err == nil {
			err = closeErr
		}
	}()
	c.setConsumer(j.call, consumer)
	if err := j.deliver(nil); err != nil { // confirms that the consumer has joined
		return err
	}
	for {
		if err := j.call.wait(j.conn.server.stopping); err != nil { // do not ask for deliveries that cannot be sent, because their leases run
			return err
		}
		due, err := consumer.Next(j.call.ctx, deliveriesMax)
		if err != nil {
			return err
		}
		if err := j.deliver(due); err != nil {
			return err
		}
	}
}

// deliveriesMax is how many deliveries are requested at a time.
const deliveriesMax = 256

// deliver sends deliveries in one frame, or in several if they are large.
func (j job) deliver(due []service.Delivery) error {
	frameMax := int(j.conn.limits.FrameBytes)
	for first := true; first || len(due) > 0; first = false {
		if err := j.beginBatch(); err != nil {
			return err
		}
		const around = 64 // bytes for the frame and for one delivery
		bytes, n := 0, 0
		for n < len(due) {
			size := len(due[n].Stream) + len(due[n].Bytes) + namesBytes(due[n].StoredType, due[n].TypesBetween) + around
			if n > 0 && bytes+size > min(batchBytes, frameMax-around) {
				break
			}
			bytes += size
			n++
		}
		frame := wire.NewBuffer(bytes + around)
		w := wire.BeginDeliveries(frame.B, j.header.Call)
		for i := range due[:n] {
			d := wireDelivery(&due[i])
			w.Add(&d)
		}
		w.End()
		frame.B = w.Buf
		if len(frame.B) > frameMax {
			err := firn.Errorf(firn.ErrTooLarge, "an event of stream %.64q needs a frame of %d bytes; this connection's limit is %d", due[0].Stream, len(frame.B), frameMax)
			frame.Free()
			j.giveBatch()
			return err
		}
		if err := j.endBatch(frame); err != nil {
			return err
		}
		due = due[n:]
	}
	return nil
}

func wireDelivery(d *service.Delivery) wire.Delivery {
	return wire.Delivery{
		Stream: d.Stream, Token: d.Token, Attempt: d.Attempt, Replay: d.Replay, Record: d.Bytes,
		StoredType: d.StoredType, TypesBetween: d.TypesBetween, LastAttempt: d.LastAttempt,
	}
}

// settle answers Settle. If the consumer is gone, its deliveries were returned,
// and every token is void.
func (j job) settle(m *wire.Settle) (wire.Message, error) {
	consumer := j.conn.consumer(m.Consume)
	if m.AsksDue && len(m.Answers) == 0 {
		return stillDue(consumer)
	}
	if len(m.Extend) > 0 && len(m.Answers) == 0 {
		return extendLeases(consumer, m.Extend)
	}
	if consumer == nil {
		return &wire.Counted{Count: uint64(len(m.Answers))}, nil
	}
	if p := m.Prefetch; p != nil && len(m.Answers) == 0 {
		consumer.Prefetch(p.Count, p.Release)
		return &wire.Counted{}, nil
	}
	void, err := consumer.Settle(j.ctx(), m.Answers)
	return &wire.Counted{Count: uint64(void)}, err
}

func extendLeases(consumer service.GroupConsumer, tokens []firn.Token) (wire.Message, error) {
	if consumer == nil {
		return &wire.Counted{Count: uint64(len(tokens))}, nil
	}
	void, err := consumer.Extend(tokens)
	return &wire.Counted{Count: uint64(void)}, err
}

func stillDue(consumer service.GroupConsumer) (wire.Message, error) {
	if consumer == nil {
		return &wire.StillDue{}, nil
	}
	tokens, err := consumer.StillDue()
	return &wire.StillDue{Tokens: tokens}, err
}

func (c *conn) setConsumer(k *call, consumer service.GroupConsumer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k.consumer = consumer
}

// consumer returns the consumer of a Consume call, or nil.
func (c *conn) consumer(id uint64) service.GroupConsumer {
	c.mu.Lock()
	defer c.mu.Unlock()
	if k := c.calls[id]; k != nil {
		return k.consumer
	}
	return nil
}
