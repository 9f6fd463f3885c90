package testenv

import (
	"errors"
	"testing"
	"time"
)

// awaitTimeout is only for hangs, and leaves room for a busy machine.
const awaitTimeout = 3 * time.Minute

var errStillFalse = errors.New("the condition is still false")

// Await polls until a condition holds, and fails the test if it never does. It calls the
// condition on the caller's goroutine. Inside testing/synctest it waits in virtual time.
func Await(t testing.TB, what string, holds func() bool) {
	t.Helper()
	AwaitSuccess(t, what, func() error {
		if !holds() {
			return errStillFalse
		}
		return nil
	})
}

// AwaitSuccess is [Await] for a condition that says why it does not hold.
func AwaitSuccess(t testing.TB, what string, try func() error) {
	t.Helper()
	start := time.Now()
	for err := try(); err != nil; err = try() {
		waited := time.Since(start)
		if waited >= awaitTimeout {
			t.Fatalf("%s: not within %v: %v", what, awaitTimeout, err)
		}
		// A short wait ends promptly, and a long one leaves the cores to other tests.
		time.Sleep(min(time.Millisecond+waited/10, 20*time.Millisecond))
	}
}
