package main

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// startFirnProcesses runs each node as a process of `firn serve`. That is the fair way
// beside a system whose server cannot share a process with its clients.
func startFirnProcesses(ctx context.Context, at place) (running, error) {
	addresses, err := freeAddresses(2 * at.nodes)
	if err != nil {
		return running{}, err
	}
	clients, peers := addresses[:at.nodes], addresses[at.nodes:]
	var members []string
	for i, peer := range peers {
		members = append(members, nodeName(i)+"="+peer)
	}
	var stops []func() error
	stopAll := func() (err error) {
		for _, stop := range stops {
			err = errors.Join(err, stop())
		}
		return err
	}
	for i := range at.nodes {
		stop, err := startProcess(at.firn, "serve", "--id", nodeName(i), "--dir", filepath.Join(at.dir, nodeName(i)),
			"--listen", clients[i], "--peer", peers[i], "--bootstrap", strings.Join(members, ","))
		if err != nil {
			return running{}, errors.Join(err, stopAll())
		}
		stops = append(stops, stop)
	}
	var c *client.Client
	err = eventually(ctx, func(ctx context.Context) (err error) {
		if c, err = client.Dial(ctx, strings.Join(clients, ","), client.Options{Name: "peers"}); err != nil {
			return err
		}
		if _, _, err = c.Head(ctx, firn.Consistency{}); err != nil {
			return errors.Join(err, c.Close())
		}
		return nil
	})
	if err != nil {
		return running{}, errors.Join(err, stopAll())
	}
	return running{store: c, stop: func() error { return errors.Join(c.Close(), stopAll()) }}, nil
}
