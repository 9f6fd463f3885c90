//go:build integration

package continuous_test

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

func (c *cluster) restartWith(i int, change func(*server.Bucket)) {
	c.stop(i)
	change(&c.configs[i].Bucket)
	if c.configs[i].Bucket.URL == "" {
		c.buckets[i] = nil
	}
	c.run(i)
}

func TestShorterRetentionWaitsForItsConfirmation(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.nextBase()
		bases := c.names("/bases/")
		c.restartWith(0, func(b *server.Bucket) { b.Keep = time.Minute })
		c.awaitWarning("1 minute, although the cluster keeps backups for 3 days")
		if effects := must(c.db.ConfirmBucket(t.Context(), true, nil)).Effects; !strings.Contains(strings.Join(effects, "\n"), "are deleted") {
			t.Errorf("the dry run says %q", effects)
		}
		c.pass(40 * time.Hour)
		time.Sleep(time.Second)
		c.restartWith(0, func(*server.Bucket) {})
		c.backedUp()
		time.Sleep(time.Second)
		c.wantObjects(bases, "nobody has confirmed the change")
		c.confirm()
		c.awaitDeleted(bases[0])
		c.wantWhole()
	})
}

func withoutBucket(b *server.Bucket) { *b = server.Bucket{} }

// wantRefusal checks that an append fails, with some words, and that reads continue.
func (c *cluster) wantRefusal(words ...string) {
	c.t.Helper()
	before, _, err := c.db.Head(c.t.Context(), firn.Consistency{})
	check(err)
	_, err = c.db.Append(c.t.Context(), firn.To("refused-1", firn.Any, firn.Draft{Type: "T"}))
	c.wantError(err, firn.ErrUnavailable, words...)
	if after, _, err := c.db.Head(c.t.Context(), firn.Consistency{}); err != nil || after != before {
		c.t.Errorf("the head was %d, and is %d: %v", before, after, err)
	}
}

func TestANodeWithoutTheBucketLeadsLast(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx := newWorld(t).start(3), t.Context()
		c.rounds(1)
		testenv.Await(t, "the claim", func() bool { return c.names("/claim.") != nil })
		time.Sleep(time.Second)
		c.restartWith(2, withoutBucket)
		c.restartWith(1, withoutBucket)
		for address, want := range map[string]string{"n1:7400": "the member n3 has no --bucket", "n3:7400": "this node has no --bucket"} {
			testenv.Await(t, want, func() bool {
				return strings.Contains(strings.Join(must(c.db.Status(ctx, address)).Warnings, "\n"), want)
			})
		}
		testenv.Await(t, "n1 to lead", func() bool { return c.leader() == "n1" })
		time.Sleep(2 * time.Second) // for the members' reports
		c.wantError(c.db.Transfer(ctx, "n3"), firn.ErrInvalid, "lacks the cluster's --bucket")

		c.stop(0) // which must cause no outage
		time.Sleep(2 * time.Second)
		c.write("person-1", firn.Draft{Type: "T"})
		if e := c.erase(firn.EraseRequest{Stream: "person-1", Purge: true}); e.BackupsUntil.Before(c.now().Add(72 * time.Hour)) {
			t.Errorf("the erasure says that backups have the values until %v", e.BackupsUntil)
		}
		c.run(0)
		testenv.Await(t, "n1 to lead again", func() bool { return c.leader() == "n1" })
		c.wantRestored(end, "", c.backedUp().position)

		c.restartWith(0, withoutBucket) // on a simulated disk, a node saves no flags
		time.Sleep(3 * time.Second)
		c.wantRefusal("no node has --bucket", "firn bucket confirm")
		c.confirm()
		c.append(1, "without backups")
		testenv.Await(t, "the warnings to end", func() bool { return c.warnings() == "" })
	})
}

func TestEmptiedPrefixStaysEncrypted(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.restartWith(0, func(b *server.Bucket) { b.KeyFile = "only the flag counts" })
		c.rounds(1)
		time.Sleep(time.Second)
		c.stop(0)
		check(c.bucket.Delete(t.Context(), c.names("")...))
		c.restartWith(0, func(b *server.Bucket) { b.KeyFile = "" })
		c.pass(48 * time.Hour)
		c.awaitBucketTrouble("no --bucket-key")
		if names := c.names(""); names != nil {
			t.Errorf("a node without the key has written %v", names)
		}
	})
}

func TestShorterRetentionWaitsAtTheUpgrade(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.nextBase()
		bases := c.names("/bases/")
		c.forgetClaims()
		c.configs[0].Bucket.Keep = time.Minute
		c.run(0)
		c.awaitWarning("--bucket-keep of 1 minute, although")
		if until := must(c.db.Purge(t.Context(), firn.ID{}, nil)).Bucket.Until; until.Before(c.now().Add(23 * time.Hour)) {
			t.Errorf("a purge says that the backups expire at %v", until)
		}
		c.pass(23 * time.Hour)
		c.backedUp()
		time.Sleep(time.Second)
		c.wantObjects(bases, "nobody has confirmed the change")
		must(c.db.ConfirmBucket(t.Context(), false, nil))
		c.awaitDeleted(bases[0])
		c.wantWhole()
	})
}
