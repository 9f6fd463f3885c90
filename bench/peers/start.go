package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/firndb/firn/internal/loopback"
)

const (
	startTimeout = 3 * time.Minute // Redis reads its large store into memory
	startPause   = 20 * time.Millisecond
	attemptTime  = time.Second
)

// nodeName names the nodes of a cluster n1, n2 …
func nodeName(i int) string { return fmt.Sprint("n", i+1) }

// freeAddresses reserves loopback addresses until this process ends.
func freeAddresses(n int) ([]string, error) {
	addresses := make([]string, n)
	for i := range addresses {
		address, _, err := loopback.Reserve()
		if err != nil {
			return nil, err
		}
		addresses[i] = address
	}
	return addresses, nil
}

// port returns an address's port.
func port(address string) string {
	_, p, _ := strings.Cut(address, ":")
	return p
}

// eventually tries until it succeeds, for as long as a system may take to start.
func eventually(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for {
		attempt, cancel := context.WithTimeout(ctx, attemptTime)
		err := try(attempt)
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("not within %s: %w", startTimeout, err)
		case <-time.After(startPause):
		}
	}
}

// output runs a program and returns what it printed; where it fails that is in
// the error.
func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.CombinedOutput()
	text := strings.TrimSpace(string(out))
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, text)
	}
	return text, err
}

// firstLine returns what a program prints about its version, or that it is not
// known.
func firstLine(program string, args ...string) string {
	text, err := output(exec.Command(program, args...))
	if err != nil {
		return "unknown"
	}
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// errInstall says how to get what is missing.
func errInstall(what string) error {
	return errors.New(what + " is not installed; bench/peers/run installs it")
}

// needs returns a system's check for the programs that it runs.
func needs(programs ...string) func(options) error {
	return func(options) error {
		for _, program := range programs {
			if _, err := exec.LookPath(program); err != nil {
				return errInstall(program)
			}
		}
		return nil
	}
}

// startProcess starts a server, which stop ends with the signal. If it has failed, the error of
// stop has its output.
func startProcess(end syscall.Signal, program string, args ...string) (pid int, stop func() error, err error) {
	var printed strings.Builder
	server := exec.Command(program, args...)
	server.Stdout, server.Stderr = &printed, &printed
	if err := server.Start(); err != nil {
		return 0, nil, err
	}
	return server.Process.Pid, func() error {
		err := errors.Join(server.Process.Signal(end), server.Wait())
		if status, _ := server.ProcessState.Sys().(syscall.WaitStatus); err != nil && status.Signal() != end {
			return fmt.Errorf("%s: %w: %s", program, err, &printed)
		}
		return nil
	}, nil
}

// startProcesses starts the nodes of a cluster, each with its arguments.
func startProcesses(end syscall.Signal, program string, nodes [][]string) (stop func() error, err error) {
	var stops []func() error
	stop = func() error {
		errs := make([]error, len(stops))
		var all sync.WaitGroup
		for i := range stops {
			all.Go(func() { errs[i] = stops[i]() })
		}
		all.Wait()
		return errors.Join(errs...)
	}
	for _, args := range nodes {
		_, one, err := startProcess(end, program, args...)
		if err != nil {
			return nil, errors.Join(err, stop())
		}
		stops = append(stops, one)
	}
	return stop, nil
}
