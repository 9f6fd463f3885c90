//go:build integration

package main

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"

	"github.com/firndb/firn/server"
)

func TestEraseReachesSingleBackups(t *testing.T) {
	t.Parallel()
	o, secret := startNodes(t, 1), rand.Text()
	o.settings = t.TempDir()
	dir, url, gone := t.TempDir(), "file://"+t.TempDir(), filepath.Join(t.TempDir(), "gone")
	key, _ := newKeyFile(t)
	o.want(0, "", "append", "person-7", "--type", "T", "--data", `"`+secret+`"`)
	o.want(0, "", "append", "person-8", "--type", "T")
	for _, to := range [][]string{{dir}, {url, "--bucket-key", key}, {gone}} {
		o.want(0, "", append([]string{"backup", "create"}, to...)...)
	}
	if err := os.RemoveAll(gone); err != nil {
		t.Fatal(err)
	}

	drill := o.serveRestored(server.Bucket{}, "", dir)
	drill.settings = o.settings
	drill.want(0, "is not recorded in "+dir, "erase", "--stream", "person-8", "--yes")

	o.want(exitUnavailable, "firn backup forget "+gone, "erase", "--stream", "person-7", "--yes")
	for _, from := range [][]string{{dir}, {url, "--bucket-key", key}} {
		if o.restoresSecret(secret, `"erased_again":1,`, from...) {
			t.Errorf("firn restore %q brings the values back", from)
		}
	}
	o.want(0, "", "backup", "forget", gone)
	o.want(exitNotFound, "not a remembered", "backup", "forget", gone)
	o.want(0, "recorded in "+dir, "erase", "--stream", "person-7", "--yes")
	o.want(0, "", "backup", "create", dir)
	o.want(0, "", "append", "person-acme-1", "--type", "T")
	tenant := o.addUser("acme", "--allow", "erase:person-acme-", "--token-file", o.addUser("boss", "--role", "admin"))
	o.want(exitUnavailable, "may not read the erasure's rules", "erase", "--stream-prefix", "person-acme-", "--yes", "--token-file", tenant)
	o.restoresSecret(secret, `"erased_again":1,`, url, "--bucket-key", key)
	if left, _ := os.ReadDir(filepath.Join(dir, "erasures-added")); len(left) > 0 {
		t.Errorf("the backup has not moved %v to its list", left)
	}
}
