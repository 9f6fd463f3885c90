package server

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// Scrub says how a node checks its data for damage in the background. The zero
// value means that it does not.
type Scrub struct {
	Rate  uint64        // most bytes to read per second; 0: do not scrub
	First time.Duration // time between the start of the node and the first scrub; default 10 minutes
	Every time.Duration // time between the starts of two scrubs; default a week
}

const (
	scrubFirst = 10 * time.Minute
	scrubEvery = 7 * 24 * time.Hour
	scrubDir   = "scrub" // in outbox/, which is emptied at each start
)

// scrubTask checks the node's data for damage again and again.
func (n *Node) scrubTask() task.Task {
	first, every := cmp.Or(n.config.Scrub.First, scrubFirst), cmp.Or(n.config.Scrub.Every, scrubEvery)
	// Node task: Checks the data for [corruption](../guides/troubleshooting.md#data-corruption).
	// If it fails: Corruption is found only when the data is read.
	return task.Task{
		Name: "scrub", Delay: first, Retry: sleep.Constant(first), Warning: "the scrub did not finish checking the data for corruption",
		Step: func(ctx context.Context) (task.Next, error) {
			begun := time.Now()
			err := n.scrubOnce(ctx)
			if errors.Is(err, context.Canceled) { // by a purge
				return task.Skip(first), nil
			}
			return task.After(every - time.Since(begun)), err
		},
	}
}

// scrubOnce checks the Raft log and the store once. A damaged log is an error, so that
// the next check comes soon.
func (n *Node) scrubOnce(ctx context.Context) error {
	r, err := n.current()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	n.stopScrub.Store(&cancel)
	begun, total := time.Now(), 0
	p := sleep.Pace{Context: ctx, Rate: n.config.Scrub.Rate}
	read := func(bytes int) error {
		total += bytes
		n.metrics.Scrubbed(bytes)
		return p.Read(bytes)
	}
	if err := n.checkLog(r, read); err != nil {
		return err
	}
	if err := n.dir.fs.MkdirAll(n.dir.sub(outboxDir), 0o755); err != nil {
		return err
	}
	report, err := r.engine.Scrub(ctx, n.dir.fs.PathJoin(n.dir.sub(outboxDir), scrubDir), read)
	if err != nil {
		return err
	}
	n.log.Info("the scrub finished", "events", report.Events, "layers", report.Layers, "bytes", total, "faults", len(report.Faults), "took", time.Since(begun).Round(time.Millisecond))
	n.judge(r, report)
	if len(report.Faults) == 0 {
		return n.whole(r)
	}
	return nil
}
