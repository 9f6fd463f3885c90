package main

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server/wire"
)

// benchReport is the page of a run, which is written at its end, with what there
// is where the run is cut off.
type benchReport struct {
	file *os.File // nil: none is wanted
	bench.Report
}

// newBenchReport makes the file, so that one which cannot be written is told
// before anything is measured.
func newBenchReport(path string) (*benchReport, error) {
	r := &benchReport{Report: bench.Report{Command: shell.Command(os.Args[1:]), Began: time.Now(), Machine: bench.ThisMachine()}}
	if path == "" {
		return r, nil
	}
	var err error
	r.file, err = os.Create(path)
	return r, err
}

func (r *benchReport) Add(one bench.Result) { r.Results = append(r.Results, one) }

func (r *benchReport) Close() error {
	if r.file == nil {
		return nil
	}
	return errors.Join(r.WriteHTML(r.file), r.file.Close())
}

// measuredCluster says which nodes it has, and what each has used.
type measuredCluster interface {
	Status(ctx context.Context, address string) (wire.ClusterStatus, error)
	Stats(ctx context.Context, address string) (wire.Stats, error)
}

// nodesUsage adds up what the nodes of a cluster have used, each process once: it
// may hold several of them.
func nodesUsage(ctx context.Context, db measuredCluster) (sum bench.Usage, err error) {
	status, err := db.Status(ctx, "")
	if err != nil {
		return sum, err
	}
	seen := map[uint64]bool{}
	for _, n := range status.Nodes {
		stats, err := db.Stats(ctx, n.Address)
		if err != nil {
			return bench.Usage{}, err
		}
		figures := map[string]uint64{}
		for _, f := range stats.Figures {
			figures[f.Name] = f.Value
		}
		sum.Stored += stats.Bytes
		sum.Written += figures["written_bytes"]
		if process := figures["process"]; !seen[process] {
			seen[process] = true
			u, err := processUsage(figures)
			if err != nil {
				return bench.Usage{}, err
			}
			sum.CPU += u.CPU
			sum.Memory += u.Memory
		}
	}
	return sum, nil
}

func processUsage(figures map[string]uint64) (u bench.Usage, err error) {
	cpu, ok := figures["process_cpu_us"]
	if !ok {
		return u, firn.Errorf(firn.ErrUnsupported, "the node does not report its resource usage")
	}
	u.CPU = time.Duration(cpu) * time.Microsecond
	u.Memory = figures["process_memory_bytes"]
	return u, nil
}
