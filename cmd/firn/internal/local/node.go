package local

import (
	"context"
	"time"
)

// Node is a running *server.Node.
type Node interface {
	Ready(context.Context) error // returns once the node answers, or says why not
	Open() bool                  // there are no users, and everybody may do everything
	Failed() <-chan struct{}     // closed when the node cannot continue
	Err() error                  // then: why
	ReloadCertificates() error   // for new connections; those that were read before stay where the new ones are no good
	ReloadIssuers() error        // likewise, and for running calls too
	Close() error
}

// WaitReady returns once the node answers. A cluster elects within a second or
// two, so asking every 50 ms is soon enough and costs nothing.
func WaitReady(ctx context.Context, n Node) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, time.Second)
		err := n.Ready(attempt)
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-n.Failed():
			return n.Err()
		case <-time.After(50 * time.Millisecond):
		}
	}
}
