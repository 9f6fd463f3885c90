package testenv

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestAwaitReturnsOnceTheConditionHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		due := time.Now().Add(time.Minute)
		Await(t, "a minute passes", func() bool { return time.Now().After(due) })
		if late := time.Since(due); late < 0 || late > 20*time.Millisecond {
			t.Errorf("it returned %v after the condition held", late)
		}
	})
}

type fatalRecorder struct {
	testing.TB
	message string
}

func (r *fatalRecorder) Fatalf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func TestAwaitReportsTheLastError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		recorder := &fatalRecorder{TB: t}
		var waiter sync.WaitGroup
		waiter.Go(func() { AwaitSuccess(recorder, "a leader", func() error { return errors.New("no quorum") }) })
		waiter.Wait()
		if want := "a leader: not within 3m0s: no quorum"; recorder.message != want {
			t.Errorf("got %q, want %q", recorder.message, want)
		}
	})
}
