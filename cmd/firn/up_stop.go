package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"syscall"
)

// stopOnEOFVariable is what the clients' fixtures set.
const stopOnEOFVariable = "FIRN_UP_STOP_ON_EOF"

var errStdinClosed = errors.New("standard input is closed")

// untilEOF returns a context that also ends when the input does.
func untilEOF(ctx context.Context, in io.Reader) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		defer cancel(errStdinClosed)
		_, _ = io.Copy(io.Discard, in) // an input that fails has ended too
	}()
	return ctx
}

func explainEOF(ctx context.Context, w io.Writer) {
	if errors.Is(context.Cause(ctx), errStdinClosed) {
		fmt.Fprintf(w, "stopped because %v; to keep running, hold it open, or omit --stop-on-stdin-close and %s\n", errStdinClosed, stopOnEOFVariable)
	}
}

// untilHangup returns a context that also ends on SIGHUP, except under nohup.
func untilHangup(ctx context.Context) (_ context.Context, release func()) {
	if signal.Ignored(syscall.SIGHUP) {
		return ctx, func() {}
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}
