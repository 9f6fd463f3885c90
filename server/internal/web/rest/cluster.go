package rest

import (
	"context"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
)

// Get the cluster status as this node sees it. This works without a leader.
func getCluster(ctx context.Context, c *Call) (*statusjson.Cluster, error) {
	s, err := c.Guard.Status(ctx)
	for i := range s.Nodes {
		s.Nodes[i].LastScrub = s.Nodes[i].LastScrub.UTC()
	}
	if b := s.Bucket; b != nil {
		b.Upload, b.Base, b.Checked, b.LossFound = b.Upload.UTC(), b.Base.UTC(), b.Checked.UTC(), b.LossFound.UTC()
	}
	return &statusjson.Cluster{
		ID: s.Cluster, History: s.History, Node: c.Guard.Identity().Node, Leader: s.Leader, Term: s.Term, Version: s.Version,
		Access: s.Access, Warnings: s.Warnings, Nodes: s.Nodes, Bucket: s.Bucket, LastBackup: s.LastBackup.UTC(), Tasks: s.Tasks, Holds: s.Holds,
	}, err
}

// Get this node's statistics. This works without a leader.
func getStats(ctx context.Context, c *Call) (*jsonapi.Stats, error) {
	a, err := c.Guard.Activity(ctx)
	return &jsonapi.Stats{
		Node: c.Guard.Identity().Node, Time: time.Now().UTC(), Head: a.Head, Events: a.Events, Streams: a.Streams,
		Layers: a.Layers, DiskBytes: a.DiskBytes, Reads: a.Reads, Subscriptions: a.Subscriptions,
	}, err
}

// Get the caller's identity and permissions.
//
// OpenAPI: {operationId: whoami}
func whoAmI(ctx context.Context, c *Call) (*jsonapi.Caller, error) {
	who, err := c.Guard.WhoAmI(ctx)
	return &jsonapi.Caller{
		Name: who.Name, Proof: who.Proof, Admin: who.Admin, Until: who.Until,
		Roles: who.Roles, Rights: who.Rights.Names(), Allow: who.Rules.Allow, Deny: who.Rules.Deny,
	}, err
}
