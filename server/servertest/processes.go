package servertest

import (
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// Processes is a cluster of real processes. One goroutine uses it.
type Processes struct {
	Addresses string // of all nodes, for clients

	t       testing.TB
	places  []server.Addresses
	dir     string
	program string                 // see Use
	set     func(c *server.Config) // nil: the processes are "firn serve"
	secure  *Authority             // nil: no TLS
	flags   [][]string             // of each node, each time that it is started
	nodes   []*process
}

type process struct {
	cmd    *exec.Cmd
	log    *Log
	exited chan struct{}
}

// Spawn starts a cluster of n processes, each "firn serve", and returns once it
// answers.
func Spawn(t testing.TB, n int, flags ...string) *Processes {
	t.Helper()
	return spawn(t, n, nil, nil, flags...)
}

// SpawnSecure is Spawn with certificates of the authority: all ports speak TLS.
func SpawnSecure(t testing.TB, n int, a *Authority, flags ...string) *Processes {
	t.Helper()
	return spawn(t, n, nil, a, flags...)
}

// SpawnRelease is Spawn with the firn command at the path, that of a release. It does not wait for a
// leader, because today's client may refuse that release.
func SpawnRelease(t testing.TB, program string, n int, flags ...string) *Processes {
	t.Helper()
	p := newProcesses(t, n)
	p.Use(program)
	p.begin(flags...)
	return p
}

// Use makes Run start the firn command at the path from here on, and where it is
// empty that of these sources.
func (p *Processes) Use(program string) { p.program = program }

func (p *Processes) command() string {
	p.t.Helper()
	if p.program != "" {
		return p.program
	}
	return Binary(p.t)
}

func spawn(t testing.TB, n int, set func(*server.Config), secure *Authority, flags ...string) *Processes {
	t.Helper()
	p := newProcesses(t, n)
	p.set, p.secure = set, secure
	p.begin(flags...)
	p.Dial()
	return p
}

func newProcesses(t testing.TB, n int) *Processes {
	t.Helper()
	p := &Processes{t: t, places: places(t, n), dir: t.TempDir(), nodes: make([]*process, n), flags: make([][]string, n)}
	p.Addresses = clientAddresses(p.places)
	return p
}

// begin starts all nodes, and returns once they listen.
func (p *Processes) begin(flags ...string) {
	p.t.Helper()
	p.t.Cleanup(func() {
		for i := range p.nodes {
			if p.nodes[i] == nil {
				continue
			}
			p.Kill(i)
			testenv.CheckRepairs(p.t, p.Log(i))
			if p.t.Failed() {
				p.t.Logf("node %s said at last:\n%s", id(i), p.nodes[i].log.end(30))
			}
		}
	})
	for i := range p.nodes {
		p.Run(i, flags...)
	}
	for i := range p.nodes {
		p.AwaitServing(i)
	}
}

// AwaitServing returns once node i serves all its ports, of which that for
// HTTP is the last one.
func (p *Processes) AwaitServing(i int) {
	p.t.Helper()
	testenv.AwaitSuccess(p.t, "node "+id(i)+" serves", func() error {
		nc, err := net.Dial("tcp", p.HTTP(i))
		if err == nil {
			return nc.Close()
		}
		if !p.nodes[i].running() {
			p.t.Fatalf("node %s has ended before it served", id(i))
		}
		return err
	})
}

// Run starts node i, anew or again.
func (p *Processes) Run(i int, flags ...string) {
	p.t.Helper()
	at, list := p.places[i], ""
	for _, m := range members(p.places) {
		list += "," + m.ID + "=" + m.Peer
	}
	args := serveArgs([]string{"--id", id(i), "--dir", p.Dir(i), "--listen", at.Client, "--peer", at.Peer,
		"--http", at.HTTP, "--bootstrap", list[1:], "--cache", "64MiB"}, p.tlsFlags(i), p.flags[i], flags)
	var cmd *exec.Cmd
	if p.set == nil {
		cmd = exec.Command(p.command(), args...)
	} else {
		cmd = p.asNode(server.Config{ID: id(i), Dir: p.Dir(i), Listen: at, Bootstrap: members(p.places), CacheBytes: 64 << 20})
	}
	p.start(i, cmd)
}

// serveArgs returns a command line on which each list's flags replace those of the lists before it.
func serveArgs(lists ...[]string) []string {
	args := []string{"serve"}
	for i, list := range lists {
		later, isReplaced := slices.Concat(lists[i+1:]...), false
		for _, word := range list {
			if name, _, _ := strings.Cut(word, "="); strings.HasPrefix(word, "--") {
				isReplaced = slices.ContainsFunc(later, func(other string) bool { return strings.HasPrefix(other+"=", name+"=") })
			}
			if !isReplaced {
				args = append(args, word)
			}
		}
	}
	return args
}

// RunAlone starts node i as the only member of a cluster, as after a restore.
func (p *Processes) RunAlone(i int) {
	p.t.Helper()
	at := p.places[i]
	p.start(i, exec.Command(p.command(), append([]string{"serve", "--id", id(i), "--dir", p.Dir(i), "--listen", at.Client, "--peer", at.Peer,
		"--http", at.HTTP, "--bootstrap", id(i) + "=" + at.Peer, "--cache", "64MiB"}, p.tlsFlags(i)...)...))
}

// Join starts one more node, which joins the cluster through node 0, and
// returns its number.
func (p *Processes) Join(flags ...string) int {
	p.t.Helper()
	p.places, p.nodes, p.flags = append(p.places, places(p.t, 1)...), append(p.nodes, nil), append(p.flags, nil)
	i := len(p.nodes) - 1
	p.Rejoin(i, p.Address(0), flags...)
	return i
}

// Rejoin starts node i so that it joins the cluster through the node at the
// client address.
func (p *Processes) Rejoin(i int, through string, flags ...string) {
	p.t.Helper()
	at := p.places[i]
	p.start(i, exec.Command(p.command(), serveArgs([]string{"--id", id(i), "--dir", p.Dir(i), "--listen", at.Client, "--peer", at.Peer,
		"--http", at.HTTP, "--join", through, "--cache", "64MiB"}, p.tlsFlags(i), flags)...))
}

func (p *Processes) start(i int, cmd *exec.Cmd) {
	p.t.Helper()
	node := &process{cmd: cmd, log: new(Log), exited: make(chan struct{})}
	if before := p.nodes[i]; before != nil {
		node.log = before.log // of a process that has ended
	}
	node.cmd.Stderr = node.log
	if err := node.cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	go func() {
		defer close(node.exited)
		node.cmd.Wait()
	}()
	p.nodes[i] = node
}

// Dir returns the data directory of node i.
func (p *Processes) Dir(i int) string { return filepath.Join(p.dir, id(i)) }

// Address returns the client address of node i.
func (p *Processes) Address(i int) string { return p.places[i].Client }

// HTTP returns the HTTP address of node i.
func (p *Processes) HTTP(i int) string { return p.places[i].HTTP }

// Peer returns the peer address of node i.
func (p *Processes) Peer(i int) string { return p.places[i].Peer }

// Nodes returns the client addresses of the nodes that run, apart from those
// left out.
func (p *Processes) Nodes(without ...int) []string {
	var list []string
	for i, node := range p.nodes {
		if node.running() && !slices.Contains(without, i) {
			list = append(list, p.places[i].Client)
		}
	}
	return list
}

func (p *process) running() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// Exited returns a channel that is closed once node i's process has ended.
func (p *Processes) Exited(i int) <-chan struct{} { return p.nodes[i].exited }

// Outcome returns the exit status of node i, whose process has ended, and all
// that it logged.
func (p *Processes) Outcome(i int) (status int, log string) {
	node := p.nodes[i]
	<-node.exited
	return node.cmd.ProcessState.ExitCode(), node.log.String()
}

// Kill ends node i with SIGKILL and returns once it is gone.
func (p *Processes) Kill(i int) {
	if node := p.nodes[i]; node != nil {
		node.cmd.Process.Kill()
		<-node.exited
	}
}

// KillAll ends all nodes with SIGKILL, none of them noticing that another one
// has gone.
func (p *Processes) KillAll() {
	for _, node := range p.nodes {
		if node != nil {
			node.cmd.Process.Kill()
		}
	}
	for i := range p.nodes {
		p.Kill(i)
	}
}

// Stop ends node i with SIGTERM and returns its exit status and what it logged.
func (p *Processes) Stop(i int) (status int, log string) {
	p.Signal(i, syscall.SIGTERM)
	return p.Outcome(i)
}

// Signal sends node i a signal, such as SIGSTOP.
func (p *Processes) Signal(i int, s os.Signal) { p.nodes[i].cmd.Process.Signal(s) }

// Leader waits for a leader and returns which node it is.
func (p *Processes) Leader(ctx context.Context, db *client.Client) int {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for ctx.Err() == nil {
		if status, err := db.Status(ctx, ""); err == nil && status.Leader != "" {
			for i := range p.nodes {
				if id(i) == status.Leader {
					return i
				}
			}
		}
		time.Sleep(20 * time.Millisecond)
	}
	p.t.Fatalf("no leader: %v", ctx.Err())
	return -1
}

// Dial returns a client of the whole cluster, once the cluster answers a
// linearizable call. It is closed when the test ends.
func (p *Processes) Dial() *client.Client {
	p.t.Helper()
	var o client.Options
	if p.secure != nil {
		o.TLS = p.secure.User("test")
	}
	return p.DialWith(o)
}

// DialWith is Dial with options.
func (p *Processes) DialWith(o client.Options) *client.Client {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	var errs error
	for ctx.Err() == nil {
		db, err := client.Dial(ctx, p.Addresses, o)
		if err == nil {
			if _, _, err = db.Head(ctx, firn.Consistency{}); err == nil {
				p.t.Cleanup(func() { db.Close() })
				return db
			}
			db.Close()
		}
		errs = err
		time.Sleep(20 * time.Millisecond)
	}
	p.t.Fatal(errors.Join(ctx.Err(), errs))
	return nil
}
