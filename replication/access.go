package replication

import (
	"bytes"
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/peer"
)

// Access is what a node tells the other members about who can use it. It is only passed on, in each
// report, so it must be small.
type Access struct {
	Required bool `json:"required,omitempty"` // it admits only users, even while there are none

	// These are about its identity providers, and may name them.
	ReloadError     string   `json:"reload_error,omitempty"` // "": the last reload succeeded
	Warnings        []string `json:"warnings,omitempty"`     // must not be changed
	WarningsOmitted int      `json:"warnings_omitted,omitempty"`
}

func (s *Self) access() Access {
	if s.Access == nil {
		return Access{}
	}
	return s.Access()
}

// CloseMembers makes every member stop serving on its own while it knows no user; see [Self.Close]. It
// precedes the first user, so that a member which misses that entry is not left open. A member that
// always requires users may be down.
func (n *Node) CloseMembers(ctx context.Context) error {
	var open []string
	for _, m := range n.others() {
		switch p := n.exchange.peer(m.ID); {
		case p.report.Access.Required:
		case p.up:
			open = append(open, m.ID)
		default:
			n.exchange.now() // it may have started since the last round
			return errStaysOpen(m.ID, "it is down")
		}
	}
	for _, mode := range []byte{closeProbe, closeNow} { // so that a refusal rarely leaves members closed
		for _, id := range open {
			if err := n.closeMember(ctx, id, mode); err != nil {
				return errStaysOpen(id, err.Error())
			}
		}
	}
	if len(n.others()) == 0 || n.o.Self.Close == nil {
		return nil
	}
	return n.o.Self.Close()
}

// The bodies of callClose.
const (
	closeProbe = 0
	closeNow   = 1
)

func (n *Node) closeMember(ctx context.Context, id string, mode byte) error {
	ctx, cancel := context.WithTimeout(ctx, 2*n.exchangeTimeout())
	defer cancel()
	_, err := n.askMember(ctx, id, callClose, []byte{mode})
	if peer.IsUnknownCall(err) && n.exchange.peer(id).up { // release 0.6, which can only be seen to be up
		return nil
	}
	return err
}

// answerClose handles callClose on the peer port.
func (n *Node) answerClose(_ context.Context, from string, body []byte) ([]byte, error) {
	if _, ok := n.member(from); !ok {
		return nil, firn.Errorf(firn.ErrUnavailable, "node %s is not a member, according to node %s", from, n.o.ID)
	}
	if n.o.Self.Close == nil || !bytes.Equal(body, []byte{closeNow}) {
		return nil, nil
	}
	return nil, n.o.Self.Close()
}

func errStaysOpen(id, why string) error {
	return firn.Errorf(firn.ErrUnavailable, "the first user was not created, because node %s would miss it and serve local reads to anyone (%s); start that node, or if it is lost, run firn cluster remove %[1]s", id, why)
}
