package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
)

// EmbedOptions configure [Embed]. Zero means the default.
type EmbedOptions struct {
	CacheBytes int64        // default 256 MiB
	Logger     *slog.Logger // default: no logging
	OnFatal    func(error)  // called when the store cannot continue, for example after a disk error; see also [Embedded.Failed]

	HoldVersion uint64 // see [Config.HoldVersion]

	fs vfs.FS // where the files are; set by tests
}

// Embedded is a node in the caller's process, without ports.
type Embedded struct {
	Store
	embeddedViews
	node *Node
}

// embeddedViews gives an Embedded the methods of [firn.Views], one of which has that name.
type embeddedViews = firn.Views

var _ firn.Views = (*Embedded)(nil)

// embeddedID is the id of the only member of an embedded node's cluster.
const embeddedID = "embedded"

// electionTimeout limits how long an embedded node may take to elect itself. Applying the
// entries of its log again, after a crash, may take any time.
const electionTimeout = 10 * time.Second

// Embed opens the store in a directory, which is created if it does not exist.
// It returns once the store can be used. As with any other node, an event is
// synced to disk when its append returns.
//
// Errors are those of [Start].
func Embed(dir string, o EmbedOptions) (*Embedded, error) {
	if err := checkHoldVersion(o.HoldVersion); err != nil {
		return nil, err
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	c := Config{
		ID: embeddedID, Dir: dir, Bootstrap: []Member{{embeddedID, embeddedID}},
		Listen: Addresses{Peer: embeddedID}, Advertise: Addresses{Peer: embeddedID},
		CacheBytes: o.CacheBytes, Logger: o.Logger, OnFatal: o.OnFatal, HoldVersion: o.HoldVersion,
	}
	if c.CacheBytes == 0 {
		c.CacheBytes = cacheBytesDefault
	}
	n, err := start(c, Surroundings{FS: o.fs, Peers: noNetwork{}})
	if err != nil {
		return nil, err
	}
	if err := n.awaitReplayed(electionTimeout); err != nil {
		return nil, errors.Join(err, n.Close())
	}
	// The first append may use a feature of this release. If the disk is full, the
	// store keeps its old version.
	for begun := time.Now(); !n.isNewest() && time.Since(begun) < time.Second; {
		time.Sleep(time.Millisecond)
	}
	return &Embedded{n.Store(), n.Views(), n}, nil
}

// awaitReplayed returns once the node is ready. It gives up if the node has not worked on its log
// for a whole timeout. An apply that hangs ends the node, and with that the wait.
func (n *Node) awaitReplayed(timeout time.Duration) error {
	for {
		before := n.applyProgress()
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		err := n.awaitReady(ctx)
		cancel()
		if err == nil || n.Err() != nil || n.applyProgress() == before {
			return err
		}
	}
}

// applyProgress returns a number that changes while the node applies entries.
func (n *Node) applyProgress() uint64 {
	r, err := n.current()
	if err != nil {
		return 0
	}
	return r.engine.Progress() + r.engine.DiskProgress()
}

// isNewest reports whether the cluster has the newest version to which this node agrees.
func (n *Node) isNewest() bool {
	r, err := n.current()
	return err == nil && r.engine.ClusterVersion() >= cmp.Or(n.config.HoldVersion, r.engine.Knows())
}

// Scheduler returns the schedules of the store.
func (e *Embedded) Scheduler() firn.Scheduler { return e.node.Scheduler() }

// Eraser returns the erasures of the store.
func (e *Embedded) Eraser() firn.Eraser { return e.node.Eraser() }

// Deploy makes all changes of a deployment or none, and returns the position from which they are in force.
func (e *Embedded) Deploy(ctx context.Context, d firn.Deployment) (firn.Position, error) {
	return e.node.service.Store("").Deploy(ctx, d)
}

// Close flushes and closes the store.
func (e *Embedded) Close() error { return e.node.Close() }

// Failed returns a channel that is closed when the store cannot continue; Err
// then says why.
func (e *Embedded) Failed() <-chan struct{} { return e.node.Failed() }

// Err says why the store cannot continue, or returns nil.
func (e *Embedded) Err() error { return e.node.Err() }

// noNetwork is the network of an embedded node: it reaches nobody.
type noNetwork struct{}

func (noNetwork) Listen(address string) (net.Listener, error) {
	return &silentListener{closed: make(chan struct{}), address: address}, nil
}

func (noNetwork) Dial(context.Context, string) (net.Conn, error) {
	return nil, firn.Errorf(firn.ErrUnavailable, "an embedded node has no network")
}

// silentListener is a listener that never accepts a connection.
type silentListener struct {
	closed  chan struct{}
	address string
}

func (s *silentListener) Accept() (net.Conn, error) {
	<-s.closed
	return nil, net.ErrClosed
}

func (s *silentListener) Close() error {
	select {
	case <-s.closed:
	default:
		close(s.closed)
	}
	return nil
}

func (s *silentListener) Addr() net.Addr  { return s }
func (s *silentListener) Network() string { return "none" }
func (s *silentListener) String() string  { return s.address }
