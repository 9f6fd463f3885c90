package aged

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/client"
)

const (
	callTimeout  = time.Hour
	idlePoll     = 100 * time.Millisecond
	idleWaitMax  = 30 * time.Minute
	unindexedMax = 3 // the index of ids covers layers in runs of four or more
)

// node is a running store, with what it must answer.
type node struct {
	model
	dir   string
	db    *bench.Cluster
	other *client.Client // appends beside a workload

	// Each of these belongs to a few workloads.
	orders     []listedStream // sorted by name
	newStreams atomic.Int32
	appended   []atomic.Int32 // for each stream
	rows       viewRows
}

func startNode(ctx context.Context, r *bench.Runner, dir, token string, m model) (*node, error) {
	db, err := r.StartFirn(ctx, bench.ClusterOptions{
		Dir: dir, Token: token, Timeout: callTimeout,
		Flags: []string{"--scavenge", "off", "--scrub", "off", "--purge-within", stableFor.String()}, // which would undo the wear
	})
	return &node{model: m, dir: dir, db: db}, err
}

// waitUntilIdle keeps background work, such as indexing, out of the next measurement.
func waitUntilIdle(ctx context.Context, n *node) error {
	var before bench.Usage
	for began := time.Now(); time.Since(began) < idleWaitMax; time.Sleep(idlePoll) {
		now, err := n.db.Usage(ctx)
		if err != nil {
			return err
		}
		if now.UnindexedLayers <= unindexedMax && now.CPU-before.CPU < idlePoll/5 {
			return nil
		}
		before = now
	}
	return errors.New("the node is still busy after " + idleWaitMax.String() + " without requests")
}
