package task

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type fakeRaft struct {
	term      uint64 // 0: another node leads
	afterRead uint64 // the term once ReadIndex has returned
	readErr   error
}

func (r *fakeRaft) Leadership() (uint64, <-chan struct{}, error) {
	if r.term == 0 {
		return 0, nil, errors.New("n2 leads")
	}
	return r.term, nil, nil
}

func (r *fakeRaft) ReadIndex(context.Context) error {
	r.term = r.afterRead
	return r.readErr
}

func TestWhileLeading(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var raft fakeRaft
		var story strings.Builder
		follow := WhileLeading("leadership", &raft, func(ctx context.Context, term uint64) {
			fmt.Fprintf(&story, "[begin %d]", term)
			<-ctx.Done()
			time.Sleep(time.Second)
			fmt.Fprintf(&story, "[end %d: %v]", term, context.Cause(ctx))
		})
		ctx, cancel := context.WithCancel(t.Context())
		for i, c := range []struct {
			raft fakeRaft
			want string
			err  error
		}{
			{fakeRaft{}, "", nil},
			{fakeRaft{1, 1, errStep}, "", errStep},
			{fakeRaft{1, 0, errStep}, "", nil},
			{fakeRaft{2, 3, nil}, "", nil},
			{fakeRaft{3, 3, nil}, "[begin 3]", nil},
			{fakeRaft{3, 3, nil}, "", nil},
			{fakeRaft{5, 5, nil}, "[end 3: leadership has changed; try again][begin 5]", nil},
			{fakeRaft{}, "[end 5: n2 leads]", nil},
			{fakeRaft{7, 7, nil}, "[begin 7]", nil},
		} {
			raft = c.raft
			_, err := follow.Step(ctx)
			synctest.Wait()
			if story.String() != c.want || !errors.Is(err, c.err) {
				t.Errorf("step %d: %q, %v; want %q, %v", i, story.String(), err, c.want, c.err)
			}
			story.Reset()
		}
		cancel()
		follow.Close()
		if want := "[end 7: context canceled]"; story.String() != want {
			t.Errorf("after Close: %q, want %q", story.String(), want)
		}
	})
}
