package bench

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/internal/loopback"
	"github.com/firndb/firn/internal/sleep"
)

const (
	startTimeout = 3 * time.Minute // a server may read a large store into memory
	startPause   = 20 * time.Millisecond
	attemptTime  = 5 * time.Second
)

// Process is a server or a client that runs until the end of its scope.
type Process struct {
	cmd      *exec.Cmd
	stopping atomic.Bool
	exited   chan struct{}
	log      bytes.Buffer // read it only after exited
}

// Start starts a process, which gets the signal at the end of the scope. Unless the command
// has a Stdout, what it prints goes into the error if it fails.
func (r *Runner) Start(cmd *exec.Cmd, end os.Signal) (*Process, error) {
	p := &Process{cmd: cmd, exited: make(chan struct{})}
	if cmd.Stdout == nil {
		cmd.Stdout, cmd.Stderr = &p.log, &p.log
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.exited)
		_ = cmd.Wait() // ProcessState has the result
		if !p.stopping.Load() {
			r.fail(p.failure())
		}
	}()
	r.Defer(func() error { return p.stop(end) })
	return p, nil
}

func (p *Process) failure() error {
	return fmt.Errorf("%s ended with %s: %s", p.cmd, p.cmd.ProcessState, &p.log)
}

// stop returns an error if the process fails to shut down cleanly.
func (p *Process) stop(signal os.Signal) error {
	if p.stopping.Swap(true) {
		return nil
	}
	if p.cmd.Process.Signal(signal) != nil { // Windows has no signals, and a node loses nothing if it is killed
		signal = os.Kill
		_ = p.cmd.Process.Kill() // fails only if the process has exited, which ends the scope
	}
	<-p.exited
	if signal != os.Kill && p.cmd.ProcessState.ExitCode() > 0 {
		return p.failure()
	}
	return nil
}

// Usage returns the process's memory, and its processor time with that of its descendants. They
// are known only on Linux.
func (p *Process) Usage(context.Context) (Usage, error) { return processUsage(p.cmd.Process.Pid), nil }

// Output runs a program to its end, and returns what it has printed.
func Output(cmd *exec.Cmd) (string, error) {
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s%s", cmd, err, out, &said)
	}
	return string(bytes.TrimSpace(out)), nil
}

// Addresses reserves loopback addresses until this process ends.
func Addresses(n int) (addresses []string, _ error) {
	for range n {
		address, _, err := loopback.Reserve()
		if err != nil {
			return nil, err
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

// Eventually tries until it succeeds, for as long as a server may take to start.
func Eventually(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		attempt, cancel := context.WithTimeout(ctx, attemptTime)
		err := try(attempt)
		cancel()
		if err == nil {
			return nil
		}
		if sleep.For(ctx, startPause) != nil {
			return fmt.Errorf("not within %s: %w", startTimeout, err)
		}
	}
}
