//go:build integration

package views_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// corruptCopy changes a page of a rewrite's copy, if that page is written yet.
func (n *node) corruptCopy() {
	const offset = 500_000
	f, err := os.OpenFile(filepath.Join(n.viewsDir(), "views.db.new"), os.O_WRONLY, 0)
	if err != nil {
		return
	}
	defer f.Close()
	if must(f.Stat()).Size() > 2*offset {
		must(f.WriteAt([]byte("rot"), offset))
	}
}

func TestABadCopyDoesNotReplaceTheFile(t *testing.T) {
	t.Parallel()
	for _, lasts := range []bool{false, true} {
		t.Run(fmt.Sprint("the fault lasts: ", lasts), func(t *testing.T) {
			t.Parallel()
			n, secret := start(t), rand.Text()
			var corrupts atomic.Bool
			n.close()
			n.config.DiskFree = func() (uint64, error) { // which the copy asks after each MiB
				if corrupts.Load() {
					n.corruptCopy()
				}
				return 1 << 40, nil
			}
			n.open()
			n.define(bulky)
			n.define(loans)
			n.addBulk(40)
			n.append("loan-1", lent(secret))
			n.append("loan-2", lent("ann"))
			n.want("SELECT count(*) FROM loans, bulky", "[[2]]")
			path, old := filepath.Join(n.viewsDir(), "views.db"), filepath.Join(t.TempDir(), "old")
			check(os.Link(path, old)) // so that a new file cannot get its number
			purge := func(stream string) (left string) {
				n.change(stream, firn.Tombstone{})
				return must(n.dial().Purge(t.Context(), firn.ID{}, nil)).Members[0].Left
			}
			const allVersions = "SELECT count(text) FROM bulky_history"

			corrupts.Store(true)
			if left := purge("loan-1"); !strings.Contains(left, "copying the views file failed") {
				t.Errorf("the purge reports %q", left)
			}
			if !os.SameFile(must(os.Stat(old)), must(os.Stat(path))) {
				t.Error("the file was replaced")
			}
			n.want(allVersions, "[[40]]")

			if corrupts.Store(lasts); lasts {
				testenv.AllowRepairs(t, testenv.RepairViews)
			}
			if left, names := purge("loan-2"), n.filesWith(secret); left != "" || names != nil {
				t.Errorf("the next purge reports %q, and the secret is in %v", left, names)
			}
			n.want(allVersions, "[[40]]")
		})
	}
}
