//go:build integration

package replication

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// sender stands for Raft: each entry takes a while, the first part of it to be
// written here, and answers as told.
type sender struct {
	mu      sync.Mutex
	entries [][]string
	last    []byte // the entry that was built last
	flying  int
	most    int
	writing time.Duration
	took    time.Duration
	err     error
	stored  func()
}

type sentEntry struct {
	done  chan struct{}
	err   error
	items int
}

func (f *sentEntry) Error() error  { <-f.done; return f.err }
func (f *sentEntry) Index() uint64 { return 1 }
func (f *sentEntry) Response() any {
	return applied{results: make([]command.Result, f.items)}
}

func (s *sender) build(items [][]byte) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	var texts []string
	for _, it := range items {
		texts = append(texts, fmt.Sprintf("%.4s/%d", it, len(it)))
	}
	s.entries = append(s.entries, texts)
	s.last = bytes.Join(items, nil)
	return s.last
}

func (s *sender) send([]byte) raft.ApplyFuture {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flying++
	s.most = max(s.most, s.flying)
	f := &sentEntry{done: make(chan struct{}), err: s.err, items: len(s.entries[len(s.entries)-1])}
	writing, took := s.writing, s.took
	go func() {
		time.Sleep(writing)
		s.stored()
		time.Sleep(took - writing)
		s.mu.Lock()
		s.flying--
		s.mu.Unlock()
		close(f.done)
	}()
	return f
}

func newTestCoalescer(t *testing.T, s *sender, limit int64) *coalescer {
	c := &coalescer{limit: limit, build: s.build, send: s.send, note: func(error) {}, fail: func(err error) error { return err }, wake: make(chan struct{}, 1)}
	s.stored = c.stored
	done := make(chan struct{})
	t.Cleanup(func() { close(done) })
	go c.run(done)
	return c
}

// While two entries are on their way, what comes waits and goes together.
func TestItemsShareEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{took: time.Second}
		c := newTestCoalescer(t, s, 1<<20)
		var all sync.WaitGroup
		for i := range 6 {
			all.Go(func() {
				if _, err := c.propose(t.Context(), fmt.Appendf(nil, "it-%d", i)); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(time.Millisecond)
		}
		all.Wait()
		want := "[[it-0/4] [it-1/4] [it-2/4 it-3/4 it-4/4 it-5/4]]"
		if got := fmt.Sprint(s.entries); got != want {
			t.Errorf("entries %s, want %s", got, want)
		}
		if s.most != 2 {
			t.Errorf("%d entries were on their way at once", s.most)
		}
	})
}

// While an entry is yet to be written to this node's log, what comes waits and
// goes together: an entry of its own would have to wait for the log as well.
func TestItemsWaitForTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{writing: 100 * time.Millisecond, took: time.Second}
		c := newTestCoalescer(t, s, 1<<20)
		var all sync.WaitGroup
		for i := range 6 {
			all.Go(func() {
				if _, err := c.propose(t.Context(), fmt.Appendf(nil, "it-%d", i)); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(30 * time.Millisecond)
		}
		all.Wait()
		want := "[[it-0/4] [it-1/4 it-2/4 it-3/4] [it-4/4 it-5/4]]"
		if got := fmt.Sprint(s.entries); got != want {
			t.Errorf("entries %s, want %s", got, want)
		}
	})
}

// An entry of several items has at most 512 KiB, a larger item goes alone, and
// at most 4 MiB are on their way.
func TestEntrySizes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{took: time.Second}
		c := newTestCoalescer(t, s, 128<<20)
		sizes := []int{10, 10, 300 << 10, 200 << 10, 100 << 10, 8 << 20, 10, 3 << 20, 3 << 20}
		var all sync.WaitGroup
		for i, n := range sizes {
			all.Go(func() {
				if _, err := c.propose(t.Context(), []byte(fmt.Sprintf("it-%d", i)+strings.Repeat(".", n))); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(time.Millisecond)
		}
		all.Wait()
		want := "[[it-0/14] [it-1/14] [it-2/307204 it-3/204804] [it-4/102404] [it-5/8388612] [it-6/14] [it-7/3145732] [it-8/3145732]]"
		if got := fmt.Sprint(s.entries); got != want {
			t.Errorf("entries\n%s, want\n%s", got, want)
		}
	})
}

