package aged

import (
	"cmp"
	"context"
	"errors"
	"os"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/local"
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
	dir     string
	db      *client.Client
	process *local.Processes

	// Each of these belongs to a few workloads.
	backlog    int            // events that wait for backlogGroup
	orders     []listedStream // sorted by name
	newStreams atomic.Int32
	appended   []atomic.Int32 // for each stream
	rows       viewRows
}

func (o *Options) startNode(ctx context.Context, dir, token string, m model) (*node, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	// A scavenge or a purge would undo the wear.
	process, err := local.StartProcesses(ctx, cmp.Or(o.Program, self), []string{dir}, client.Options{Name: "firn bench", Token: token, Timeout: callTimeout},
		"--scavenge", "off", "--scrub", "off", "--purge-within", stableFor.String())
	if err != nil {
		return nil, err
	}
	return &node{model: m, dir: dir, db: process.Client, process: process}, nil
}

// usage is what a node has used since its start.
type usage struct {
	cpu                   time.Duration
	written, memory, disk uint64
	eventBytes            uint64 // the mean size of a stored event
	unindexedLayers       uint64
}

func (n *node) usage(ctx context.Context) (usage, error) {
	stats, err := n.db.Stats(ctx, "")
	if err != nil {
		return usage{}, err
	}
	figures := map[string]uint64{}
	for _, f := range stats.Figures {
		figures[f.Name] = f.Value
	}
	cpu, ok := figures["process_cpu_us"]
	if !ok {
		return usage{}, firn.Errorf(firn.ErrUnsupported, "the node does not report its processor time; run this benchmark on Linux")
	}
	return usage{
		cpu: time.Duration(cpu) * time.Microsecond, written: figures["written_bytes"], memory: figures["process_memory_bytes"],
		disk: stats.DiskBytes, eventBytes: stats.Bytes / max(stats.Events, 1), unindexedLayers: figures["unindexed_layers"],
	}, nil
}

// waitUntilIdle keeps background work, such as indexing, out of the next measurement.
func (n *node) waitUntilIdle(ctx context.Context) error {
	var before usage
	for began := time.Now(); time.Since(began) < idleWaitMax; time.Sleep(idlePoll) {
		now, err := n.usage(ctx)
		if err != nil {
			return err
		}
		if now.unindexedLayers <= unindexedMax && now.cpu-before.cpu < idlePoll/5 {
			return nil
		}
		before = now
	}
	return errors.New("the node is still busy after " + idleWaitMax.String() + " without requests")
}
