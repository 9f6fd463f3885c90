package pebbledb

import (
	"log/slog"
	"sync"
	"sync/atomic"
)

// Failure records why a store had to stop.
type Failure struct {
	log      *slog.Logger
	onFatal  func(error)
	onDamage func(error)     // called for damage
	closing  <-chan struct{} // closed when the store is about to be closed
	opened   atomic.Bool     // Open has succeeded: later failures are reported to onFatal
	damaged  atomic.Bool     // Pebble has read a damaged block
	once     sync.Once
	err      error         // set before done is closed
	done     chan struct{} // closed when the store has failed
}

// Set records why the store had to stop. Only the first call counts. It logs
// the error and calls onFatal, unless the store is still being opened: then
// Open returns the error. onFatal runs in a goroutine of its own, so that it
// may close the store, because the caller of Set may hold Pebble's locks.
func (f *Failure) Set(err error) {
	f.once.Do(func() {
		f.err = err
		close(f.done)
		if f.opened.Load() {
			f.log.Error("the store cannot continue", "error", err)
			go f.onFatal(err)
		}
	})
}

// Err returns why the store had to stop, or nil while it works.
func (f *Failure) Err() error {
	select {
	case <-f.done:
		return f.err
	default:
		return nil
	}
}

// Done is closed when the store has failed.
func (f *Failure) Done() <-chan struct{} { return f.done }

// MarkOpened says that opening has succeeded: later failures are reported to onFatal.
func (f *Failure) MarkOpened() { f.opened.Store(true) }

// silentFailure returns a failure for a store whose readers get every error
// themselves.
func silentFailure() *Failure {
	nobody, closing := func(error) {}, make(chan struct{})
	close(closing) // the store is open only for a moment
	return NewFailure(slog.New(slog.DiscardHandler), nobody, nobody, closing)
}

// NewFailure returns the Failure of a store that is about to be opened. The caller closes
// closing before it closes the store.
func NewFailure(log *slog.Logger, onFatal, onDamage func(error), closing <-chan struct{}) *Failure {
	return &Failure{log: log, onFatal: onFatal, onDamage: onDamage, closing: closing, done: make(chan struct{})}
}
