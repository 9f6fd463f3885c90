package local

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/socket"
	"github.com/firndb/firn/server"
)

// StartWithKurrentDB is like Start, with doors for KurrentDB's clients on a port and
// those after it; 0: none. If one is taken, it says so and starts without them.
func StartWithKurrentDB(launch Launcher, dir string, places []server.Addresses, log *slog.Logger, port int, notes io.Writer) (*Cluster, error) {
	if port == 0 {
		return Start(launch, dir, places, log)
	}
	with := slices.Clone(places)
	for i := range with {
		with[i].KurrentDB = fmt.Sprintf("127.0.0.1:%d", port+i)
	}
	l, err := Start(launch, dir, with, log)
	taken, ok := errors.AsType[*socket.ListenError](err)
	if !ok {
		return l, err
	}
	for _, place := range with {
		if place.KurrentDB == taken.Address {
			fmt.Fprintf(notes, "%s is taken, so this cluster starts without ports for KurrentDB clients; choose other ports with --kurrentdb-port\n", taken.Address)
			return Start(launch, dir, places, log)
		}
	}
	return l, err
}

// ShowingDeleted is a launcher that sets [server.Config].KurrentDBShowDeleted on each node
// with a port for KurrentDB's clients.
type ShowingDeleted struct{ Launcher }

func (s ShowingDeleted) Start(c server.Config) (Node, error) {
	c.KurrentDBShowDeleted = c.Listen.KurrentDB != ""
	return s.Launcher.Start(c)
}

// OfferKurrentDB prints the connection string for KurrentDB's clients, if the cluster
// has ports for them. It tries to make the first node the leader, because their examples
// name only that node's port, and some of them do not follow a redirect by themselves.
func (l *Cluster) OfferKurrentDB(ctx context.Context, notes io.Writer) {
	address := l.Configs[0].Listen.KurrentDB
	if address == "" {
		return
	}
	if _, listens := l.Nodes[0].(*server.Node); listens && len(l.Nodes) > 1 && l.Nodes[0].Open() {
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		// If this fails, the string below works all the same.
		if c, err := client.Dial(ctx, l.Addrs(), client.Options{}); err == nil {
			c.Transfer(ctx, NodeID(0))
			c.Close()
			l.Ready(ctx)
		}
	}
	fmt.Fprintf(notes, "KurrentDB's clients connect to kurrentdb+discover://%s?tls=false\n", address)
}
