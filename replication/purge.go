package replication

import (
	"context"
	"encoding/binary"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// Purging is how far a member has come with removing data from its files.
type Purging struct {
	Left   string `json:"left,omitempty"`   // what it still has to do, or why it has failed; "": it is done
	Later  bool   `json:"later,omitempty"`  // it can only continue after a later command
	Failed bool   `json:"failed,omitempty"` // it does no more until it is asked with a later position
}

// AskPurge asks a member, which may be this node, to remove from its files what was
// removed from the store at or before a position, and returns how far it has come. It
// is to be repeated until that is done.
func (n *Node) AskPurge(ctx context.Context, id string, through firn.Position) (p Purging, err error) {
	if id == n.o.ID {
		return n.o.Purge(through), nil
	}
	answer, err := n.askMember(ctx, id, callPurge, binary.BigEndian.AppendUint64(nil, uint64(through)))
	if err == nil {
		err = decode(answer, &p)
	}
	return p, err
}

// answerPurge handles callPurge on the peer port.
func (n *Node) answerPurge(_ context.Context, from string, body []byte) ([]byte, error) {
	if _, ok := n.member(from); !ok {
		return nil, firn.Errorf(firn.ErrUnavailable, "node %s is not a member, according to node %s", from, n.o.ID)
	}
	if len(body) != 8 {
		return nil, firn.Errorf(firn.ErrInvalid, "the position in a purge request is %d bytes, expected 8", len(body))
	}
	return encode(n.o.Purge(firn.Position(binary.BigEndian.Uint64(body)))), nil
}

// purgeLook is how often PurgeLog looks whether the log's old files are gone.
const purgeLook = 50 * time.Millisecond

// PurgeLog returns once no file of the log holds an entry that is in the log now.
// This needs a later command to be applied; see [Node.Advance].
func (n *Node) PurgeLog(ctx context.Context) error {
	last, err := n.o.Log.Purge()
	if err != nil {
		return err
	}
	n.purgeBegun.Store(int64(n.o.Elapsed()))
	n.purge.Store(last)
	defer n.purge.CompareAndSwap(last, 0)
	look := time.NewTicker(purgeLook)
	defer look.Stop()
	for {
		if done, err := n.o.Log.Purged(); done || err != nil {
			return err
		}
		select {
		case <-look.C:
		case <-n.closing:
			return errClosed
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Advance proposes a command that changes nothing, so that the members can remove
// the entries before it from their logs. Leader only.
func (n *Node) Advance(ctx context.Context) error {
	result, err := n.Propose(ctx, command.AppendItem(nil, &command.Version{To: n.o.Machine.ClusterVersion()}))
	if err == nil && result.Err != nil && !errors.Is(result.Err, firn.ErrInvalid) { // a higher version has just come
		err = result.Err
	}
	return err
}
