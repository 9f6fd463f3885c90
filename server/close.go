package server

import (
	"context"
	"errors"
	"sync"
	"time"
)

// closeTimeout limits how long a stopping node tries to hand on leadership, and
// then how long it waits for calls in flight. HTTP gets less time: what takes
// longer there is a large read or an idle connection.
const (
	closeTimeout     = 5 * time.Second
	httpCloseTimeout = time.Second
)

// handOnTries is how often the node offers its leadership. On a busy machine,
// an attempt may end before the next leader is elected.
const handOnTries = 3

// Close stops the node. A leader hands on its leadership, calls in flight are
// answered, and everything is flushed. Close may also be called after the node
// has failed.
func (n *Node) Close() error {
	n.mu.Lock()
	again := n.closing
	n.closing = true
	n.mu.Unlock()
	if again {
		return nil
	}
	defer n.logQueue.Flush()
	defer n.logRepeats.Close()
	n.cancel()
	n.stopStep("another node to lead", n.handOn)
	n.stopStep("calls in flight", n.closeDoors)
	n.stopStep("work in the background", n.running.Wait)
	if n.dir != nil {
		_ = n.dir.check() // see ownFS; closing the store then returns the error
	}
	var errs []error
	n.stopStep("the store to flush and to finish its compactions", func() {
		if r := n.use(nil); r != nil {
			_ = n.followBucketSettings(r) // its task may not have had its turn
			errs = append(errs, r.close())
		}
	})
	if n.peer != nil {
		errs = append(errs, n.peer.Close())
	}
	if n.dir != nil {
		errs = append(errs, n.dir.close())
	}
	return errors.Join(errs...)
}

// stopLogEvery is short, because Docker kills a node that has not stopped after 10 s.
const stopLogEvery = 3 * time.Second

// stopStep runs a step of Close, and logs what it waits for while it takes long.
func (n *Node) stopStep(waitsFor string, step func()) {
	done := remindEvery(stopLogEvery, func(since time.Duration) {
		n.log.Info("still stopping; killing the node loses nothing that was acknowledged", "waits_for", waitsFor, "since", since)
	})
	defer done()
	step()
}

// handOn transfers leadership while the ports are still open, so that clients
// are redirected instead of being cut off.
func (n *Node) handOn() {
	r, err := n.current()
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	for range handOnTries {
		if s := r.raft.Status(); s.Leader != n.config.ID || len(s.Nodes) == 1 {
			return
		}
		if err = r.raft.Transfer(ctx, ""); err == nil {
			return
		}
	}
	n.log.Warn("leadership was not transferred before stopping", "error", err)
}

// closeDoors closes the ports for callers. It cuts off those that do not take
// their answer in time.
func (n *Node) closeDoors() {
	var closing sync.WaitGroup
	for _, d := range n.doors {
		closing.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), d.closeMax)
			defer cancel()
			if err := d.server.Close(ctx); err != nil {
				n.log.Info("requests in flight were aborted", "port", d.name, "error", err)
			}
		})
	}
	closing.Wait()
}
