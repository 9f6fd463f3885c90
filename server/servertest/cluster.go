package servertest

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/strictfs"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// startTimeout bounds how long a cluster may take to elect a leader, on a
// machine on which other tests run as well.
const startTimeout = 2 * time.Minute

// Cluster is a cluster in the test's process. One goroutine uses it.
type Cluster struct {
	Addresses string // of all nodes, for clients

	t      testing.TB
	places []server.Addresses
	listen map[int]server.Addresses // the places, as set has changed them
	first  int                      // how many nodes began the cluster
	dir    string
	in     server.Surroundings
	set    func(i int, c *server.Config)
	logger *slog.Logger
	nodes  []*server.Node // nil: stopped
}

// Every test that starts nodes is held to the rules of Windows on the real disk.
func init() { strictfs.Install() }

// Start starts a cluster of n nodes and returns once every node answers.
func Start(t testing.TB, n int) *Cluster {
	t.Helper()
	return StartWith(t, n, func(int, *server.Config) {})
}

// StartWith is Start with something set on each node's configuration, each time
// that it is started.
func StartWith(t testing.TB, n int, set func(i int, c *server.Config)) *Cluster {
	t.Helper()
	return start(t, n, server.Surroundings{}, set)
}

// StartInMemory is StartWith on a file system in memory, for tests that start many
// clusters and look only at their answers.
func StartInMemory(t testing.TB, n int, set func(i int, c *server.Config)) *Cluster {
	t.Helper()
	return start(t, n, server.Surroundings{FS: vfs.NewMem(), LogFile: 1 << 20}, func(i int, c *server.Config) {
		c.DiskFree = func() (uint64, error) { return 1 << 40, nil }
		set(i, c)
	})
}

// StartWithLayers is Start with layers of so many events.
func StartWithLayers(t testing.TB, n, events int) *Cluster {
	t.Helper()
	return start(t, n, server.Surroundings{Store: engine.Settings{LayerEvents: events}}, func(int, *server.Config) {})
}

// StartIn is StartWith in given surroundings, which all nodes share.
func StartIn(t testing.TB, n int, in server.Surroundings, set func(i int, c *server.Config)) *Cluster {
	t.Helper()
	return start(t, n, in, set)
}

func start(t testing.TB, n int, in server.Surroundings, set func(i int, c *server.Config)) *Cluster {
	t.Helper()
	if network, ok := virtualNetworkOf(t); ok {
		in.Peers, in.Clients, in.OwnCores = network, network, true
	}
	if in.FS != nil {
		in.FS = strictfs.Wrap(in.FS)
	}
	c := &Cluster{t: t, places: places(t, n), first: n, dir: t.TempDir(), in: in, set: set, nodes: make([]*server.Node, n)}
	c.listen, c.logger = map[int]server.Addresses{}, testenv.NodeLogger(t)
	c.Addresses = clientAddresses(c.places)
	t.Cleanup(func() {
		for i := range c.nodes {
			c.Stop(i)
		}
	})
	for i := range n {
		c.Run(i)
	}
	c.AwaitReady()
	return c
}

// Run starts node i, anew or again.
func (c *Cluster) Run(i int) {
	c.t.Helper()
	config := server.Config{
		ID: id(i), Dir: c.Dir(i), Listen: c.places[i], Bootstrap: members(c.places[:c.first]),
		CacheBytes: 64 << 20,
	}
	if i >= c.first {
		config.Bootstrap, config.Join = nil, c.Address(0)
	}
	c.set(i, &config)
	if config.Logger == nil {
		config.Logger = c.logger
	} else {
		config.Logger = slog.New(slog.NewMultiHandler(c.logger.Handler(), config.Logger.Handler()))
	}
	n, err := server.StartIn(config, c.in)
	if err != nil {
		c.t.Fatalf("node %s: %v", id(i), err)
	}
	c.nodes[i], c.listen[i] = n, config.Listen
}

