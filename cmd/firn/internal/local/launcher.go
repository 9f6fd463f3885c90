package local

import (
	"context"

	"github.com/firndb/firn/internal/testclock"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// Launcher runs nodes in this process. Tests put one in its place that opens
// no port.
type Launcher interface {
	// Start returns once the ports are open and the data is loaded.
	Start(server.Config) (Node, error)

	// VerifyDir checks the data directory of a node that does not run.
	VerifyDir(ctx context.Context, dir string, progress func(done, total uint64)) (wire.Report, error)

	// NoteDamage has the next start of the node in a data directory repair its store.
	NoteDamage(dir, what string) error
}

// InProcess is the launcher of real nodes.
type InProcess struct {
	TestClock *testclock.Clock // of all its nodes; nil: the machine's clock
}

func (p InProcess) Start(c server.Config) (Node, error) {
	n, err := server.StartIn(c, server.Surroundings{TrustsClock: true, TestClock: p.TestClock})
	if err != nil {
		return nil, err // not n: a nil *server.Node is no nil node
	}
	return n, nil
}

func (InProcess) VerifyDir(ctx context.Context, dir string, progress func(done, total uint64)) (wire.Report, error) {
	return server.VerifyDir(ctx, dir, progress)
}

func (InProcess) NoteDamage(dir, what string) error { return server.NoteDamage(dir, what) }