// What waits is bounded in bytes; a caller that gives up while its item waits
// has done nothing, one whose item is on its way does not know.
func TestGivingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{took: time.Second}
		c := newTestCoalescer(t, s, 100)
		item := make([]byte, 30)
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		answers := make([]error, 3)
		var all sync.WaitGroup
		for i := range answers {
			all.Go(func() { _, answers[i] = c.propose(ctx, item) })
			time.Sleep(time.Millisecond)
		}
		if _, err := c.propose(ctx, item); !errors.Is(err, firn.ErrBusy) {
			t.Errorf("over the limit: %v", err)
		}
		all.Wait()
		for i, want := range []firn.Kind{firn.ErrUnknown, firn.ErrUnknown, firn.ErrTimeout} {
			if !errors.Is(answers[i], want) {
				t.Errorf("caller %d was told %v, want %v", i, answers[i], want)
			}
		}
		if _, err := c.propose(t.Context(), make([]byte, itemBytesMax+1)); !errors.Is(err, firn.ErrTooLarge) {
			t.Errorf("an item that is too large: %v", err)
		}
		canceled, stop := context.WithCancel(t.Context())
		stop()
		if _, err := c.propose(canceled, item); err != context.Canceled {
			t.Errorf("canceled while waiting: %v", err)
		}
		time.Sleep(2 * time.Second)
		c.mu.Lock()
		defer c.mu.Unlock()
		if len(s.entries) != 2 || c.held != 0 || c.queue.length != 0 {
			t.Errorf("%d entries were sent, %d bytes and %d items are held", len(s.entries), c.held, c.queue.length)
		}
	})
}

// A caller who does not wait is told how it ended, once. Where it gives up while
// its item waits, that is not sent.
func TestProposeThen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{writing: time.Second, took: time.Second}
		c := newTestCoalescer(t, s, 1000)
		ctx, giveUp := context.WithCancel(t.Context())
		told := map[string][]error{}
		var mu sync.Mutex
		for _, one := range []struct {
			name string
			ctx  context.Context
		}{{"sent", ctx}, {"gone", ctx}, {"stays", t.Context()}} {
			c.proposeThen(one.ctx, []byte(one.name), func(_ command.Result, err error) {
				mu.Lock()
				defer mu.Unlock()
				told[one.name] = append(told[one.name], err)
			})
		}
		time.Sleep(time.Millisecond)
		giveUp()
		time.Sleep(time.Minute)
		c.stop(errClosed)
		c.abandon(errClosed)
		mu.Lock()
		defer mu.Unlock()
		if got, want := fmt.Sprint(told), "map[gone:[context canceled] sent:[<nil>] stays:[<nil>]]"; got != want {
			t.Errorf("told %s, want %s", got, want)
		}
		if got, want := fmt.Sprint(s.entries), "[[sent/4] [stay/5]]"; got != want || c.held != 0 {
			t.Errorf("entries %s, want %s; %d bytes are held", got, want, c.held)
		}
	})
}

// Stopping refuses what waits; abandoning answers what is on its way, whose
// future may never come.
func TestStopAndAbandon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{took: time.Hour}
		c := newTestCoalescer(t, s, 1000)
		answers := make([]error, 3)
		var all sync.WaitGroup
		for i := range answers {
			all.Go(func() { _, answers[i] = c.propose(context.Background(), []byte("item")) })
			time.Sleep(time.Millisecond)
		}
		c.stop(errClosed)
		start := time.Now()
		c.drain(time.Second)
		if took := time.Since(start); took != time.Second {
			t.Errorf("draining took %v", took)
		}
		c.abandon(firn.Errorf(firn.ErrUnknown, "shut down"))
		all.Wait()
		for i, want := range []firn.Kind{firn.ErrUnknown, firn.ErrUnknown, firn.ErrUnavailable} {
			if !errors.Is(answers[i], want) {
				t.Errorf("caller %d was told %v, want %v", i, answers[i], want)
			}
		}
		if _, err := c.propose(context.Background(), []byte("item")); !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("after stop: %v", err)
		}
		time.Sleep(2 * time.Hour) // the late answers come, and find nobody
	})
}

// The goroutine that applies a lone item answers it, once, and only with the result of its
// own entry.
func TestLoneItemIsAnsweredByTheApplier(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sender{took: time.Second}
		c := newTestCoalescer(t, s, 100)
		answers := make(chan uint64, 3)
		c.proposeThen(t.Context(), []byte("item"), func(r command.Result, _ error) { answers <- r.Version })
		c.answerLone(bytes.Clone(s.last), []command.Result{{Version: 1}}) // of an earlier leader
		c.answerLone(s.last, []command.Result{{Version: 2}})
		if len(answers) != 1 || <-answers != 2 {
			t.Error("the item did not get its own result at once")
		}
		time.Sleep(2 * s.took)
		c.mu.Lock()
		defer c.mu.Unlock()
		if len(answers) != 0 || c.held != 0 || c.flying != 0 {
			t.Errorf("after Raft's answer: %d more answers, %d bytes held, %d in flight", len(answers), c.held, c.flying)
		}
	})
}
