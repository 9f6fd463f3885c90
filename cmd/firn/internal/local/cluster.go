// Package local runs nodes on this machine, in this process: one for firn serve, and
// clusters on loopback for firn up and firn bench.
package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/openfiles"
	"github.com/firndb/firn/server"
)

// Cluster is a cluster on loopback, all of it in this process.
type Cluster struct {
	Configs []server.Config
	Nodes   []Node
}

// Start starts nodes n1, n2 … with their data in dir/n1, dir/n2 …
func Start(launch Launcher, dir string, places []server.Addresses, log *slog.Logger) (*Cluster, error) {
	l := &Cluster{}
	var members []server.Member
	for i, at := range places {
		members = append(members, server.Member{ID: NodeID(i), Peer: at.Peer})
	}
	for i, at := range places {
		config := server.Config{ID: NodeID(i), Dir: filepath.Join(dir, NodeID(i)), Listen: at, Bootstrap: members, Logger: log, OpenFiles: openfiles.Limit() / len(places)}
		n, err := launch.Start(config)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("node %s: %w", config.ID, err), l.Close())
		}
		l.Configs = append(l.Configs, config)
		l.Nodes = append(l.Nodes, n)
	}
	return l, nil
}

// NodeID is the id of node i, which counts from 0.
func NodeID(i int) string { return "n" + strconv.Itoa(i+1) }

// Ready returns once every node answers.
func (l *Cluster) Ready(ctx context.Context) error {
	for i, n := range l.Nodes {
		if err := WaitReady(ctx, n); err != nil {
			return fmt.Errorf("node %s: %w", NodeID(i), err)
		}
		waitForClusterID(ctx, n)
	}
	return nil
}

// Failed yields the number of each node that cannot continue.
func (l *Cluster) Failed(ctx context.Context) <-chan int {
	c := make(chan int, len(l.Nodes))
	for i, n := range l.Nodes {
		go func() {
			select {
			case <-n.Failed():
				c <- i
			case <-ctx.Done():
			}
		}()
	}
	return c
}

// Addrs are the addresses for clients, as --addr takes them.
func (l *Cluster) Addrs() string {
	var all []string
	for _, c := range l.Configs {
		all = append(all, c.Listen.Client)
	}
	return strings.Join(all, ",")
}

// Close stops all nodes.
func (l *Cluster) Close() error {
	var errs []error
	for _, n := range l.Nodes {
		errs = append(errs, n.Close())
	}
	return errors.Join(errs...)
}
