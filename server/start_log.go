package server

import (
	"context"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

const startLogEvery = 10 * time.Second

// announce logs a step of opening a replica, and reminds of it until done is called.
func (n *Node) announce(step string) (done func()) {
	n.log.Info(step)
	return remindEvery(startLogEvery, func(since time.Duration) { n.log.Info("still "+step, "since", since) })
}

// remindEvery calls remind regularly, until done is called.
func remindEvery(pause time.Duration, remind func(since time.Duration)) (done func()) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		for began := time.Now(); sleep.For(ctx, pause) == nil; {
			remind(time.Since(began).Round(time.Second))
		}
	}()
	return cancel
}
