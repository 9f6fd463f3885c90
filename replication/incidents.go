package replication

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// An incident is something that an operator must see even after it has ended. It cannot be in the
// replicated log, because there may be no leader, or two. So each node keeps the incidents on its
// disk, and passes them on in its report. Of two with the same key the higher Number wins, and then
// the one that is dismissed.
type incident struct {
	Kind      incidentKind `json:"kind"`
	Node      string       `json:"node"`
	Number    uint64       `json:"number,omitempty"`
	Dismissed bool         `json:"dismissed,omitempty"`

	From string `json:"from,omitempty"` // a move's old address
	Text string `json:"text,omitempty"` // what to show for a twin or a conflict

	// Of a recovery; see recovered.go.
	ID      firn.ID `json:"id,omitzero"`
	History firn.ID `json:"history,omitzero"` // the one that it has ended
	Disk    firn.ID `json:"disk,omitzero"`    // of Node
}

type incidentKind string

const (
	incidentMove     incidentKind = "move"
	incidentTwin     incidentKind = "twin"
	incidentConflict incidentKind = "conflict"
	incidentRecovery incidentKind = "recovery"
)

var nameIncidents = []byte("FirnIncidents")

func (i incident) key() string {
	if i.Kind == incidentRecovery {
		return string(i.Kind) + " " + i.ID.String()
	}
	return string(i.Kind) + " " + i.Node
}

func (n *Node) listIncidents() []incident {
	all := *n.incidents.stored.Load()
	list := make([]incident, 0, len(all))
	for _, key := range slices.Sorted(maps.Keys(all)) {
		list = append(list, all[key])
	}
	return list
}

func (n *Node) changeIncidents(edit func(map[string]incident)) {
	before := n.incidents.stored.Load()
	n.incidents.update(edit)
	if n.incidents.stored.Load() != before {
		n.publishRecoveries()
		n.exchange.now()
	}
}

func (n *Node) mergeIncidents(theirs []incident) {
	if len(theirs) == 0 {
		return
	}
	n.changeIncidents(func(all map[string]incident) {
		for _, i := range theirs {
			ours, isKnown := all[i.key()]
			isNewer := !isKnown || i.Number > ours.Number || i.Number == ours.Number && i.Dismissed
			if isNewer && n.isRelevant(i) {
				all[i.key()] = i
			}
		}
	})
}

// isRelevant reports false for the incidents of a node that was removed.
func (n *Node) isRelevant(i incident) bool {
	_, isMember := n.member(i.Node)
	return isMember || i.Kind == incidentRecovery
}

// raise records an incident, unless the same is open already.
func (n *Node) raise(i incident) {
	if !n.isRelevant(i) {
		return
	}
	n.changeIncidents(func(all map[string]incident) {
		before, isKnown := all[i.key()]
		if !isKnown || before.Dismissed || before.From != i.From {
			i.Number = before.Number + 1
			all[i.key()] = i
		}
	})
}

func (n *Node) noteConflict(other *report) {
	if n.failure() != nil || !n.knowsLeader() { // only the side that continues reports the other
		return
	}
	n.raise(incident{Kind: incidentConflict, Node: other.ID, Text: fmt.Sprintf(
		"node %s at %s has committed entries, up to index %d, that differ from the cluster's. Keep its data directory: it may hold the only copy of acknowledged events",
		other.ID, other.Peer, other.Tip.Index)})
}

// incidentWarnings describes the twins and conflicts that nobody has dismissed.
func (n *Node) incidentWarnings() (all []string) {
	for _, i := range n.listIncidents() {
		if i.Text != "" && !i.Dismissed {
			all = append(all, fmt.Sprintf("%s. To clear this warning, run firn cluster dismiss %s", i.Text, i.Node))
		}
	}
	return all
}

// movedFrom returns the address that a member has left, until that is dismissed.
func (n *Node) movedFrom(m member) string {
	if n.addresses.of(m.ID, m.Peer) != m.Peer && !isPlaceholderAddress(m.Peer) {
		return m.Peer // the move is not recorded yet
	}
	if i := n.incidents.get(incident{Kind: incidentMove, Node: m.ID}.key()); !i.Dismissed && i.From != m.Peer {
		return i.From
	}
	return ""
}

// Dismiss clears a member's move and the warnings about its twin or its conflict, on all nodes.
func (n *Node) Dismiss(ctx context.Context, id string) error {
	if _, ok := n.member(id); !ok {
		return firn.Errorf(firn.ErrNotFound, "node %q is not a member; the members are %s", id, names(n.members()))
	}
	return n.dismiss(ctx, func(i incident) bool { return i.Node == id && i.Kind != incidentRecovery })
}

// dismiss exchanges incidents before and after, so that it does not matter which node is asked.
func (n *Node) dismiss(ctx context.Context, matches func(incident) bool) error {
	if err := n.awaitExchange(ctx); err != nil {
		return err
	}
	n.changeIncidents(func(all map[string]incident) {
		for key, i := range all {
			if matches(i) {
				i.Dismissed = true
				all[key] = i
			}
		}
	})
	return n.awaitExchange(ctx)
}

// awaitExchange returns when an exchange has ended that began after the call.
func (n *Node) awaitExchange(ctx context.Context) error {
	const rounds = 2 // the current one may have begun before
	look := time.NewTicker(n.o.Timing.Heartbeat / 30)
	defer look.Stop()
	for end := n.exchange.rounds.Load() + rounds; n.exchange.rounds.Load() < end; {
		if err := n.serving(); err != nil {
			return err
		}
		n.exchange.now()
		select {
		case <-look.C:
		case <-ctx.Done():
			return firn.Errorf(firn.ErrUnknown, "the other nodes were not notified in time (%v); try again", ctx.Err())
		}
	}
	return n.serving()
}
