package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
)

const (
	processStartMax   = time.Minute
	processStartPause = 20 * time.Millisecond
)

// Processes is a cluster on loopback, each node in its own process. If one node exits, the others are killed.
type Processes struct {
	Client *client.Client

	addrs    string
	options  client.Options
	commands []*exec.Cmd
	kill     context.CancelCauseFunc
	stopping atomic.Bool
	running  sync.WaitGroup
	errs     []error // one for each node; read them only after running
}

// StartProcesses runs `program serve` on each of the data directories, and returns once the cluster
// has a leader. The directory of a single node can be used again after Stop.
func StartProcesses(ctx context.Context, program string, dirs []string, o client.Options, flags ...string) (*Processes, error) {
	places, err := FreeAddresses(len(dirs))
	if err != nil {
		return nil, err
	}
	var members, addrs []string
	for i, place := range places {
		members, addrs = append(members, NodeID(i)+"="+place.Peer), append(addrs, place.Client)
	}
	alive, kill := context.WithCancelCause(ctx)
	p := &Processes{addrs: strings.Join(addrs, ","), options: o, kill: kill, errs: make([]error, len(dirs))}
	for i, place := range places {
		cmd := serveCommand(alive, program, NodeID(i), dirs[i], place, strings.Join(members, ","))
		cmd.Args = append(cmd.Args, flags...)
		if err := p.start(alive, i, cmd); err != nil {
			return nil, errors.Join(err, p.Kill())
		}
	}
	if p.Client, err = p.Dial(alive); err != nil {
		_ = p.Kill() // if a node has failed, err has its log
		return nil, err
	}
	// Otherwise calls would wait for a dead node until their timeout.
	context.AfterFunc(alive, func() { _ = p.Client.Close() })
	return p, nil
}

func (p *Processes) start(alive context.Context, node int, cmd *exec.Cmd) error {
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		return err
	}
	p.commands = append(p.commands, cmd)
	p.running.Go(func() {
		err := cmd.Wait()
		exited := errors.Join(fmt.Errorf("node %s exited: %s", NodeID(node), &log), err)
		if err != nil && alive.Err() == nil {
			p.errs[node] = exited
		}
		if !p.stopping.Load() {
			p.kill(exited)
		}
	})
	return nil
}

// PID returns the process id of a node.
func (p *Processes) PID(node int) int { return p.commands[node].Process.Pid }

// Stop shuts the nodes down cleanly.
func (p *Processes) Stop() error {
	p.stopping.Store(true)
	for _, cmd := range p.commands {
		if err := cmd.Process.Signal(os.Interrupt); err != nil {
			return errors.Join(err, p.Kill())
		}
	}
	p.running.Wait()
	return p.Kill()
}

// Kill ends the nodes at once. It returns an error with a node's log if that node had failed before.
func (p *Processes) Kill() error {
	p.kill(nil)
	p.running.Wait()
	return errors.Join(p.errs...)
}

func serveCommand(ctx context.Context, program, id, dir string, place server.Addresses, members string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, "serve", "--id", id, "--dir", dir,
		"--listen", place.Client, "--peer", place.Peer, "--http", place.HTTP, "--bootstrap", members)
	// These settings are meant for the machine's real node.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FIRN_SERVE_") })
	return cmd
}

// Dial returns another client once the cluster has a leader. The caller closes it.
func (p *Processes) Dial(ctx context.Context) (*client.Client, error) {
	for began := time.Now(); ctx.Err() == nil; time.Sleep(processStartPause) {
		db, err := client.Dial(ctx, p.addrs, p.options)
		if err == nil {
			if _, _, err = db.Head(ctx, firn.Consistency{}); err == nil {
				return db, nil
			}
			err = errors.Join(err, db.Close())
		}
		if time.Since(began) > processStartMax {
			return nil, err
		}
	}
	return nil, context.Cause(ctx)
}
