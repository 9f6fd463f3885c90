package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/firndb/firn/client"
)

// Process is a cluster of one node in its own process. Its data can be used again after Stop.
type Process struct {
	Client *client.Client

	address string
	options client.Options
	cmd     *exec.Cmd
	kill    context.CancelCauseFunc
	ended   chan struct{}
	err     error // is set before ended is closed
}

// StartProcess runs `program serve` on a new or existing data directory, and returns once the node leads.
func StartProcess(ctx context.Context, program, dir string, o client.Options, flags ...string) (*Process, error) {
	places, err := FreeAddresses(1)
	if err != nil {
		return nil, err
	}
	running, kill := context.WithCancelCause(ctx)
	p := &Process{address: places[0].Client, options: o, kill: kill, ended: make(chan struct{})}
	p.cmd = serveCommand(running, program, "n1", dir, places[0], "n1="+places[0].Peer)
	p.cmd.Args = append(p.cmd.Args, flags...)
	var log bytes.Buffer
	p.cmd.Stdout, p.cmd.Stderr = &log, &log
	if err := p.cmd.Start(); err != nil {
		kill(nil)
		return nil, err
	}
	go func() {
		defer close(p.ended)
		err := p.cmd.Wait()
		ended := errors.Join(fmt.Errorf("the node exited: %s", &log), err)
		if err != nil && running.Err() == nil {
			p.err = ended
		}
		kill(ended)
	}()
	if p.Client, err = p.Dial(running); err != nil {
		kill(nil)
		<-p.ended
		return nil, err
	}
	// Otherwise calls would wait for a dead node until their timeout.
	context.AfterFunc(running, func() { _ = p.Client.Close() })
	return p, nil
}

// Dial returns another client, which the caller closes.
func (p *Process) Dial(ctx context.Context) (*client.Client, error) {
	return dialLeader(ctx, p.address, p.options)
}

// Stop shuts the node down cleanly.
func (p *Process) Stop() error {
	if err := p.cmd.Process.Signal(os.Interrupt); err != nil {
		return err
	}
	<-p.ended
	return p.err
}

// Kill ends the node at once. It returns an error with the node's log if the node had failed before.
func (p *Process) Kill() error {
	p.kill(nil)
	<-p.ended
	return p.err
}
