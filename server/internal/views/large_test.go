//go:build integration

package views_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// SQLite writes pages in another order once its cache is full. The writer's is the largest, with 32 MiB.
const (
	largeEvents = 360
	largeBytes  = largeEvents * bulkyBytes
)

// startLarge starts a node with the view bulky, in a file that is larger than every cache.
func startLarge(t *testing.T) *node {
	n := start(t)
	n.define(bulky)
	n.addBulk(largeEvents)
	n.wantLarge()
	if bytes := n.view("bulky").Bytes; bytes < 33<<20 {
		t.Fatalf("the view has only %d bytes", bytes)
	}
	return n
}

// wantLarge reads every version of bulky.
func (n *node) wantLarge() {
	n.t.Helper()
	n.want("SELECT count(*), sum(length(text)) FROM bulky_history", fmt.Sprintf("[[%d,%d]]", largeEvents, largeBytes))
}

func (n *node) awaitFileBelow(bytes uint64) {
	n.t.Helper()
	testenv.Await(n.t, "the file to shrink", func() bool {
		info, err := os.Stat(filepath.Join(n.viewsDir(), "views.db"))
		return err == nil && uint64(info.Size()) < bytes
	})
}

func TestPurgeOfALargeFile(t *testing.T) {
	t.Parallel()
	n, secret := startLarge(t), rand.Text()
	n.define(loans + "indexes: [member]\nsearch: [member]")
	n.append("loan-1", lent("ann"))
	n.append("loan-2", lent(secret))
	n.want("SELECT count(*) FROM loans", "[[2]]")
	erasure := must(n.dial().Erase(t.Context(), firn.EraseRequest{Stream: "loan-2", Purge: true}))
	if names := n.filesWith(secret); names != nil || !erasure.Purged() {
		t.Errorf("the secret is in %v, and the erasure is purged: %v", names, erasure.Purged())
	}
	n.close()
	n.open()
	n.wantLarge()
	n.want("SELECT _key FROM loans WHERE member = 'ann'", `[["loan-1"]]`)
}

func TestUpgradeOfALargeFile(t *testing.T) {
	t.Parallel()
	n := startLarge(t)
	n.closeWithOldBuild("")
	n.open()
	testenv.Await(t, "the new build", func() bool { v := n.view("bulky"); return v.Version > 0 && !v.Outdated })
	n.awaitFileBelow(largeBytes * 5 / 4) // the old build's space is reclaimed
	n.wantLarge()
}

// Such a file, from release 0.3, is copied.
func TestReclaimingInALargeFileThatCannotShrink(t *testing.T) {
	t.Parallel()
	n := startLarge(t)
	n.close()
	old := must(sqlite3.Open(filepath.Join(n.viewsDir(), "views.db")))
	check(old.CreateCollation(sqlfunc.Instant, sqlfunc.CompareInstants))
	check(old.Exec("PRAGMA auto_vacuum = NONE; VACUUM; CREATE TABLE gone AS SELECT zeroblob(10e6); DROP TABLE gone"))
	check(old.Close())
	n.open()
	n.awaitFileBelow(largeBytes + 5e6)
	n.wantLarge()
}
