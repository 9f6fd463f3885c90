//go:build integration

package main

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyALaterInterruptEndsTheProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var released atomic.Bool
		ctx, interrupt := context.WithCancel(t.Context())
		releaseSignalsAfter(ctx, func() { released.Store(true) })
		time.Sleep(time.Hour)
		interrupt()
		time.Sleep(100 * time.Millisecond)
		if released.Load() {
			t.Error("a forwarded copy of the signal would end the process")
		}
		time.Sleep(time.Second)
		if !released.Load() {
			t.Error("a second Ctrl-C would be ignored")
		}
	})
}
