//go:build integration

package servertest_test

import (
	"bytes"
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// A leader finds a command's id unused. Before it proposes the append, another leader stores another
// command with that id, and then the first one leads again.
func TestACommandIsCheckedAgainAfterAnotherLeader(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testACommandIsCheckedAgainAfterAnotherLeader)
}

func testACommandIsCheckedAgainAfterAnotherLeader(t *testing.T) {
	var pauses atomic.Bool
	paused, resume := make(chan struct{}), make(chan struct{})
	now := func() time.Time { // the check reads the clock once it has looked for the id
		if pauses.Load() && bytes.Contains(debug.Stack(), []byte("admitCommand")) && pauses.Swap(false) {
			close(paused)
			<-resume
		}
		return time.Now()
	}
	c := servertest.StartIn(t, 3, server.Surroundings{Now: now}, func(int, *server.Config) {})
	ctx, id, db := t.Context(), firn.NewID(), c.Dial()
	decide := func(db firn.Store, stream string, id firn.ID) error {
		w := firn.To(stream, firn.None, firn.Draft{ID: id, Type: "Opened"})
		w.Command = &firn.Command{ID: id, Target: firn.NameID(id, stream), Input: id}
		_, err := db.Append(ctx, w)
		return err
	}
	lead := func(i int) {
		testenv.Await(t, "the node leads", func() bool {
			return db.Transfer(ctx, fmt.Sprintf("n%d", i+1)) == nil && c.Leader() == i
		})
	}
	if err := decide(db, "account-0", firn.NewID()); err != nil {
		t.Fatal(err)
	}
	first, slow := c.AwaitLeader(), make(chan error, 1)
	stale := c.Dial()
	if err := decide(stale, "account-3", firn.NewID()); err != nil {
		t.Fatal(err)
	}
	pauses.Store(true)
	go func() { slow <- decide(db, "account-1", id) }()
	select {
	case <-paused:
	case err := <-slow:
		t.Fatalf("the check did not pause: %v", err)
	}
	lead((first + 1) % 3)
	fast := decide(stale, "account-2", id) // it asks the former leader first
	lead(first)
	close(resume)
	if err := <-slow; fast != nil || !errors.Is(err, firn.ErrIDReused) {
		t.Errorf("the faster command gives %v and the slower one %v, want nil and ErrIDReused", fast, err)
	}
}
