//go:build integration

package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/patience"
)

// following is firn subscribe, running.
type following struct {
	lines  *bufio.Scanner
	out    *io.PipeReader
	cancel context.CancelFunc // Ctrl-C
	status chan int
	err    bytes.Buffer
}

func (c *cli) follow(args ...string) *following {
	c.t.Helper()
	f := &following{status: make(chan int, 1)}
	ctx, cancel := context.WithCancel(c.t.Context())
	f.cancel = cancel
	out, in := io.Pipe()
	f.out, f.lines = out, bufio.NewScanner(out)
	console := c.console("", new(bytes.Buffer), &f.err)
	console.out = in
	go func() {
		f.status <- run(ctx, args, console)
		in.Close()
	}()
	c.t.Cleanup(func() {
		cancel()
		out.Close()
	})
	return f
}

// want ends the test unless the next line has this in it.
func (f *following) want(t *testing.T, part string) {
	t.Helper()
	if !f.lines.Scan() || !strings.Contains(f.lines.Text(), part) {
		t.Fatalf("got the line %q (%v), want %s in it; on stderr: %s", f.lines.Text(), f.lines.Err(), part, &f.err)
	}
}

// TestSubscribeFollows holds that events are printed when they come, however
// long that takes, and that Ctrl-C is a good end.
func TestSubscribeFollows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCLI(t)
		c.ok("append", "order-1", "--type", "T")
		f := c.follow("subscribe", "--category", "order", "--marks", "--timeout", "10s")
		f.want(t, `"position":1`)
		f.want(t, `"mark":"caught-up","at":1`)
		time.Sleep(time.Hour) // of the bubble's time, and nothing is wrong
		for n := 2; n < 5; n++ {
			c.ok("append", "order-1", "--type", "T")
			f.want(t, fmt.Sprintf(`"position":%d`, n))
		}
		c.ok("append", "cart-1", "--type", "T")
		f.want(t, `"mark":"checkpoint","at":5`)
		f.cancel()
		if f.lines.Scan() {
			t.Errorf("after Ctrl-C it printed %s", f.lines.Text())
		}
		if status := <-f.status; status != exitDone || f.err.Len() > 0 {
			t.Errorf("Ctrl-C ended it with exit status %d and %q on stderr", status, &f.err)
		}
	})
}

// TestSubscribePrintsForLong holds that --timeout counts only while nothing is
// there to print: neither printing what waits already is a lack of progress, nor
// is that nothing follows it.
func TestSubscribePrintsForLong(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &session{console: newCLI(t).console("", new(bytes.Buffer), new(bytes.Buffer)), patience: patience.New(t.Context(), 10*time.Second)}
		defer s.patience.Stop()
		s.ctx = s.patience.Context()
		messages := make(chan message, 2)
		messages <- message{}
		messages <- message{}
		for range cap(messages) {
			if _, err := s.nextMessage(messages, false); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute) // for which it is printed
		}
		if err := context.Cause(s.ctx); err != nil {
			t.Error(err)
		}
	})
}

// TestSubscribeEndsWithItsReader holds that a reader who has seen enough is no
// fault.
func TestSubscribeEndsWithItsReader(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	f := c.follow("subscribe", "order-1")
	c.ok("append", "order-1", "--type", "T")
	f.want(t, `"position":1`)
	f.out.Close()
	c.ok("append", "order-1", "--type", "T")
	if status := <-f.status; status != exitDone || f.err.Len() > 0 {
		t.Errorf("a closed pipe ended it with exit status %d and %q on stderr", status, &f.err)
	}
}

func TestSubscribeAtMissedEvents(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for range 3 {
		c.ok("append", "order-1", "--type", "T")
	}
	c.ok("truncate", "order-1", "--before", "2", "--yes")
	c.follow("subscribe", "--all", "--marks").want(t, `"began":"4.`)
	for _, excuse := range []string{"--accept-missed", "--began=4.1"} {
		c.follow("subscribe", "--all", "--from", "@2", excuse).want(t, `"position":3`)
		c.follow("read", "--follow", "--all", "--from", "@2", excuse).want(t, `"position":3`)
	}
	f := c.follow("subscribe", "--all", "--from", "@2")
	if status := <-f.status; status != exitOther || !strings.Contains(f.err.String(), "--accept-missed") {
		t.Errorf("exit status %d and %q on stderr", status, &f.err)
	}
}
