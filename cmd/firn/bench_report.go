package main

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/firndb/firn/bench"
	"github.com/firndb/firn/internal/shell"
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

// nodesUsage adds up what the nodes of a cluster have used.
func nodesUsage(ctx context.Context, db store) (bench.Usage, error) {
	status, err := db.Status(ctx, "")
	if err != nil {
		return bench.Usage{}, err
	}
	var addresses []string
	for _, n := range status.Nodes {
		addresses = append(addresses, n.Address)
	}
	return bench.NodesUsage(ctx, db, addresses)
}
