package pebbledb

import (
	"fmt"
	"runtime"
	"time"
)

// releaseWaitMax limits how long closing waits for a store that has failed or could
// not be opened.
const releaseWaitMax = 2 * time.Second

// Guard runs a step that changes the store's files in its own goroutine, which
// may end or hang without harm. It returns the result of the step, or, if the
// step does not return, the reason why the store has failed. It also recovers
// from a panic: Pebble panics where it cannot return an error.
func (f *Failure) Guard(step func() error) error {
	done := make(chan error, 1)
	go func() {
		err, returned := error(nil), false
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("engine: pebble: %v", p)
			} else if !returned { // halt has ended the goroutine
				err = f.err
			}
			done <- err
		}()
		err = step()
		returned = true
	}()
	select {
	case err := <-done:
		return err
	case <-f.done:
	}
	// The caller may open the directory again at once, so give the step time to
	// release it.
	late := time.NewTimer(releaseWaitMax)
	defer late.Stop()
	select {
	case err := <-done:
		return err
	case <-late.C:
		return f.err
	}
}

// halt never returns. While the store is being opened, it ends the goroutine,
// which releases the directory. Later it blocks forever, because ending the
// goroutine would run deferred calls of Pebble that let other work continue.
func (f *Failure) halt() {
	if !f.opened.Load() {
		runtime.Goexit()
	}
	select {}
}

// onDiskError gets errors of the disk that would make Pebble panic.
func (f *Failure) onDiskError(err error) {
	f.Set(fmt.Errorf("engine: %w", err))
	f.halt()
}
