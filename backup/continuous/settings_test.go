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

func TestShorterRetentionWaits(t *testing.T) {
	t.Parallel()
	for name, agree := range map[string]func(*cluster){
		"for a day":          func(c *cluster) { c.pass(2 * time.Hour) },
		"for a confirmation": func(c *cluster) { must(c.db.ConfirmBucket(c.t.Context(), false, nil)) },
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				c := newWorld(t).start(1)
				c.nextBase()
				bases := c.names("/bases/")
				c.restartWith(0, func(b *server.Bucket) { b.Keep = time.Minute })
				c.awaitWarning("1 minute, although the cluster keeps backups for 3 days")
				c.awaitWarning("are deleted")
				must(c.db.ConfirmBucket(t.Context(), true, nil))
				c.pass(23 * time.Hour)
				c.restartWith(0, func(*server.Bucket) {})
				c.backedUp()
				time.Sleep(time.Second)
				c.wantObjects(bases, "the day has not passed")
				agree(c)
				c.awaitDeleted(bases[0])
				c.wantWhole()
			})
		})
	}
}

func TestForgottenBucketIsReported(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx := newWorld(t).start(3), t.Context()
		c.rounds(1)
		testenv.Await(t, "the claim", func() bool { return c.names("/claim.") != nil })
		time.Sleep(time.Second)
		c.restartWith(2, func(b *server.Bucket) { *b = server.Bucket{} })
		for address, want := range map[string]string{"n1:7400": "the member n3 has no --bucket", "n3:7400": "this node has no --bucket"} {
			testenv.Await(t, want, func() bool {
				return strings.Contains(strings.Join(must(c.db.Status(ctx, address)).Warnings, "\n"), want)
			})
		}
		testenv.AwaitSuccess(t, "n3 to lead", func() error { return c.db.Transfer(ctx, "n3") })
		if e := c.erase(firn.EraseRequest{Stream: "s-1", Purge: true}); e.BackupsUntil.Before(c.now().Add(72 * time.Hour)) {
			t.Errorf("the erasure says that backups have the values until %v", e.BackupsUntil)
		}
		_, err := c.db.ConfirmBucket(ctx, false, nil)
		c.wantError(err, firn.ErrConflict, "differ from the leader's")
		for i := range 2 {
			c.restartWith(i, func(b *server.Bucket) { *b = server.Bucket{} })
		}
		time.Sleep(3 * time.Second) // for the members' reports
		must(c.db.ConfirmBucket(ctx, false, nil))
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
		c.awaitWarning("--bucket-keep of 1 minute applies from")
		if until := must(c.db.Purge(t.Context(), firn.ID{}, nil)).Bucket.Until; until.Before(c.now().Add(23 * time.Hour)) {
			t.Errorf("a purge says that the backups expire at %v", until)
		}
		c.pass(23 * time.Hour)
		c.backedUp()
		time.Sleep(time.Second)
		c.wantObjects(bases, "the day has not passed")
		must(c.db.ConfirmBucket(t.Context(), false, nil))
		c.awaitDeleted(bases[0])
		c.wantWhole()
	})
}
