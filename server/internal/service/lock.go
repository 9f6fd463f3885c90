package service

import "context"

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
