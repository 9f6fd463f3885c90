package schema

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// Publisher passes catalogs from the writer to those who wait for it, and wakes the writer for them. It
// is safe for concurrent use.
type Publisher struct {
	latest  atomic.Pointer[Catalog]
	nudged  chan struct{} // somebody waits for the writer
	stopped <-chan struct{}

	mu        sync.Mutex
	listeners map[string]map[chan<- struct{}]struct{} // by view
}

// NewPublisher begins with an empty catalog. All waits fail once stopped is closed.
func NewPublisher(stopped <-chan struct{}) *Publisher {
	p := &Publisher{nudged: make(chan struct{}, 1), stopped: stopped, listeners: map[string]map[chan<- struct{}]struct{}{}}
	p.latest.Store(&Catalog{replaced: make(chan struct{})})
	return p
}

// Latest returns the newest catalog.
func (p *Publisher) Latest() *Catalog { return p.latest.Load() }

// Publish makes c the newest catalog. The caller must not change it afterwards.
func (p *Publisher) Publish(c *Catalog) {
	c.replaced = make(chan struct{})
	old := p.latest.Swap(c)
	close(old.replaced)
	redefined := c.Opened != old.Opened || c.DefinedAt != old.DefinedAt
	p.mu.Lock()
	defer p.mu.Unlock()
	for view, listeners := range p.listeners {
		if !redefined && old.Find(view) != nil && !c.ChangedSince(old, view) {
			continue
		}
		for changed := range listeners {
			select {
			case changed <- struct{}{}:
			default:
			}
		}
	}
}

// Notify signals a channel, without waiting, whenever a catalog has other definitions or may have other
// rows in one of the views. It does so until stop is called.
func (p *Publisher) Notify(changed chan<- struct{}, views []string) (stop func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, view := range views {
		if p.listeners[view] == nil {
			p.listeners[view] = map[chan<- struct{}]struct{}{}
		}
		p.listeners[view][changed] = struct{}{}
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		for _, view := range views {
			delete(p.listeners[view], changed)
			if len(p.listeners[view]) == 0 {
				delete(p.listeners, view)
			}
		}
	}
}

// Nudged returns the channel on which the writer receives a [Publisher.Nudge].
func (p *Publisher) Nudged() <-chan struct{} { return p.nudged }

// Nudge makes the writer begin a round at once.
func (p *Publisher) Nudge() {
	select {
	case p.nudged <- struct{}{}:
	default:
	}
}

// Await returns the first catalog that is good. With an error it returns the newest.
func (p *Publisher) Await(ctx context.Context, good func(*Catalog) bool) (*Catalog, error) {
	for nudged := false; ; nudged = true {
		c := p.Latest()
		if good(c) {
			return c, nil
		}
		if !nudged {
			p.Nudge()
		}
		select {
		case <-c.replaced:
		case <-p.stopped:
			return c, StoppedError()
		case <-ctx.Done():
			return c, ctx.Err()
		}
	}
}

// AwaitFor is like Await, but content with the newest catalog after some time.
func (p *Publisher) AwaitFor(ctx context.Context, d time.Duration, good func(*Catalog) bool) (*Catalog, error) {
	limited, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	c, err := p.Await(limited, good)
	if errors.Is(err, context.DeadlineExceeded) {
		return c, ctx.Err()
	}
	return c, err
}

// AwaitDefinitions returns a catalog that has the definitions as of a position, or newer ones.
func (p *Publisher) AwaitDefinitions(ctx context.Context, at firn.Position) (*Catalog, error) {
	c, err := p.Await(ctx, func(c *Catalog) bool { return c.Known && c.DefinedAt >= at })
	if errors.Is(err, context.DeadlineExceeded) {
		return c, ErrCatalogLags
	}
	return c, err
}

// ErrCatalogLags says that the writer has not read the definitions in time.
var ErrCatalogLags = fmt.Errorf("waiting for the definitions of views: %w", context.DeadlineExceeded)

// StoppedError returns the error for a call that the node's shutdown has ended.
func StoppedError() error {
	return firn.Errorf(firn.ErrUnavailable, "this node is stopping or installing a full copy of the store; try another node")
}
