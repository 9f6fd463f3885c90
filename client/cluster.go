package client

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// An address is no identity: another cluster's node can take it over. So the client keeps the
// id of its cluster, and sends calls only over connections whose node has shown that id. It never
// moves to another cluster, whose streams would accept what belongs in its own.

// otherCluster says that an address leads to another cluster. It is no node's answer to a call.
type otherCluster struct {
	found firn.ID // zero: the node does not tell this caller
	own   firn.ID
}

func (e *otherCluster) Error() string {
	found := "another cluster"
	if !e.found.IsZero() {
		found = "cluster " + e.found.String()
	}
	return fmt.Sprintf("it belongs to %s, not to cluster %v; correct the address, or to use that cluster, restart the program with its id or with none", found, e.own)
}

var errClusterUnknown = errors.New("it does not know its cluster yet")

// ClusterID returns the id of the cluster that the client stays with. It is zero while no node
// has shown one, as in a cluster that has never had a leader.
func (c *Client) ClusterID() firn.ID { return *c.cluster.Load() }

// likelyCluster is the client's cluster, or until it has chosen, that of a connected address. A node
// that refuses the token shows its history only to a caller who names its cluster.
func (c *Client) likelyCluster() firn.ID {
	if own := c.ClusterID(); !own.IsZero() {
		return own
	}
	for _, address := range c.addresses {
		if s := c.storeOfConnection(address); s != nil && !s.cluster.IsZero() {
			return s.cluster
		}
	}
	return firn.ID{}
}

// checkCluster returns an error if a node has shown the id of another cluster.
func (c *Client) checkCluster(found firn.ID) error {
	if own := c.ClusterID(); !own.IsZero() && !found.IsZero() && found != own {
		return &otherCluster{found, own}
	}
	return nil
}

// adopt makes a cluster the client's, unless it has one.
func (c *Client) adopt(found firn.ID) {
	if own := c.cluster.Load(); own.IsZero() && !found.IsZero() {
		c.cluster.CompareAndSwap(own, new(found))
	}
}

// joinCluster returns an error unless a call may use the connection.
func (t *tries) joinCluster(ctx context.Context, conn *conn) error {
	c := t.client
	if conn.store.Load().cluster.IsZero() && !c.ClusterID().IsZero() {
		conn.status(ctx) // the node may know by now
	}
	found := conn.store.Load().cluster
	c.adopt(found)
	switch err := c.checkCluster(found); {
	case err != nil:
		conn.retire()
		return err
	case found.IsZero() && !c.ClusterID().IsZero() && !t.inspects:
		return errClusterUnknown
	}
	t.began.cluster = found
	return nil
}

// chooseCluster takes the cluster that most of the given addresses show, or among equals the
// earliest. Otherwise one stray node at the first address would get all calls of a new client.
func (c *Client) chooseCluster(ctx context.Context, p *poll) {
	undecided := slices.ContainsFunc(c.addresses, func(address string) bool {
		conn := c.node(address).usable() // the node that has answered first may not know its cluster yet
		return conn != nil && conn.store.Load().cluster.IsZero()
	})
	vote := func() (chosen firn.ID, isMajority bool) {
		shown := make([]firn.ID, len(p.stores))
		for at, s := range p.stores {
			shown[at] = s.cluster
		}
		chosen, count := mostFrequent(shown)
		return chosen, 2*count > len(shown)
	}
	p.await(ctx, elsewhereAfter, func() bool {
		_, isMajority := vote()
		return isMajority
	})
	if chosen, isMajority := vote(); isMajority || !undecided {
		c.adopt(chosen)
	}
}

// mostFrequent returns the earliest of the most frequent ids, not counting zero.
func mostFrequent(ids []firn.ID) (best firn.ID, count int) {
	counts := map[firn.ID]int{}
	for _, id := range ids {
		counts[id]++
	}
	for _, id := range ids {
		if !id.IsZero() && counts[id] > count {
			best, count = id, counts[id]
		}
	}
	return best, count
}

// confirmCluster returns an error if a token must not go to an address. Only a certificate could
// vouch for one that the caller has not given, and appends need the leader's. So without TLS, a
// handshake without the token first makes sure that the node belongs to the client's cluster.
func (c *Client) confirmCluster(address string) error {
	if c.o.TLS != nil || c.isGiven(address) || c.likelyCluster().IsZero() {
		return nil
	}
	conn, err := c.openInTime(address, wire.ClusterCheck, "")
	switch {
	case errors.As(err, new(*refusedHello)):
		return nil
	case isTokenRefusal(err):
		return errClusterUnknown
	case err != nil:
		return err
	}
	conn.fail(errLeft)
	if conn.store.Load().cluster.IsZero() {
		return errClusterUnknown
	}
	return nil
}

// warnOfOtherCluster warns if err says that a given address leads to another cluster, once for
// each cluster in a row.
func (n *node) warnOfOtherCluster(err error) {
	other, ok := errors.AsType[*otherCluster](err)
	if !ok || !n.client.isGiven(n.address) {
		return
	}
	if before := n.warned.Swap(other); before == nil || *before != *other {
		n.client.o.Warn(fmt.Sprintf("%s is not used: %v", n.address, other))
	}
}
