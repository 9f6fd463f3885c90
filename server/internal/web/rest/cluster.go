package rest

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/wire"
)

// Get the cluster status as this node sees it. This works without a leader.
func getCluster(ctx context.Context, c *Call) (*jsonapi.Cluster, error) {
	s, err := c.Guard.Status(ctx)
	return &jsonapi.Cluster{
		ID: s.Cluster, History: s.History, Node: c.Guard.Identity().Node, Leader: s.Leader, Term: s.Term, Version: s.Version,
		Access: s.Access, Warnings: append([]string{}, s.Warnings...), Bucket: bucketOf(s.Bucket), LastBackup: s.LastBackup.UTC(),
		Tasks: mapped(s.Tasks, func(t *wire.TaskStatus) jsonapi.Task { return jsonapi.Task(*t) }),
		Nodes: mapped(s.Nodes, func(n *wire.NodeStatus) jsonapi.Node {
			return jsonapi.Node{
				ID: n.ID, Role: n.Role, Up: n.Up, Address: n.Address, Peer: n.Peer, HTTP: n.HTTP,
				Applied: n.Applied, Lag: n.Lag, Version: n.Version, DiskFree: n.DiskFree, Damage: n.Damage, MovedFrom: n.MovedFrom,
				LastScrub: n.LastScrub.UTC(), HoldVersion: n.HoldVersion,
			}
		}),
	}, err
}

func bucketOf(b *wire.BucketStatus) *jsonapi.Bucket {
	if b == nil {
		return nil
	}
	return &jsonapi.Bucket{
		URL: b.URL, Endpoint: b.Endpoint, Keep: jsonapi.Duration(b.Keep), LagSeconds: b.Lag.Seconds(), Upload: b.Upload.UTC(), Base: b.Base.UTC(),
		Spans:    mapped(b.Spans, func(s *wire.BucketSpan) jsonapi.BucketSpan { return jsonapi.BucketSpan(*s) }),
		Stranded: b.Stranded, Trouble: b.Trouble, Advice: b.Advice, Archive: (*jsonapi.Archive)(b.Archive),
		Checked: b.Checked.UTC(), Unopened: b.Unopened, Loss: b.Loss, LossFound: b.LossFound.UTC(),
	}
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
		Roles: append([]string{}, who.Roles...), Rights: append([]string{}, who.Rights.Names()...),
		Allow: append([]firn.Rule{}, who.Rules.Allow...), Deny: append([]firn.Rule{}, who.Rules.Deny...),
	}, err
}
