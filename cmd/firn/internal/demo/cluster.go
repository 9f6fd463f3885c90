package demo

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/nodeenv"
	"github.com/firndb/firn/server"
)

// Nodes is how many nodes the cluster has.
const Nodes = 3

// cluster is three nodes, each a process running this very binary.
type cluster struct {
	binary    string
	dir       string
	addresses []server.Addresses
	nodes     []*process // nil: it does not run
}

type process struct {
	cmd    *exec.Cmd
	log    *os.File
	exited chan struct{}
}

// newCluster is a cluster of which no node runs yet.
func newCluster(binary, dir string, addresses []server.Addresses) *cluster {
	return &cluster{binary: binary, dir: dir, addresses: addresses, nodes: make([]*process, len(addresses))}
}

func nodeID(i int) string { return "n" + strconv.Itoa(i+1) }

// run starts node i, for the first time or again.
func (c *cluster) run(i int) error {
	var members []string
	for j, at := range c.addresses {
		members = append(members, nodeID(j)+"="+at.Peer)
	}
	at := c.addresses[i]
	log, err := os.OpenFile(filepath.Join(c.dir, nodeID(i)+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	cmd := exec.Command(c.binary, "serve", "--id", nodeID(i), "--dir", filepath.Join(c.dir, nodeID(i)),
		"--listen", at.Client, "--peer", at.Peer, "--http", at.HTTP,
		"--bootstrap", strings.Join(members, ","), "--cache", "64MiB")
	cmd.Stderr, cmd.Env = log, nodeenv.Environ()
	if err := cmd.Start(); err != nil {
		return errors.Join(err, log.Close())
	}
	p := &process{cmd: cmd, log: log, exited: make(chan struct{})}
	go func() {
		defer close(p.exited)
		cmd.Wait() // how it ended shows in what the demo finds afterwards
		log.Close()
	}()
	c.nodes[i] = p
	return nil
}

// kill ends the node with this id with SIGKILL, and returns once it is gone.
func (c *cluster) kill(id string) {
	for i, p := range c.nodes {
		if nodeID(i) == id && p != nil {
			p.cmd.Process.Kill()
			<-p.exited
			c.nodes[i] = nil
		}
	}
}

// killAll ends all nodes at once.
func (c *cluster) killAll() {
	for _, p := range c.nodes {
		if p != nil {
			p.cmd.Process.Kill()
		}
	}
	for i := range c.nodes {
		c.kill(nodeID(i))
	}
}

// runMissing starts the nodes that do not run, and returns their ids.
func (c *cluster) runMissing() (started []string, err error) {
	for i, p := range c.nodes {
		if p != nil {
			continue
		}
		if err := c.run(i); err != nil {
			return started, err
		}
		started = append(started, nodeID(i))
	}
	return started, nil
}

// clientAddresses are those of all nodes, as --addr takes them.
func (c *cluster) clientAddresses() string {
	var all []string
	for _, at := range c.addresses {
		all = append(all, at.Client)
	}
	return strings.Join(all, ",")
}
