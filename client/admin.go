package client

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// Stats returns statistics of one node's store: of the node at address, or for
// "" of the first one that answers.
func (c *Client) Stats(ctx context.Context, address string) (wire.Stats, error) {
	return ask[wire.Stats](ctx, c, &request{local: true, address: address}, &wire.Plain{Is: wire.KindStats})
}

// Status returns the members of the cluster and the state of each, as seen by
// the node at address, or for "" by the first one that answers.
func (c *Client) Status(ctx context.Context, address string) (wire.ClusterStatus, error) {
	return ask[wire.ClusterStatus](ctx, c, &request{local: true, address: address}, &wire.Plain{Is: wire.KindStatus})
}

// AddNode adds a node, with its id and its peer address (host:port), to the
// cluster. It becomes a learner, and a voter once it has caught up. A node that
// was started as a read replica gets no vote.
func (c *Client) AddNode(ctx context.Context, node, peer string) error {
	return c.do(ctx, &request{}, &wire.AddNode{Node: node, Peer: peer})
}

// RemoveNode removes a node from the cluster. It returns an ErrConflict, which names the nodes that
// are down, if the voters that are up would be no majority afterwards.
func (c *Client) RemoveNode(ctx context.Context, node string) error {
	return c.do(ctx, &request{}, &wire.Named{Is: wire.KindRemoveNode, Node: node})
}

// ForceRemoveNode is RemoveNode without that check. The cluster may then have no leader until the
// nodes that are down return.
func (c *Client) ForceRemoveNode(ctx context.Context, node string) error {
	return c.do(ctx, &request{}, &wire.Named{Is: wire.KindRemoveNode, Node: node, Force: true})
}

// PromoteNode makes a learner or a read replica a voter at once. It is refused like
// [Client.RemoveNode].
func (c *Client) PromoteNode(ctx context.Context, node string) error {
	return c.do(ctx, &request{}, &wire.Named{Is: wire.KindPromoteNode, Node: node})
}

// ForcePromoteNode is PromoteNode without the check; see [Client.ForceRemoveNode].
func (c *Client) ForcePromoteNode(ctx context.Context, node string) error {
	return c.do(ctx, &request{}, &wire.Named{Is: wire.KindPromoteNode, Node: node, Force: true})
}

// Transfer hands the leadership to a node, or for "" to one that the leader
// chooses.
func (c *Client) Transfer(ctx context.Context, node string) error {
	return c.do(ctx, &request{}, &wire.Transfer{Node: node})
}

// Dismiss clears the move and the warnings that the status shows about a node, such as that a copy
// of its disk has run. It needs no leader.
func (c *Client) Dismiss(ctx context.Context, node string) error {
	return c.do(ctx, &request{local: true}, &wire.Dismiss{Node: node})
}

// DismissRecovery lets the cluster of the node at address take appends again, although it has heard
// that it was recovered without its present nodes. With "", it asks the first node that answers.
func (c *Client) DismissRecovery(ctx context.Context, address string) error {
	return c.do(ctx, &request{local: true, address: address}, &wire.Dismiss{Recovery: true})
}

// Verify checks the store of the node at address, or for "" of the first one
// that answers. While it runs it calls progress, which may be nil. Faults are
// in the report; an error means that the check did not finish.
func (c *Client) Verify(ctx context.Context, address string, progress func(done, total uint64)) (wire.Report, error) {
	t := c.newTries(true, address)
	t.given = !c.givenAreDown() // if the node dies meanwhile, the report of a standby would mislead
	return long[wire.Report](ctx, t, &wire.Plain{Is: wire.KindVerify}, false, progress)
}

// VerifyArchive has the node at address, or for "" the first one that answers, read every
// archived layer from the bucket and check it. Damaged and missing objects are faults in the
// report. A bucket that cannot be reached is an error.
func (c *Client) VerifyArchive(ctx context.Context, address string, progress func(done, total uint64)) (wire.Report, error) {
	return long[wire.Report](ctx, c.newTries(true, address), &wire.Plain{Is: wire.KindVerifyArchive}, false, progress)
}

