package main

import (
	"context"
	"time"
)

// signalRepeatWindow is how long further signals count as copies of the first. A launcher such as npm
// forwards a signal that its whole process group has already received.
const signalRepeatWindow = 500 * time.Millisecond

// releaseSignalsAfter calls release shortly after ctx ends, so that a second Ctrl-C ends the process at once.
func releaseSignalsAfter(ctx context.Context, release func()) {
	context.AfterFunc(ctx, func() { time.AfterFunc(signalRepeatWindow, release) })
}
