package main

import (
	"context"

	"github.com/firndb/firn/bench"
)

// firnSystem is `firn serve` with its defaults, and one connection.
func firnSystem(program string) *system {
	return &system{
		name: "firn", version: []string{program, "version", "-o", "json"}, replicated: true, reads: true, follows: true, tags: true, large: true,
		start: func(ctx context.Context, at place) (*server, error) {
			cluster, err := at.StartFirn(ctx, bench.ClusterOptions{Nodes: at.nodes, Dir: at.dir})
			if err != nil {
				return nil, err
			}
			at.Defer(cluster.Stop) // its store may be kept
			return &server{Store: cluster.Client}, nil
		},
	}
}
