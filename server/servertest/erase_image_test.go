//go:build integration

package servertest_test

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// imageCounter is a node's log. It counts the images that the node has received.
type imageCounter struct{ atomic.Int32 }

func (c *imageCounter) Write(line []byte) (int, error) {
	if strings.Contains(string(line), imageWords) {
		c.Add(1)
	}
	return len(line), nil
}

// A node that has confirmed its purge gets the files of a leader that could not clean them.
func TestImageOfUnpurgedLeader(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testImageOfUnpurgedLeader)
}

func testImageOfUnpurgedLeader(t *testing.T) {
	for !tryImageOfUnpurgedLeader(t) {
		t.Log("the node that was not to purge fell behind, and got clean files; trying again")
	}
}

func tryImageOfUnpurgedLeader(t *testing.T) bool {
	var images [3]imageCounter
	var logs [3]servertest.Log
	c := servertest.StartWith(t, 3, func(i int, config *server.Config) {
		shortLog(config)
		out := io.MultiWriter(&images[i], &logs[i], t.Output())
		config.Logger = slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug})).With("of", config.ID)
	})
	stopAll := func() {
		for i := range 3 {
			c.Stop(i)
		}
	}
	defer stopAll()
	p := newCustomer(t, c.Dial())
	first := c.AwaitLeader()
	dirty, receiver := (first+1)%3, (first+2)%3
	obstacle := filepath.Join(c.Dir(dirty), "engine", "data", "purged") // a purge fails if it cannot remove this
	p.check(os.RemoveAll(obstacle))
	p.check(os.MkdirAll(filepath.Join(obstacle, "in the way"), 0o700))
	p.erase(firn.EraseRequest{Subject: "customer:78"})
	p.erase(firn.EraseRequest{Stream: "person-78"})

	confirmed := func(e firn.Erasure) bool { return !e.Nodes[receiver].Purged.IsZero() }
	listed := func() (last firn.Erasure) {
		for e, err := range p.db.Erasures(t.Context(), firn.Consistency{}) {
			p.check(err)
			last = e
		}
		return last
	}
	lead := func(i int) { // an election may come at any time, so the result is looked at later
		_ = p.db.Transfer(t.Context(), listed().Nodes[i].ID)
	}
	for end := time.Now().Add(5 * time.Minute); ; {
		if time.Now().After(end) {
			t.Fatal("the node never got an image of the one that has not purged")
		}
		if !confirmed(listed()) && !confirmed(p.erase(firn.EraseRequest{Stream: "person-78", Purge: true})) {
			lead(first)
			continue
		}
		lead(dirty)
		applied := appliedOf(succeeds(p.db.Status(t.Context(), c.Address(receiver)))(t), receiver)
		c.Stop(receiver)
		fill(t, p.db, new(check.Ledger))
		testenv.Await(t, "the others to shorten their logs", func() bool { return allBeginBehind(&logs, receiver, applied) })
		before, had := term(t, c, dirty), images[receiver].Load()
		led := c.AwaitLeader() == dirty
		c.Run(receiver)
		c.AwaitReady()
		e := listed()
		if images[dirty].Load() > 0 {
			return false
		}
		if !led || images[receiver].Load() == had || term(t, c, dirty) != before {
			continue
		}
		// This leader records no confirmation while it has not purged.
		if confirmed(e) {
			t.Fatalf("the node is listed as clean: %+v", e.Nodes)
		}
		break
	}

	// After a start no node waits before it asks again.
	stopAll()
	if held := p.inFiles(c.Dir(dirty)); !slices.Contains(held, "an order") {
		t.Fatalf("the sender's files hold only %q", held)
	}
	p.check(os.RemoveAll(obstacle))
	for i := range 3 {
		c.Run(i)
	}
	c.AwaitReady()
	p.awaitPurged()
	stopAll()
	for i := range 3 {
		if held := p.inFiles(c.Dir(i)); held != nil {
			t.Errorf("the files of node %d hold the secrets of %q", i, held)
		}
	}
	return true
}

func term(t *testing.T, c *servertest.Cluster, node int) uint64 {
	status, err := c.Dial().Status(t.Context(), c.Address(node))
	if err != nil {
		t.Fatal(err)
	}
	return status.Term
}
