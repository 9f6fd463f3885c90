//go:build integration

package servertest_test

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// holdOne creates a group, and deletes an event that it has yet to handle.
func holdOne(t *testing.T, db *client.Client, g firn.Group) {
	t.Helper()
	if _, err := db.CreateGroup(t.Context(), g); err != nil {
		t.Fatal(err)
	}
	append1(t, db, "order-1")
	if _, err := db.Change(t.Context(), "order-1", firn.Any, firn.Delete{}); err != nil {
		t.Fatal(err)
	}
}

// takeOne acknowledges a group's next event, and returns its stream.
func takeOne(t *testing.T, db *client.Client, group string) (string, error) {
	c, err := db.Consume(t.Context(), group, 1)
	if err != nil {
		return "", err
	}
	defer c.Close()
	for d, err := range c.Deliveries(t.Context()) {
		if err != nil {
			return "", err
		}
		return d.Event.Stream, c.Settle(t.Context(), firn.Settlement{Token: d.Token, Outcome: firn.Ack})
	}
	return "", nil
}

func TestPurgeLeavesHeldEvents(t *testing.T) {
	t.Parallel()
	c := servertest.Start(t, 3)
	db := c.Dial()
	holdOne(t, db, firn.Group{Name: "billing", Category: "order"})
	id := firn.NewID()
	if _, err := db.Purge(t.Context(), id, nil); !errors.Is(err, firn.ErrIncomplete) || !strings.Contains(err.Error(), "group billing (1)") {
		t.Errorf("a purge beside a held event: %v", err)
	}
	for node := range 3 {
		for {
			status, err := db.Status(t.Context(), c.Address(node))
			if err != nil {
				t.Fatal(err)
			}
			if h := status.Holds; len(h) == 1 && h[0].Name == "billing" && h[0].Events == 1 && h[0].Until.Sub(h[0].Since) == 7*24*time.Hour {
				break
			}
			time.Sleep(20 * time.Millisecond)
		}
	}
	if stream, err := takeOne(t, db, "billing"); stream != "order-1" || err != nil {
		t.Fatalf("the group delivers %q, %v", stream, err)
	}
	if done, err := db.Purge(t.Context(), id, nil); err != nil || done.Scavenged.Events != 1 {
		t.Errorf("the same purge after the event was handled: %+v, %v", done, err)
	}
}

// A follower that is near its reserve ends the holds that take a notable part of its space.
func TestHoldsNearTheReserve(t *testing.T) {
	t.Parallel()
	var free [3]atomic.Uint64
	const smallReserve = 1 << 20
	c := servertest.StartWith(t, 3, func(i int, c *server.Config) {
		free[i].Store(roomy)
		c.DiskReserve, c.DiskFree = smallReserve, func() (uint64, error) { return free[i].Load(), nil }
	})
	db := c.Dial()
	holdOne(t, db, firn.Group{Name: "small", Category: "order"})
	_, err := db.CreateGroup(t.Context(), firn.Group{Name: "large", Category: "scan"})
	if err == nil {
		_, err = db.Append(t.Context(), firn.To("scan-1", firn.Any, firn.Draft{Type: "T", ContentType: "text/plain", Data: make([]byte, smallReserve/10)}))
	}
	if err == nil {
		_, err = db.Change(t.Context(), "scan-1", firn.Any, firn.Delete{})
	}
	free[(c.AwaitLeader()+1)%3].Store(smallReserve * 3 / 2)
	var done wire.Scavenged
	for ; err == nil && done.Lost == nil; time.Sleep(100 * time.Millisecond) {
		done, err = db.Scavenge(t.Context(), firn.NewID(), nil)
	}
	if err != nil || len(done.Holds) != 1 || done.Holds[0].Name != "small" || !strings.HasSuffix(done.Lost[0], "because a disk was nearly full") {
		t.Errorf("the scavenge reports %+v, %v", done, err)
	}
}

func TestGroupStopsWhenItsHoldEnds(t *testing.T) {
	t.Parallel()
	for why, hold := range map[string]time.Duration{"after a hold of 1s": time.Second, "because the disk was full": 0} {
		t.Run(why, func(t *testing.T) {
			t.Parallel()
			c, disks := startWithDisks(t)
			db := c.Dial()
			g := firn.Group{Name: "billing", Category: "order", Hold: hold}
			holdOne(t, db, g)
			last := append1(t, db, "order-2")
			waited := make(chan error, 1)
			go func() {
				_, err := db.WaitGroup(t.Context(), "billing", last)
				waited <- err
			}()
			servertest.Agree(t, db, c.Address(0), c.Address(1), c.Address(2))
			setDisks := func(free uint64) {
				for i := range disks {
					disks[i].Store(free)
				}
			}
			if hold == 0 {
				setDisks(full)
			}
			for removed := uint64(0); removed == 0; time.Sleep(100 * time.Millisecond) {
				done, err := db.Scavenge(t.Context(), firn.NewID(), nil)
				if removed = done.Events; err != nil {
					t.Fatal(err)
				}
			}
			setDisks(roomy)

			wantStopped := func(what string, err error) {
				t.Helper()
				if lost := `1 event at position 2 (revision 0 of "order-1"), scavenged ` + why; !errors.Is(err, firn.ErrMissed) || !strings.Contains(err.Error(), lost) {
					t.Errorf("%s: %v; want %s", what, err, lost)
				}
			}
			wantStopped("a wait from before the loss", <-waited)
			if _, err := db.UpdateGroup(t.Context(), g); err != nil {
				t.Fatal(err)
			}
			_, err := takeOne(t, db, "billing")
			wantStopped("a consumer after an update", err)
			poll, err := http.Post("http://"+c.HTTP(c.AwaitLeader())+"/v1/groups/billing/take?wait=0s", "", nil)
			if err != nil {
				t.Fatal(err)
			}
			if _ = poll.Body.Close(); poll.StatusCode != http.StatusGone {
				t.Errorf("a poll gets %s", poll.Status)
			}
			if _, err := db.ResumeGroup(t.Context(), "billing"); err != nil {
				t.Fatal(err)
			}
			if stream, err := takeOne(t, db, "billing"); stream != "order-2" || err != nil {
				t.Errorf("the resumed group delivers %q, %v", stream, err)
			}
		})
	}
}
