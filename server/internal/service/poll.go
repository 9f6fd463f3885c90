package service

import (
	"cmp"
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/server/internal/security"
)

// Poll asks for deliveries for a worker that keeps no connection.
type Poll struct {
	Group    string
	Most     int
	Prefetch int           // further deliveries, which wait in the worker's buffer
	Bytes    int           // no further delivery is added once the events have this size
	Wait     time.Duration // for the first delivery
}

// bufferTime is more than a worker needs to start or release what it has prefetched.
const bufferTime = 2 * time.Second

// Take returns deliveries, or none if the wait is over. They last until they are
// answered with [Guard.Answer], their lease ends, or the caller can no longer answer
// them. After an error, also that of the context, nothing was taken.
func (g Guard) Take(ctx context.Context, p Poll) (taken []Delivery, lease time.Duration, err error) {
	c, who, err := g.workFor(ctx, p.Group)
	if err != nil {
		return nil, 0, err
	}
	r, err := g.s.current()
	if err != nil {
		return nil, 0, err
	}
	joined, err := c.Consume(uint32(p.Most))
	if err != nil {
		return nil, 0, err
	}
	defer joined.Detach()
	joined.SetCaller(who.asPoller())
	joined.Prefetch(uint32(p.Prefetch), nil)
	g.auditRead(who, "group", p.Group)
	u := &Consumer{Consumer: joined, service: g.s, engine: r.Engine, name: p.Group, user: who.Account}
	waiting, stopWaiting := context.WithTimeout(ctx, p.Wait)
	defer stopWaiting()
	w := g.s.Callers.watch(who, stopWaiting)
	defer g.s.Callers.unwatch(w)
	for size := 0; err == nil && len(taken) < p.Most+p.Prefetch && size < p.Bytes; stopWaiting() {
		var one []Delivery // one at a time, because each may be large
		if one, err = u.next(ctx, waiting, 1); err == nil {
			taken, size = append(taken, one[0]), size+len(one[0].Bytes)
		}
		if end := who.End(who.caller); !end.IsZero() && end.Sub(g.s.machineNow()) < bufferTime {
			p.Prefetch = 0 // without a new token, the worker could not release its buffer
		}
	}
	if err == waiting.Err() {
		err = nil
	}
	if err = cmp.Or(g.refused(who, w.ended()), ctx.Err(), err); err != nil {
		u.GiveBackAll()
		return nil, 0, err
	}
	if len(taken) > 0 {
		go watchTaken(who, u)
	}
	return taken, c.Lease(), nil
}

// watchTaken takes the deliveries of a poll back as soon as their answers would be refused. The end of a
// token that has a successor is no reason: the worker may have the new one, and a handler may be running.
func watchTaken(who principal, u *Consumer) {
	who.caller = who.BeyondToken(who.caller)
	mayAnswer := func(t *security.Table, now time.Time) error {
		account, err := t.Resolve(who.caller, now)
		if err != nil {
			return err
		}
		return (&Consumer{engine: u.engine, name: u.name, user: account}).readDefinition()
	}
	callers := u.service.Callers
	defer callers.unwatch(callers.watchWhile(who, mayAnswer, func() { u.Close() }))
	u.Wait()
}

// Answer settles deliveries of [Guard.Take]. It returns the number of void tokens.
func (g Guard) Answer(ctx context.Context, name string, answers []firn.Settlement) (void int, err error) {
	c, _, err := g.workFor(ctx, name)
	if err != nil {
		return 0, err
	}
	return c.Settle(ctx, answers)
}

// Extend starts the leases of deliveries of [Guard.Take] again. It returns the
// number of void tokens.
func (g Guard) Extend(ctx context.Context, name string, tokens []firn.Token) (void int, lease time.Duration, err error) {
	// A leader that was cut off must not promise what the next one delivers again.
	if _, err := g.s.consistent(ctx, firn.Consistency{}); err != nil {
		return 0, 0, err
	}
	c, _, err := g.workFor(ctx, name)
	if err != nil {
		return 0, 0, err
	}
	void, err = c.Extend(tokens)
	return void, c.Lease(), err
}

// StillDue returns those deliveries of [Guard.Take] that may still be started, and ends the others.
func (g Guard) StillDue(ctx context.Context, name string, tokens []firn.Token) ([]firn.Token, error) {
	// A leader that was cut off does not know what the next one has erased.
	if _, err := g.s.consistent(ctx, firn.Consistency{}); err != nil {
		return nil, err
	}
	c, _, err := g.workFor(ctx, name)
	if err != nil {
		return nil, err
	}
	return c.StillDue(tokens)
}

// workFor returns the coordinator of a group from which the caller may consume.
func (g Guard) workFor(ctx context.Context, name string) (*group.Coordinator, principal, error) {
	c, missing := g.s.coordinator(ctx, name)
	// Checked afterwards, because another group of this name may have replaced it.
	who, err := g.requireGroup(ctx, firn.RightConsume, "consume from a group", name)
	return c, who, cmp.Or(err, missing)
}

// MayConsume is like [Guard.Allowed], for the right to consume from a group.
func (g Guard) MayConsume(ctx context.Context, of *firn.Group) bool {
	who, err := g.identify(ctx)
	return err == nil && requireStreams(who.Account, firn.RightConsume, "", of) == nil
}
