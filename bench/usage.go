package bench

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

// Usage is what all nodes have used since they were started.
type Usage struct {
	CPU     time.Duration
	Memory  uint64 // bytes, right now
	Written uint64 // bytes that went to disks, the Raft log's and all others, in whole pages
	Stored  uint64 // bytes of the records in the store, on each node
	Events  uint64 // likewise
	Disk    uint64 // bytes of the nodes' files

	UnindexedLayers uint64

	// Of a client that has a process of its own.
	ClientCPU    time.Duration
	ClientMemory uint64
}

// Meter says what a system has used so far.
type Meter func(context.Context) (Usage, error)

// Measure adds the usage before and after a run to its result.
func (read Meter) Measure(ctx context.Context, run func() (Measured, error)) (Measured, error) {
	before, err := read(ctx)
	if err != nil {
		return Measured{}, err
	}
	m, err := run()
	if err != nil {
		return m, err
	}
	m.Before = before
	m.After, err = read(ctx)
	return m, err
}

// Time is [Time] with the usage.
func (read Meter) Time(ctx context.Context, do func() (units int, err error)) (Measured, error) {
	return read.Measure(ctx, func() (Measured, error) { return Time(do) })
}

// PeakMemory samples the memory while do runs. The kernel's own peak would include the set-up.
func (read Meter) PeakMemory(ctx context.Context, every time.Duration, do func() error) (peak uint64, _ error) {
	err := Beside(ctx, func(running context.Context) error {
		for {
			u, err := read(ctx)
			peak = max(peak, u.Memory)
			if err != nil || sleep.For(running, every) != nil {
				return err
			}
		}
	}, do)
	return peak, err
}

// NodeStats says what the node at an address has used.
type NodeStats interface {
	Stats(ctx context.Context, address string) (wire.Stats, error)
}

// NodesUsage adds up what nodes have used, each process once: it may hold several of them.
func NodesUsage(ctx context.Context, db NodeStats, addresses []string) (sum Usage, _ error) {
	seen := map[uint64]bool{}
	for _, address := range addresses {
		stats, err := db.Stats(ctx, address)
		if err != nil {
			return Usage{}, err
		}
		figures := map[string]uint64{}
		for _, f := range stats.Figures {
			figures[f.Name] = f.Value
		}
		cpu, ok := figures["process_cpu_us"]
		if !ok {
			return Usage{}, firn.Errorf(firn.ErrUnsupported, "the node does not report its resource usage, as it does on Linux")
		}
		sum.Stored += stats.Bytes
		sum.Events += stats.Events
		sum.Disk += stats.DiskBytes
		sum.Written += figures["written_bytes"]
		sum.UnindexedLayers += figures["unindexed_layers"]
		if process := figures["process"]; !seen[process] {
			seen[process] = true
			sum.CPU += time.Duration(cpu) * time.Microsecond
			sum.Memory += figures["process_memory_bytes"]
		}
	}
	return sum, nil
}
