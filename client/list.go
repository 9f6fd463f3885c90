package client

import (
	"context"
	"iter"

	"github.com/firndb/firn/server/wire"
)

// list is a call that is answered by frames of type L, each with some items of type T.
type list[L wire.Message, T any] struct {
	request
	question wire.Message
	items    func(L) []T

	// One of these lets [list.each] continue after a lost connection. rest returns the question
	// for what follows the n items that end with last, or nil if nothing does. compare gives
	// the order of a list that a node can only send from its beginning.
	rest    func(last T, n uint64) wire.Message
	compare func(a, b T) int
}

// all returns the whole list. After a lost connection it starts again.
func (l list[L, T]) all(ctx context.Context, c *Client) ([]T, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	t := c.newTries(l.local, l.address)
	for {
		all, err := l.collect(ctx, &t)
		if err == nil {
			return all, nil
		}
		if !t.again(ctx, err) {
			return nil, t.failure(ctx, err, &l.request)
		}
	}
}

// collect makes one attempt at the whole list.
func (l list[L, T]) collect(ctx context.Context, t *tries) (all []T, err error) {
	err = l.once(ctx, t, l.question, func(item T) bool {
		all = append(all, item)
		return true
	})
	return all, err
}

// each yields the items as they arrive, each one once, even if a connection is lost.
func (l list[L, T]) each(ctx context.Context, c *Client) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none, last T
		if err := ctx.Err(); err != nil {
			yield(none, err)
			return
		}
		var yielded uint64
		take := func(item T) bool {
			if yielded > 0 && l.compare != nil && l.compare(item, last) <= 0 {
				return true
			}
			last, yielded = item, yielded+1
			return yield(item, nil)
		}
		t := c.newTries(l.local, l.address)
		for question := l.question; ; {
			err := l.once(ctx, &t, question, take)
			if err == nil {
				return
			}
			if yielded > 0 && l.rest != nil {
				if question = l.rest(last, yielded); question == nil {
					return
				}
			}
			if yielded > 0 && t.local {
				t.pinned = t.address // another node may lag behind this one, and leave items out
			}
			if !t.again(ctx, err) {
				yield(none, t.failure(ctx, err, &l.request))
				return
			}
		}
	}
}

// once makes one attempt. It returns nil at the end of the list, or when take returns false.
func (l list[L, T]) once(ctx context.Context, t *tries, question wire.Message, take func(T) bool) error {
	f, err := t.begin(ctx, question.Kind(), wire.AppendBody(nil, question))
	if err != nil {
		return err
	}
	defer f.end()
	op := question.Kind().Operation()
	for {
		got, err := f.next(ctx, t.deadline)
		if err != nil || got.kind == op.Answer {
			return err
		}
		if got.kind != op.List {
			return unexpected(question.Kind(), &wire.Plain{Is: got.kind})
		}
		some, err := wire.Parse(got.kind, got.body)
		if err != nil {
			return err
		}
		for _, item := range l.items(some.(L)) {
			if !take(item) {
				return nil
			}
		}
		t.progress()
	}
}

// failed returns a sequence that has only an error.
func failed[T any](err error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		yield(none, err)
	}
}
