//go:build integration

package servertest_test

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/dump"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestPurge has three voters and a read replica forget a person, while one voter is
// down. It is named, and the files of the others hold nothing of the person: neither
// the event, nor a state, nor what a consumer said about it. The next purge, with all
// of them, completes it.
func TestPurge(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testPurge)
}

func testPurge(t *testing.T) {
	const down, replica = 2, 3
	var join string
	c := servertest.StartWith(t, 4, func(i int, config *server.Config) {
		if config.Bootstrap = config.Bootstrap[:replica]; i == 0 {
			join = config.Listen.Client
		} else if i == replica {
			config.Bootstrap, config.Join, config.Replica = nil, join, true
		}
	})
	db := c.Dial()
	secret := []string{rand.Text(), rand.Text(), rand.Text()} // tables are compressed, but not what is random
	personal(t, db, secret)
	for i := range 4 {
		awaitApplied(t, db, c.Address(i))
		for _, text := range secret {
			if !inFiles(t, c.Dir(i), text) {
				t.Fatalf("what is to be purged was never in a file of %s", c.Dir(i))
			}
		}
	}
	c.Stop(down)
	c.AwaitLeader()
	if _, err := db.Change(t.Context(), "person-78", firn.Exists, firn.Tombstone{}); err != nil {
		t.Fatal(err)
	}
	purge := func(want ...string) {
		t.Helper()
		done, err := db.Purge(t.Context(), firn.NewID(), nil)
		if err != nil {
			t.Fatal(err)
		}
		var left []string
		for _, m := range done.Members {
			if m.Left != "" {
				t.Log(m.ID, m.Left)
				left = append(left, m.ID)
			}
		}
		if len(done.Members) != 4 || !slices.Equal(left, want) {
			t.Fatalf("%+v; want something left on %q alone", done, want)
		}
	}
	clean := func(i int) {
		t.Helper()
		for _, text := range secret {
			if inFiles(t, c.Dir(i), text) {
				t.Errorf("a file of node %d still holds what was purged", i)
			}
		}
	}
	purge("n3")
	for _, i := range []int{0, 1, replica} {
		clean(i)
	}
	if !inFiles(t, c.Dir(down), secret[0]) {
		t.Error("the node that was down holds nothing any more")
	}

	c.Run(down)
	c.AwaitReady()
	purge()
	for i := range 4 {
		clean(i)
		c.Stop(i)
		err := server.DumpDir(t.Context(), c.Dir(i), server.DumpOptions{Engine: true, Raft: true, PayloadMax: 1 << 20}, func(l *dump.Line) error {
			for _, text := range secret {
				if bytes.Contains(l.AppendText(nil), []byte(text)) {
					t.Errorf("node %d: %s", i, l.AppendText(nil))
				}
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}

// personal stores data about a person: an event, a state, and the reason of a failure.
func personal(t *testing.T, db *client.Client, secret []string) {
	t.Helper()
	ctx := t.Context()
	if _, err := db.CreateGroup(ctx, firn.Group{Name: "mail", Category: "person"}); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Append(ctx, firn.To("person-78", firn.None, firn.Draft{Type: "Registered", Data: []byte(secret[0]), ContentType: "text/plain"})); err != nil {
		t.Fatal(err)
	}
	if err := db.SaveSnapshot(ctx, firn.Snapshot{Stream: "person-78", Fold: "person", Version: firn.FoldVersion{1}, State: []byte(secret[1])}); err != nil {
		t.Fatal(err)
	}
	consumer, err := db.Consume(ctx, "mail", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	for d, err := range consumer.Deliveries(ctx) {
		if err == nil {
			err = consumer.Settle(ctx, firn.Settlement{Token: d.Token, Outcome: firn.Park, Reason: secret[2]})
		}
		if err != nil {
			t.Fatal(err)
		}
		break
	}
	// Whoever has this event has the answer above.
	if _, err := db.Append(ctx, firn.To("order-42", firn.None, firn.Draft{Type: "OrderPlaced"})); err != nil {
		t.Fatal(err)
	}
}

func awaitApplied(t *testing.T, db *client.Client, address string) {
	t.Helper()
	head, _, err := db.Head(t.Context(), firn.Consistency{})
	if err != nil {
		t.Fatal(err)
	}
	near := servertest.Dial(t, address, client.Options{})
	if _, _, err := near.Head(t.Context(), firn.Consistency{AtLeast: head}); err != nil {
		t.Fatal(err)
	}
}

// inFiles reports whether a file in a directory holds a text.
func inFiles(t *testing.T, dir, text string) (found bool) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if err != nil || entry.IsDir() || entry.Name() == "ballast" {
			return nil // just removed
		}
		b, err := os.ReadFile(path)
		found = found || err == nil && testenv.HasRemnant(b, text)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}
