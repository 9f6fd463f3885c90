//go:build integration

package engine_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

// overtakenStore has the events a-1@0, b-1@0, a-1@1 and b-1@1, each in a layer of its own.
type overtakenStore struct {
	*enginetest.Store
	t *testing.T
}

var room = firn.Match{{Tags: []string{"room:1"}}}

func newOvertakenStore(t *testing.T) overtakenStore {
	s := overtakenStore{newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 1}})), t}
	for _, stream := range []string{"a-1", "b-1", "a-1", "b-1"} {
		s.add(stream)
	}
	return s
}

func (s overtakenStore) add(stream string) {
	if _, err := s.Append(s.t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Tags: room[0].Tags})); err != nil {
		s.t.Fatal(err)
	}
}

func (s overtakenStore) truncate(before firn.Revision) {
	if _, err := s.Change(s.t.Context(), "a-1", firn.Any, firn.Truncate{Before: before}); err != nil {
		s.t.Fatal(err)
	}
}

// watchedContext calls checked when a read checks it: after it has taken its state, and before each batch.
type watchedContext struct {
	context.Context
	checked func()
}

func (c watchedContext) Err() error {
	c.checked()
	return c.Context.Err()
}

// A read that a truncation overtakes before its first event shows a state that has existed.
func TestReadOvertakenAtItsStart(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		query firn.Query
		want  []firn.Position
	}{
		{firn.Query{Stream: "a-1"}, []firn.Position{3, 5}},
		{firn.Query{Category: "a"}, []firn.Position{3, 5}},
		{firn.Query{Match: room, Mark: new(firn.Mark)}, []firn.Position{2, 3, 4, 5}},
	} {
		s := newOvertakenStore(t)
		ctx := watchedContext{t.Context(), sync.OnceFunc(func() {
			s.add("a-1")
			s.truncate(1)
		})}
		var got []firn.Position
		for e, err := range s.Engine().Read(ctx, c.query, time.Now()) {
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, e.Position)
		}
		if !slices.Equal(got, c.want) || c.query.Mark != nil && c.query.Mark.At != 6 {
			t.Errorf("%+v: positions %v and mark %+v, want %v", c.query, got, c.query.Mark, c.want)
		}
	}
}

// Later, a read continues without the truncated events, unless a decision is to rest on it.
func TestReadOvertakenLater(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name   string
		mark   *firn.Mark
		before firn.Revision
		want   []firn.Position
		err    error
	}{
		{"without a mark", nil, 2, []firn.Position{1, 2, 4}, nil},
		{"with a mark", new(firn.Mark), 2, []firn.Position{1, 2}, firn.ErrConflict},
		{"with a mark, and nothing is left out", new(firn.Mark), 1, []firn.Position{1, 2, 3, 4}, nil},
	} {
		s := newOvertakenStore(t)
		var got []firn.Position
		var end error
		for e, err := range s.Engine().Read(t.Context(), firn.Query{Match: room, Mark: c.mark}, time.Now()) {
			if end = err; err != nil {
				break
			}
			if got = append(got, e.Position); len(got) == 2 {
				s.truncate(c.before)
			}
		}
		if !slices.Equal(got, c.want) || !errors.Is(end, c.err) {
			t.Errorf("%s: positions %v, then %v", c.name, got, end)
		}
	}
}
