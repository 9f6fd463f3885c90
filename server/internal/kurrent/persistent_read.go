package kurrent

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
)

const deliveriesMax = 32 // asked for and encoded at a time

// errLeft ends the call of a client that has closed its side.
var errLeft = errors.New("the consumer has left")

func (s persistent) Read(call persistentpb.PersistentSubscriptions_ReadServer) error {
	m, err := call.Recv()
	if err != nil && err != io.EOF {
		return err
	}
	o := m.GetOptions()
	if o.GetBufferSize() < 1 {
		return invalid("the buffer size is %d; the first message must have options with a buffer size of at least 1", o.GetBufferSize())
	}
	ctx, end := context.WithCancelCause(call.Context())
	defer end(nil)
	defer context.AfterFunc(s.stopping, func() { end(errStopping) })()
	def, info, err := s.find(ctx, subscriptionOf(o))
	if err != nil {
		return err
	}
	p := presenter{door: s.Door, head: info.Head, consumes: true, resolveLinks: def.ResolveLinks, encoder: encoder{stringIDs: o.UuidOption.GetString_() != nil}}
	if p.source, err = def.source(); err != nil {
		return err
	}
	if p.positions, err = s.positions(ctx); err != nil {
		return err
	}
	c := &consumer{def: def, lease: info.Group.Lease, window: min(o.BufferSize, inFlightMax), end: end}
	if err := s.join(ctx, c, &p); err != nil {
		return err
	}
	defer s.leave(c)

	received := make(chan struct{})
	go func() {
		defer close(received)
		end(c.receive(call))
	}()
	end(c.deliver(ctx, call, &p))
	if call.Context().Err() != nil {
		<-received // the last acks may have come just before the client hung up
	}
	switch err := context.Cause(ctx); {
	case errors.Is(err, errLeft):
		return nil
	case errors.Is(err, firn.ErrNotFound):
		return def.dropped("was deleted")
	default:
		return err
	}
}

func (c *consumer) deliver(ctx context.Context, call persistentpb.PersistentSubscriptions_ReadServer, p *presenter) error {
	confirmation := &persistentpb.ReadResp_SubscriptionConfirmation{SubscriptionId: c.def.Stream + "::" + c.def.Group}
	if err := call.Send(&persistentpb.ReadResp{SubscriptionConfirmation: confirmation}); err != nil {
		return err
	}
	for ctx.Err() == nil {
		messages, err := c.next(ctx, p)
		for i := 0; i < len(messages) && err == nil; i++ {
			err = call.SendMsg(messages[i])
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// next waits for deliveries, and returns those that the subscription has.
func (c *consumer) next(ctx context.Context, p *presenter) (messages []*encoded, err error) {
	due, err := c.group.Next(ctx, deliveriesMax)
	if err != nil {
		return nil, err
	}
	var skipped []firn.Settlement
	for i := range due {
		d := &due[i]
		if ok, err := p.load(ctx, &d.Stored); err != nil {
			return nil, err
		} else if !ok || p.shown.Revision < c.def.Floor {
			skipped = append(skipped, firn.Settlement{Token: d.Token, Outcome: firn.Skip})
			continue
		}
		c.hold(p.shown.ID, delivery{d.Position, d.Token, time.Now().Add(c.lease)})
		m, err := p.message(ctx, int(d.Attempt-1))
		if err != nil {
			return nil, err
		}
		messages = append(messages, m)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.settle(skipped)
	return messages, nil
}

var outcomes = map[persistentpb.ReadReq_Nack_Action]firn.Outcome{
	persistentpb.ReadReq_Nack_Unknown: firn.RetryLater, persistentpb.ReadReq_Nack_Retry: firn.RetryLater,
	persistentpb.ReadReq_Nack_Park: firn.Park, persistentpb.ReadReq_Nack_Skip: firn.Skip,
}

// receive takes acks and nacks, and returns why the call ends.
func (c *consumer) receive(call persistentpb.PersistentSubscriptions_ReadServer) error {
	for {
		m, err := call.Recv()
		if err == io.EOF {
			return errLeft
		} else if err != nil {
			return err
		}
		uuids, outcome := m.Ack.GetIds(), firn.Ack
		if m.Nack != nil {
			if uuids, outcome = m.Nack.Ids, outcomes[m.Nack.Action]; outcome == 0 {
				return c.def.dropped("was dropped by a nack with the action " + m.Nack.Action.String())
			}
		}
		ids := make([]firn.ID, len(uuids))
		for i := range uuids {
			if ids[i], err = kurrentdb.ParseID(uuids[i]); err != nil {
				return err
			}
		}
		c.answer(ids, outcome, m.Nack.GetReason())
	}
}