// Join starts a further node, which joins through the first one, and returns its number.
func (c *Cluster) Join() int {
	c.t.Helper()
	c.places, c.nodes = append(c.places, places(c.t, 1)...), append(c.nodes, nil)
	c.Run(len(c.nodes) - 1)
	return len(c.nodes) - 1
}

// Node returns node i, nil where it is stopped.
func (c *Cluster) Node(i int) *server.Node { return c.nodes[i] }

// Dir returns the data directory of node i.
func (c *Cluster) Dir(i int) string { return filepath.Join(c.dir, id(i)) }

// Address returns the client address of node i.
func (c *Cluster) Address(i int) string { return c.places[i].Client }

// HTTP returns the HTTP address of node i.
func (c *Cluster) HTTP(i int) string { return c.places[i].HTTP }

// Peer returns the peer address of node i.
func (c *Cluster) Peer(i int) string { return c.places[i].Peer }

// Stop stops node i cleanly.
func (c *Cluster) Stop(i int) {
	if c.nodes[i] == nil {
		return
	}
	if err := c.nodes[i].Close(); err != nil {
		c.t.Errorf("stopping node %s: %v", id(i), err)
	}
	c.nodes[i] = nil
	at := c.listen[i]
	testenv.AwaitClosed(c.t, at.Client, at.Peer, at.HTTP, at.KurrentDB)
}

// AwaitReady returns once every running node answers linearizable calls.
func (c *Cluster) AwaitReady() {
	c.t.Helper()
	for i, n := range c.nodes {
		if n == nil {
			continue
		}
		testenv.AwaitSuccess(c.t, "node "+id(i)+" is ready", func() error {
			ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
			defer cancel()
			if err := n.Ready(ctx); err != nil {
				return errors.Join(err, n.Err())
			}
			return nil
		})
	}
}

// Leader returns which node leads by what the running nodes say, -1 where none
// of them knows.
func (c *Cluster) Leader() int {
	c.t.Helper()
	db, leader, term := c.Dial(), -1, uint64(0)
	defer db.Close()
	for i, n := range c.nodes {
		if n == nil {
			continue
		}
		status, err := db.Status(c.t.Context(), c.Address(i))
		if err != nil {
			c.t.Fatal(err)
		}
		if at := c.index(status.Leader); at >= 0 && status.Term > term {
			leader, term = at, status.Term
		}
	}
	return leader
}

// AwaitLeader waits until a node leads, and returns which: on a busy machine there
// may be none just now.
func (c *Cluster) AwaitLeader() int {
	c.t.Helper()
	leader := -1
	testenv.Await(c.t, "a node leads", func() bool {
		leader = c.Leader()
		return leader >= 0
	})
	return leader
}

func (c *Cluster) index(name string) int {
	for i := range c.nodes {
		if id(i) == name {
			return i
		}
	}
	return -1
}

// Dial returns a client of the whole cluster, closed when the test ends.
func (c *Cluster) Dial() *client.Client {
	c.t.Helper()
	return Dial(c.t, c.Addresses, client.Options{})
}

// Dial returns a client, once a node at one of the addresses answers. It is
// closed when the test ends. Unless the options say otherwise it is patient: a
// machine that builds something beside the test may keep a cluster from having a
// leader for longer than a user would wait.
func Dial(t testing.TB, addresses string, o client.Options) *client.Client {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	if o.Timeout == 0 {
		o.Timeout = time.Minute
	}
	return dial(ctx, t, addresses, o)
}

func dial(ctx context.Context, t testing.TB, addresses string, o client.Options) *client.Client {
	t.Helper()
	if network, ok := virtualNetworkOf(t); ok && o.Dial == nil {
		o.Dial = network.Dial
	}
	for {
		db, err := client.Dial(ctx, addresses, o)
		if err == nil {
			t.Cleanup(func() { db.Close() })
			return db
		}
		if ctx.Err() != nil {
			t.Fatalf("nobody answers at %s: %v", addresses, err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
