package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/nodeenv"
)

// ClusterOptions say how [Runner.StartFirn] starts a cluster.
type ClusterOptions struct {
	Nodes     int           // 0: one
	Dir       string        // "": a new one. A single node can start again on it after [Cluster.Stop].
	Token     string        // of an administrator, if the store has users
	Timeout   time.Duration // of a call; 0: the client's default
	KurrentDB bool          // the nodes also speak that protocol
	Flags     []string      // for firn serve
}

// Cluster is Firn on loopback, with each node in its own process.
type Cluster struct {
	*client.Client
	Nodes                []*Process
	TCP, HTTP, KurrentDB []string // addresses, by node

	runner  *Runner
	timeout time.Duration
}

// NodeName is the name of node i, which counts from 0.
func NodeName(i int) string { return fmt.Sprint("n", i+1) }

// StartFirn returns once the cluster has a leader. The end of the scope kills the nodes.
func (r *Runner) StartFirn(ctx context.Context, o ClusterOptions) (*Cluster, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	n := max(o.Nodes, 1)
	addresses, err := Addresses(4 * n)
	if err != nil {
		return nil, err
	}
	c := &Cluster{TCP: addresses[:n], HTTP: addresses[n : 2*n], KurrentDB: addresses[2*n : 3*n], runner: r, timeout: o.Timeout}
	peers, members := addresses[3*n:], make([]string, n)
	for i, peer := range peers {
		members[i] = NodeName(i) + "=" + peer
	}
	for i, peer := range peers {
		dir := cmp.Or(o.Dir, filepath.Join(r.Dir, firn.NewID().String()))
		if n > 1 {
			dir = filepath.Join(dir, NodeName(i))
		}
		cmd := exec.Command(cmp.Or(r.Firn, self), "serve", "--id", NodeName(i), "--dir", dir,
			"--listen", c.TCP[i], "--http", c.HTTP[i], "--peer", peer, "--bootstrap", strings.Join(members, ","))
		if cmd.Args = append(cmd.Args, o.Flags...); o.KurrentDB {
			cmd.Args = append(cmd.Args, "--kurrentdb", c.KurrentDB[i])
		}
		cmd.Env = nodeenv.Environ()
		node, err := r.Start(cmd, os.Kill)
		if err != nil {
			return nil, err
		}
		c.Nodes = append(c.Nodes, node)
	}
	return c, Eventually(ctx, func(ctx context.Context) (err error) {
		if c.Client == nil {
			c.Client, err = c.Dial(ctx, o.Token)
		}
		if err == nil {
			_, _, err = c.Head(ctx, firn.Consistency{})
		}
		return err
	})
}

// Dial returns another client, which is closed at the end of the scope.
func (c *Cluster) Dial(ctx context.Context, token string) (*client.Client, error) {
	db, err := client.Dial(ctx, strings.Join(c.TCP, ","), client.Options{Name: "firn bench", Token: token, Timeout: c.timeout})
	if err != nil {
		return nil, err
	}
	c.runner.Defer(db.Close)
	return db, nil
}

// Usage is the cluster's [Meter].
func (c *Cluster) Usage(ctx context.Context) (Usage, error) { return NodesUsage(ctx, c, c.TCP) }

// Stop shuts the nodes down cleanly.
func (c *Cluster) Stop() (err error) {
	for _, node := range c.Nodes {
		err = errors.Join(err, node.stop(os.Interrupt))
	}
	return err
}

// CreateUser creates a user who signs in with the token.
func (c *Cluster) CreateUser(ctx context.Context, name, token string, user firn.UserChange) error {
	user.Token = new(firn.TokenHash(token))
	_, err := c.Define(ctx, firn.UserDefinition, name, user.Source(), firn.None)
	return err
}

// CreateAdmin creates the first user, and continues as that user.
func (c *Cluster) CreateAdmin(ctx context.Context, token string) (err error) {
	if err := c.CreateUser(ctx, "admin", token, firn.UserChange{Role: firn.RoleAdmin}); err != nil {
		return err
	}
	c.Client, err = c.Dial(ctx, token)
	return err
}

// AppendEach makes so many writes in their order, a batch at a time.
func AppendEach(ctx context.Context, db firn.Store, count, batch int, write func(i int) firn.Write) error {
	for first := 0; first < count; first += batch {
		var writes []firn.Write
		for i := first; i < min(first+batch, count); i++ {
			writes = append(writes, write(i))
		}
		if _, err := db.Append(ctx, writes...); err != nil {
			return err
		}
	}
	return nil
}
