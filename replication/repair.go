package replication

import (
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// If a machine's data is damaged, an image of the leader repairs it, as if the
// replica were too far behind. Raft on this node receives the image, and it
// replaces the data when the replica is opened again. The log is undamaged, so
// term, vote and entries are kept. The node continues to vote and to store
// entries until the image arrives.
//
// But such a node should not lead. If the machine can still read its undamaged
// data, the node transfers leadership as soon as another member can lead. It
// may become the leader only if no other member can. If the machine's data
// could not be opened at all ([Options.Lost]), the node never asks for a vote.

// Damaged sets what is damaged in the machine's data. nil means that nothing
// is.
func (n *Node) Damaged(what error) {
	if what == nil {
		n.damage.Store(nil)
		return
	}
	text := what.Error()
	if n.damage.Swap(&text) == nil {
		n.exchange.now()
	}
}

// applyFailed handles an entry that could not be applied. If the machine's data
// is damaged, the node does not have to stop, because the data can be replaced.
func (n *Node) applyFailed(err error) {
	if n.o.OnDamage == nil || !errors.Is(err, firn.ErrDamaged) {
		n.fatal(err)
		return
	}
	n.log.Error("an entry cannot be applied, since this node's data is corrupt", "repair", "store", "error", err)
	n.Damaged(err)
	n.transport.bar(gateRestart)
	go n.o.OnDamage(err)
}

// damaged describes the known damage, or returns "".
func (n *Node) damaged() string {
	if text := n.damage.Load(); text != nil {
		return *text
	}
	return ""
}

// RequestImage asks the leader for an image to replace the machine's data. It
// returns once the leader has agreed to send one. When the image was received,
// Options.OnRestart is called. RequestImage may be repeated at any time.
func (n *Node) RequestImage(ctx context.Context) error {
	if _, leads := n.leading(); leads {
		if err := n.Transfer(ctx, ""); err != nil {
			return err
		}
	}
	addr, id := n.raft.LeaderWithID()
	if id == "" || string(id) == n.o.ID {
		return firn.Errorf(firn.ErrUnavailable, "there is no leader to send a full copy")
	}
	_, err := n.o.Port.Call(ctx, string(id), string(addr), callImage, nil)
	return err
}

// answerImage handles callImage on the peer port.
func (n *Node) answerImage(_ context.Context, from string, _ []byte) ([]byte, error) {
	if err := n.mustLead(); err != nil {
		return nil, err
	}
	if what := n.damaged(); what != "" {
		return nil, firn.Errorf(firn.ErrUnavailable, "the leader %s has corrupt data too: %s", n.o.ID, what)
	}
	s, ok := n.member(from)
	if !ok {
		return nil, n.notMember(from)
	}
	select {
	case n.wanted <- s:
		return nil, nil
	default:
		return nil, firn.Errorf(firn.ErrBusy, "node %s is already sending a full copy; try again", n.o.ID)
	}
}

// AskLayer sends a question of this node's machine to another member's machine
// and returns the answer. Errors are those of the other machine or of
// [peer.Port.Fetch].
func (n *Node) AskLayer(ctx context.Context, id string, question []byte) ([]byte, error) {
	s, ok := n.member(id)
	if !ok {
		return nil, firn.Errorf(firn.ErrUnavailable, "node %s is not a member", id)
	}
	return n.o.Port.Fetch(ctx, id, n.addresses.of(id, string(s.Address)), callLayer, question)
}

// answerLayer handles callLayer on the peer port. Every member answers, even a
// damaged one, whose machine answers from its undamaged data.
func (n *Node) answerLayer(_ context.Context, from string, question []byte) ([]byte, error) {
	if _, ok := n.member(from); !ok {
		return nil, firn.Errorf(firn.ErrUnavailable, "node %s is not a member, according to node %s", from, n.o.ID)
	}
	return n.o.Machine.Layer(question)
}

// runImages sends the images that were requested, one at a time.
func (n *Node) runImages() {
	for {
		select {
		case to := <-n.wanted:
			n.log.Info("a member has asked for a full copy, since its data is corrupt", "member", to.ID)
			if err := n.sendImage(to); err != nil {
				n.log.Warn("cannot send a full copy", "member", to.ID, "error", err)
			}
		case <-n.closing:
			return
		}
	}
}

// sendImage sends an image, as the library does for a replica that is too far
// behind. The library would not send one to this replica, because it has all
// entries.
func (n *Node) sendImage(to raft.Server) error {
	term, leads := n.leading()
	if !leads {
		return n.notLeader()
	}
	image, err := n.images.Produce(n.ctx)
	if err != nil {
		return err
	}
	defer image.Data.Close()
	self := n.transport.EncodePeer(raft.ServerID(n.o.ID), n.transport.LocalAddr())
	request := raft.InstallSnapshotRequest{
		RPCHeader:       raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.o.ID), Addr: self},
		SnapshotVersion: raft.SnapshotVersionMax,
		Term:            term, Leader: self,
		LastLogIndex: image.Index, LastLogTerm: image.Term,
		Configuration: raft.EncodeConfiguration(image.Configuration), ConfigurationIndex: image.ConfigurationIndex,
		Size: image.Size,
	}
	var answer raft.InstallSnapshotResponse
	err = n.transport.InstallSnapshot(to.ID, to.Address, &request, &answer, image.Data)
	if err == nil && !answer.Success {
		err = firn.Errorf(firn.ErrUnavailable, "node %s rejected it in term %d", to.ID, answer.Term)
	}
	return err
}

// errLost is the reason why nothing is applied to an empty machine that
// replaces one that could not be opened.
var errLost = firn.Errorf(firn.ErrUnavailable, "this replica's data is corrupt; it waits for a full copy")
