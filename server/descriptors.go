package server

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/internal/openfiles"
)

const (
	maxConnectionsDefault = 20_000

	// A node warns if its descriptors allow fewer connections than this, or than it was told to.
	connectionsFew = 10_000
)

func (c *Config) openFiles() int { return cmp.Or(c.OpenFiles, openfiles.Limit()) }

// limitConnections keeps callers from using up the descriptors that the log and the store need.
func (n *Node) limitConnections() error {
	c := &n.config
	var logged atomic.Int64
	n.connections.Limit(n.config.ID, n.files.Clients, n.files.Excess, func() {
		if minute := time.Now().Unix() / 60; logged.Swap(minute) != minute {
			n.log.Warn(n.connectionsWarning())
		}
	})
	wanted := c.MaxConnections
	if wanted == maxConnectionsDefault {
		wanted = connectionsFew
	}
	if n.files.Clients < wanted && c.Listen.Client != "" {
		n.log.Warn("the limit of open files is low, so this node accepts fewer connections; raise it with ulimit -n, or LimitNOFILE of systemd",
			"open_files", c.openFiles(), "connections", n.files.Clients)
	}
	return nil
}

func (n *Node) connectionsWarning() string {
	return fmt.Sprintf("node %s refuses new connections: it has %d, which is all that its limit of %d open files allows; raise that limit (ulimit -n, LimitNOFILE)",
		n.config.ID, n.files.Clients, n.config.openFiles())
}

func (n *Node) connectionsWarnings() []string {
	if _, full := n.connections.Admitted(); full {
		return []string{n.connectionsWarning()}
	}
	return nil
}
