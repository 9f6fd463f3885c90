package service

import (
	"context"
	"sync"
)

// callLock is a mutex that is held while a call waits for the cluster. That may take long,
// so other callers can give up waiting for it.
type callLock chan struct{}

func newCallLock() callLock { return make(callLock, 1) }

func (l callLock) lock(ctx context.Context) error {
	select {
	case l <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (l callLock) unlock() { <-l }

// namedLocks is a callLock for each name. The zero value is ready for use.
type namedLocks struct {
	mu   sync.Mutex
	held map[string]*namedLock
}

type namedLock struct {
	callLock
	users int // who hold it or wait for it; guarded by namedLocks.mu
}

// lock takes the locks in the order given, and returns what releases them.
func (n *namedLocks) lock(ctx context.Context, names ...string) (unlock func(), err error) {
	if len(names) == 0 {
		return func() {}, nil
	}
	l := n.use(names[0], +1)
	if err := l.lock(ctx); err != nil {
		n.use(names[0], -1)
		return nil, err
	}
	unlockFirst := func() {
		l.unlock()
		n.use(names[0], -1)
	}
	unlockRest, err := n.lock(ctx, names[1:]...)
	if err != nil {
		unlockFirst()
		return nil, err
	}
	return func() {
		unlockRest()
		unlockFirst()
	}, nil
}

// use changes the number of a lock's users. A lock without any is forgotten.
func (n *namedLocks) use(name string, change int) *namedLock {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.held == nil {
		n.held = map[string]*namedLock{}
	}
	l := n.held[name]
	if l == nil {
		l = &namedLock{callLock: newCallLock()}
		n.held[name] = l
	}
	if l.users += change; l.users == 0 {
		delete(n.held, name)
	}
	return l
}
