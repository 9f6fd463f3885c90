package server

import (
	"context"

	"github.com/firndb/firn/server/internal/trends"
)

// reading returns what the node samples for its trends.
func (n *Node) reading(ctx context.Context) trends.Reading {
	reading := n.service.Reading(ctx)
	reading.Appends = n.metrics.SuccessfulAppends()
	return reading
}

// Trends returns the node's samples; see [service.Node].
func (h host) Trends() []trends.Sample { return h.trends.Samples() }
