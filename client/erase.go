package client

import (
	"context"
	"errors"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Eraser = (*Client)(nil)

// Erase erases a stream or a subject; see [firn.Eraser]. All attempts use the same id, so a retry
// by the client is safe. An ErrUnknown has that id. [Options].Timeout does not limit the call
// while the node works on it.
func (c *Client) Erase(ctx context.Context, r firn.EraseRequest) (firn.Erasure, error) {
	return c.EraseWithProgress(ctx, r, nil)
}

// EraseWithProgress is like Erase. While the node works it calls progress, which may be nil: with
// zeros until a purge begins, and then with numbers of nodes.
func (c *Client) EraseWithProgress(ctx context.Context, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error) {
	if err := r.Check(); err != nil {
		return firn.Erasure{}, err
	}
	if r.ID.IsZero() {
		r.ID = firn.NewID()
	}
	for t := c.newTries(false, ""); ; {
		got, sent, err := withProgress(ctx, &t, &wire.Erase{Request: r}, progress)
		if err == nil {
			answer, err := answerOf[wire.Erased](wire.KindErase, got)
			if err != nil {
				return firn.Erasure{}, err
			}
			// For Firn 0.6: its nodes only list the findings.
			return answer.Erasure, answer.Erasure.Err()
		}
		if failed, ok := errors.AsType[*firn.Error](err); ok && failed.Erasure != nil {
			return *failed.Erasure, err
		}
		if !r.DryRun {
			t.note(err, sent)
		}
		if !t.again(ctx, err) {
			return firn.Erasure{}, t.failure(ctx, err, &request{kind: wire.KindErase, stream: r.Stream, ids: []firn.ID{r.ID}})
		}
	}
}

// Erasures yields all erasures, the oldest first; see [firn.Eraser].
func (c *Client) Erasures(ctx context.Context, consistency firn.Consistency) iter.Seq2[firn.Erasure, error] {
	return func(yield func(firn.Erasure, error) bool) {
		all, err := list[*wire.ErasureList, firn.Erasure]{
			request:  request{local: local(consistency)},
			question: &wire.Erasures{Consistency: consistency, Credit: c.o.credit(wire.KindErasures)},
			items:    func(l *wire.ErasureList) []firn.Erasure { return l.Erasures },
		}.all(ctx, c)
		if err != nil {
			yield(firn.Erasure{}, err)
			return
		}
		for _, e := range all {
			if !yield(e, nil) {
				return
			}
		}
	}
}
