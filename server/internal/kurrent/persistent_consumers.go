package kurrent

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
)

// consumers has the connections to persistent subscriptions. All of them are on the leader.
type consumers struct {
	mu   sync.Mutex
	byID map[subscriptionID][]*consumer
}

func (s persistent) join(ctx context.Context, c *consumer, p *presenter) error {
	caller, err := s.guard.WhoAmI(ctx)
	if err != nil {
		return err
	}
	c.from, c.user, c.name = connOf(ctx).RemoteAddr().String(), caller.Name, headerText(header(ctx, "connection-name"))
	c.held, c.settling = map[firn.ID][]delivery{}, map[chan struct{}]struct{}{}
	if err := s.consumers.add(c); err != nil {
		return err
	}
	has := func(ctx context.Context, e *firn.Event) (bool, error) {
		ok, err := p.has(ctx, e)
		if ok && p.isView() {
			e = p.linkTo(e)
		}
		return ok && e.Revision >= c.def.Floor, err
	}
	if c.group, err = s.guard.ConsumeWithDeleted(ctx, c.def.groupName(), uint32(c.window), has); err != nil {
		s.consumers.remove(c)
	}
	return c.def.translate(err)
}

func (s persistent) leave(c *consumer) {
	c.giveBack()
	c.awaitSettled(s.stopping)
	c.group.Close()
	s.consumers.remove(c)
}

func (all *consumers) add(c *consumer) error {
	all.mu.Lock()
	defer all.mu.Unlock()
	id, most := c.def.subscriptionID, int(c.def.MaxSubscribers)
	if most > 0 && len(all.byID[id]) >= most {
		x := id.exception(codes.FailedPrecondition, "maximum-subscribers-reached", fmt.Sprintf("allows %d", most))
		x.message = "Maximum subscriptions reached: " + x.message // for Python
		return x
	}
	if all.byID == nil {
		all.byID = map[subscriptionID][]*consumer{}
	}
	all.byID[id] = append(all.byID[id], c)
	return nil
}

func (all *consumers) remove(c *consumer) {
	all.mu.Lock()
	defer all.mu.Unlock()
	id := c.def.subscriptionID
	if all.byID[id] = slices.DeleteFunc(all.byID[id], func(other *consumer) bool { return other == c }); len(all.byID[id]) == 0 {
		delete(all.byID, id)
	}
}

func (all *consumers) of(id subscriptionID) []*consumer {
	all.mu.Lock()
	defer all.mu.Unlock()
	return slices.Clone(all.byID[id])
}
