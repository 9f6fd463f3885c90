package local

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
)

const (
	processStartMax   = time.Minute
	processStartPause = 20 * time.Millisecond
)

// StartProcesses starts a new cluster on loopback, each node as a process of this program, and
// returns a client once it has a leader. stop kills the nodes, so it is for data that is thrown away.
func StartProcesses(ctx context.Context, nodes int, dir string) (db *client.Client, stop func(), err error) {
	program, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	places, err := FreeAddresses(nodes)
	if err != nil {
		return nil, nil, err
	}
	var members, addrs []string
	for i, place := range places {
		members, addrs = append(members, fmt.Sprintf("n%d=%s", i+1, place.Peer)), append(addrs, place.Client)
	}
	running, kill := context.WithCancelCause(ctx)
	var processes sync.WaitGroup
	for i, place := range places {
		id := fmt.Sprint("n", i+1)
		cmd := serveCommand(running, program, id, filepath.Join(dir, id), place, strings.Join(members, ","))
		processes.Go(func() {
			log, err := cmd.CombinedOutput()
			kill(errors.Join(fmt.Errorf("node %s exited: %s", id, log), err))
		})
	}
	stopNodes := func() { kill(nil); processes.Wait() }
	if db, err = dialLeader(running, strings.Join(addrs, ","), client.Options{Name: "firn", Timeout: processStartMax}); err != nil {
		stopNodes()
		return nil, nil, err
	}
	return db, func() { _ = db.Close(); stopNodes() }, nil
}

func serveCommand(ctx context.Context, program, id, dir string, place server.Addresses, members string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, "serve", "--id", id, "--dir", dir,
		"--listen", place.Client, "--peer", place.Peer, "--http", place.HTTP, "--bootstrap", members)
	// These settings are meant for the machine's real node.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FIRN_SERVE_") })
	return cmd
}

// dialLeader connects to nodes that are starting.
func dialLeader(ctx context.Context, addrs string, o client.Options) (*client.Client, error) {
	for began := time.Now(); ctx.Err() == nil; time.Sleep(processStartPause) {
		db, err := client.Dial(ctx, addrs, o)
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
