package replication

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// ProposeAudit replicates an append to [firn.AuditStream]. It is the only command that a
// follower passes on to the leader, because it has no client that could be redirected.
func (n *Node) ProposeAudit(ctx context.Context, item []byte) (err error) {
	if _, leader := n.raft.LeaderWithID(); leader != "" && string(leader) != n.o.ID {
		_, err = n.askMember(ctx, string(leader), callAudit, item)
	} else {
		_, err = n.answerAudit(ctx, n.o.ID, item)
	}
	return err
}

// answerAudit handles callAudit on the peer port.
func (n *Node) answerAudit(ctx context.Context, from string, body []byte) ([]byte, error) {
	if _, ok := n.member(from); !ok {
		return nil, n.notMember(from)
	}
	item, _ := command.ParseItem(body)
	if a, ok := item.(*command.Append); !ok || len(a.Writes) != 1 || string(a.Writes[0].Stream) != firn.AuditStream {
		return nil, firn.Errorf(firn.ErrInvalid, "node %s forwarded a command that is not an append to %s", from, firn.AuditStream)
	}
	result, err := n.Propose(ctx, body)
	if err == nil && result.Err != nil {
		err = result.Err
	}
	return nil, err
}
