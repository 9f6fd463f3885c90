package replication

import "github.com/firndb/firn"

// SetIndexed tells the other members that this node has built the indexes for the
// definitions up to a position.
func (n *Node) SetIndexed(p firn.Position) { n.indexed.Store(uint64(p)) }

// Unindexed returns the members, with or without a vote, that have not reported a position
// by SetIndexed yet. If there are any, it asks them again.
func (n *Node) Unindexed(p firn.Position) (ids []string) {
	if n.indexed.Load() < uint64(p) {
		ids = append(ids, n.o.ID)
	}
	for _, m := range n.others() {
		if n.exchange.peer(m.ID).report.Indexed < uint64(p) {
			ids = append(ids, string(m.ID))
		}
	}
	if ids != nil {
		n.exchange.now()
	}
	return ids
}
