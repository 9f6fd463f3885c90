package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// viewTries manages the attempts at a call that needs a node's views. Here ErrTimeout and
// ErrUnavailable have a second meaning, which a retry does not cure: the query is too slow, or
// the node builds the view, or keeps none. They have that meaning if the node can answer an
// ordinary read.
type viewTries struct {
	tries
	consistency firn.Consistency
	began       time.Time
	watches     bool     // ErrBusy means that the node has too many, which may last for days
	patient     bool     // wait for views that are unavailable, as for a node that is down
	refusals    []string // for each time that views were unavailable, the node's address
}

func (c *Client) newViewTries(consistency firn.Consistency, pinned string) *viewTries {
	return &viewTries{tries: c.newTries(local(consistency), pinned), consistency: consistency, began: time.Now()}
}

// askViews makes attempts until one succeeds or another is useless.
func askViews[T any](ctx context.Context, t *viewTries, attempt func(*tries) (T, error)) (none T, _ error) {
	if err := ctx.Err(); err != nil {
		return none, err
	}
	for {
		answer, err := attempt(&t.tries)
		if err == nil {
			return answer, nil
		}
		if t.isFinal(ctx, err) {
			return none, err
		}
		if !t.again(ctx, err) {
			return none, t.failure(ctx, err, &request{})
		}
		t.avoidRefusers()
	}
}

// isFinal reports whether the error is to be returned, although its kind allows a retry.
func (t *viewTries) isFinal(ctx context.Context, err error) bool {
	var e *firn.Error
	refused := errors.Is(err, firn.ErrUnavailable) || t.watches && errors.Is(err, firn.ErrBusy)
	switch {
	case !answered(err):
		return false
	case errors.As(err, &e) && e.Final:
		return true
	case errors.Is(err, firn.ErrTimeout):
		return t.nodeReads(ctx)
	case refused && !t.patient && t.nodeReads(ctx):
		t.refusals = append(t.refusals, t.address)
		if len(t.refusals) == 1 { // it may be from the last moment of an election
			return false
		}
		// A node that builds the view waits a little before it refuses, which adds up.
		slow := time.Since(t.began) > t.client.o.KeepAlive
		return slow || t.pinned != "" || !slices.ContainsFunc(t.candidates(), t.mayAnswer)
	}
	return false
}

// avoidRefusers makes the next attempt go to a node that may answer, if there is one.
func (t *viewTries) avoidRefusers() {
	if len(t.refusals) == 0 {
		return
	}
	if i := slices.IndexFunc(t.candidates(), t.mayAnswer); i >= 0 {
		t.count = i
	}
}

func (t *viewTries) mayAnswer(n target) bool {
	return !slices.Contains(t.refusals, n.address) && !t.client.node(n.address).isDown()
}

// nodeReads reports whether the node of the last attempt answers an ordinary read.
func (t *viewTries) nodeReads(ctx context.Context) bool {
	conn := t.client.node(t.address).usable()
	if conn == nil {
		return false
	}
	_, err := conn.probe(ctx, &wire.Head{Consistency: t.consistency})
	return err == nil
}
