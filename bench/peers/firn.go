package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// firnSystem is `firn serve` with its defaults, and one client.
func firnSystem() *system {
	return &system{
		name: "firn", column: "Firn", about: "one connection, defaults", synced: true, nodes: []int{1, 3},
		reads: true, follows: true, expected: true, tags: true, large: true,
		version: firnVersion,
		missing: func(o options) error { return needs(o.firn)(o) },
		start: func(ctx context.Context, at place) (running, error) {
			r, _, err := startFirn(ctx, at, false)
			return r, err
		},
	}
}

// otherFirnSystem is like firnSystem, with another binary.
func otherFirnSystem(program string) *system {
	s := firnSystem()
	start := s.start
	s.name, s.column, s.missing = "firn-other", "other Firn", needs(program)
	s.version = func(options) string { return firnVersion(options{firn: program}) }
	s.start = func(ctx context.Context, at place) (running, error) {
		at.firn = program
		return start(ctx, at)
	}
	return s
}

func firnVersion(o options) string {
	var v struct{ Version, Commit string }
	if err := json.Unmarshal([]byte(firstLine(o.firn, "version", "-o", "json")), &v); err != nil {
		return "unknown"
	}
	return strings.TrimSpace(v.Version + " " + v.Commit[:min(12, len(v.Commit))])
}

// startFirn also returns where the leader speaks KurrentDB's protocol, if it is asked to.
func startFirn(ctx context.Context, at place, kurrentDB bool) (_ running, door string, err error) {
	addresses, err := freeAddresses(3 * at.nodes)
	if err != nil {
		return running{}, "", err
	}
	clients, peers, doors := addresses[:at.nodes], addresses[at.nodes:2*at.nodes], addresses[2*at.nodes:]
	var names, members []string
	for i, peer := range peers {
		names, members = append(names, nodeName(i)), append(members, nodeName(i)+"="+peer)
	}
	nodes := make([][]string, at.nodes)
	for i, name := range names {
		nodes[i] = []string{"serve", "--id", name, "--dir", filepath.Join(at.dir, name),
			"--listen", clients[i], "--peer", peers[i], "--bootstrap", strings.Join(members, ",")}
		if kurrentDB {
			nodes[i] = append(nodes[i], "--kurrentdb", doors[i])
		}
	}
	stop, err := startProcesses(syscall.SIGTERM, at.firn, nodes)
	if err != nil {
		return running{}, "", err
	}
	c, leader, err := dialFirn(ctx, clients, names)
	if err != nil {
		return running{}, "", errors.Join(err, stop())
	}
	return running{store: c, stop: func() error { return errors.Join(c.Close(), stop()) }}, doors[leader], nil
}

// dialFirn waits until the nodes have a leader, and also returns the index of its name.
func dialFirn(ctx context.Context, addresses, names []string) (c *client.Client, leader int, err error) {
	err = eventually(ctx, func(ctx context.Context) (err error) {
		if c, err = client.Dial(ctx, strings.Join(addresses, ","), client.Options{Name: "peers"}); err != nil {
			return err
		}
		if leader, err = firnLeader(ctx, c, names); err != nil {
			return errors.Join(err, c.Close())
		}
		return nil
	})
	return c, leader, err
}

// firnLeader returns the index of the leader's name, once it answers.
func firnLeader(ctx context.Context, c *client.Client, names []string) (int, error) {
	if _, _, err := c.Head(ctx, firn.Consistency{}); err != nil {
		return 0, err
	}
	status, err := c.Status(ctx, "")
	if err != nil {
		return 0, err
	}
	if i := slices.Index(names, status.Leader); i >= 0 {
		return i, nil
	}
	return 0, fmt.Errorf("the leader is %q, which is none of %q", status.Leader, names)
}
