package peer

import (
	"context"
	"errors"

	"github.com/firndb/firn"
)

// RefusedError is the error of a handshake that either side has refused. It wraps a *firn.Error.
type RefusedError struct {
	Address  string
	Identity Identity // that the other node has shown; zero: none

	reason *firn.Error
}

func (e *RefusedError) Error() string { return e.reason.Error() }
func (e *RefusedError) Unwrap() error { return e.reason }

// Identify returns the cluster and history of whichever node listens at an address, also if it
// refuses this one. It has no effect on that node.
func (p *Port) Identify(ctx context.Context, addr string) (Identity, error) {
	conn, theirs, err := p.shakeHands(ctx, "", addr, purposeNotice)
	if err == nil {
		_ = conn.Close() // nothing was written
	}
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return refused.Identity, nil
	}
	return theirs, err
}

// IsOtherHistoryThan reports whether two nodes are known to be of one cluster and of two histories.
func (id Identity) IsOtherHistoryThan(other Identity) bool {
	return id.Cluster == other.Cluster && differ(id.History, other.History)
}

// IsUnknownCall reports whether a node has accepted the connection, but has no handler for the
// call. It has not opened its data yet.
func IsUnknownCall(err error) bool {
	return errors.Is(err, firn.ErrUnsupported) && !errors.As(err, new(*RefusedError))
}