// Scavenge removes everything that is hidden (deleted, truncated, expired) for
// good, also from reads of the past. It returns once the leader has freed the
// space; the other nodes free theirs later. While it runs it calls progress,
// which may be nil, with numbers of layers. A retry with the same id does
// nothing more; a zero id means a new one.
func (c *Client) Scavenge(ctx context.Context, id firn.ID, progress func(done, total uint64)) (wire.Scavenged, error) {
	if id.IsZero() {
		id = firn.NewID()
	}
	return long[wire.Scavenged](ctx, c.newTries(false, ""), &wire.Scavenge{ID: id}, false, progress)
}

// Purge is Scavenge, and then removes what is gone from every file of every member,
// the Raft log included. It returns once that is done, except on the members that
// the answer names: they are down. Call it again when they are back.
// While it runs it calls progress, which may be nil.
func (c *Client) Purge(ctx context.Context, id firn.ID, progress func(done, total uint64)) (wire.Purged, error) {
	if id.IsZero() {
		id = firn.NewID()
	}
	return long[wire.Purged](ctx, c.newTries(false, ""), &wire.Purge{ID: id}, false, progress)
}

// PurgeAndDropBackups is Purge, and then replaces the cluster's backups in its bucket by a
// new one. The answer's Bucket says whether that succeeded; if not, call it again.
func (c *Client) PurgeAndDropBackups(ctx context.Context, id firn.ID, progress func(done, total uint64)) (wire.Purged, error) {
	if id.IsZero() {
		id = firn.NewID()
	}
	return long[wire.Purged](ctx, c.newTries(false, ""), &wire.Purge{ID: id, DropBackups: true}, false, progress)
}

// Scavengeable counts what a scavenge would remove from the node at address, or
// for "" from the first one that answers.
func (c *Client) Scavengeable(ctx context.Context, address string, progress func(done, total uint64)) (wire.Scavenged, error) {
	return long[wire.Scavenged](ctx, c.newTries(true, address), &wire.Scavenge{Dry: true}, true, progress)
}

// long makes a call that takes long, with as many attempts as necessary.
func long[A any, P pointerTo[A]](ctx context.Context, t tries, m wire.Message, dryRun bool, progress func(done, total uint64)) (A, error) {
	r := &request{kind: m.Kind(), dryRun: dryRun}
	for {
		got, sent, err := withProgress(ctx, &t, m, progress)
		if err == nil {
			return answerOf[A, P](m.Kind(), got)
		}
		if r.changes() && ctx.Err() == nil {
			t.note(err, sent)
		}
		if !t.again(ctx, err) {
			var none A
			return none, t.failure(ctx, err, r)
		}
	}
}

// withProgress makes one attempt at a long call. It returns the first message
// that is not a Progress, and whether the request was sent.
func withProgress(ctx context.Context, t *tries, m wire.Message, progress func(done, total uint64)) (_ wire.Message, sent bool, err error) {
	f, err := t.begin(ctx, m.Kind(), wire.AppendBody(nil, m))
	if err != nil {
		return nil, false, err
	}
	defer f.end()
	for {
		got, err := f.in.next(ctx, t.deadline) // not f.next: progress uses no credit
		if err != nil {
			return nil, true, err
		}
		answer, err := parseAnswer(got.kind, got.body)
		if err != nil {
			return nil, true, err
		}
		p, ok := answer.(*wire.Progress)
		if !ok {
			return answer, true, nil
		}
		t.progress()
		if progress != nil {
			progress(p.Done, p.Total)
		}
	}
}

// Node is what a node said about itself when the client connected.
type Node struct {
	Address string
	ID      string
	Cluster firn.ID
	History firn.ID // positions are only comparable within one history
	Leader  string  // client address of the leader; "": unknown
	Release string
}

func nodeOf(address string, c *conn) Node {
	w := &c.welcome
	return Node{Address: address, ID: w.Node, Cluster: w.Cluster, History: w.History, Leader: w.Leader, Release: w.Release}
}

// Connected returns the nodes that the client is connected to.
func (c *Client) Connected() []Node {
	c.mu.Lock()
	nodes := make([]*node, 0, len(c.nodes))
	for _, n := range c.nodes {
		nodes = append(nodes, n)
	}
	c.mu.Unlock()
	var list []Node
	for _, n := range nodes {
		if conn := n.usable(); conn != nil {
			list = append(list, nodeOf(n.address, conn))
		}
	}
	return list
}
