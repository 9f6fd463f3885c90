//go:build integration

package main

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestEraseReachesSingleBackups(t *testing.T) {
	t.Parallel()
	o, secret := startNodes(t, 1), rand.Text()
	o.settings = t.TempDir()
	dir, url, gone := t.TempDir(), "file://"+t.TempDir(), filepath.Join(t.TempDir(), "gone")
	key, _ := newKeyFile(t)
	o.want(0, "", "append", "person-7", "--type", "T", "--data", `"`+secret+`"`)
	for _, to := range [][]string{{dir}, {url, "--bucket-key", key}, {gone}} {
		o.want(0, "", append([]string{"backup", "create"}, to...)...)
	}
	if err := os.RemoveAll(gone); err != nil {
		t.Fatal(err)
	}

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
}

func TestEraseSparesTheBackupsOfProduction(t *testing.T) {
	t.Parallel()
	settings, backups, original, drill, copied := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	places := testPlaces(t, 1)
	serve := func(dir string, use func(*overTCP)) {
		l, err := local.Start(relauncher{t: t}, dir, places, testenv.NodeLogger(t))
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if err := l.Ready(t.Context()); err != nil {
			t.Fatal(err)
		}
		use(&overTCP{t: t, Cluster: l, addr: l.Addrs(), settings: settings})
	}
	serve(original, func(o *overTCP) {
		o.want(0, "", "append", "person-7", "--type", "T")
		o.want(0, "", "append", "person-8", "--type", "T")
		o.want(0, "", "backup", "create", backups)
		o.want(0, "", "restore", backups, "--to", filepath.Join(drill, "n1"))
	})
	if err := os.CopyFS(copied, os.DirFS(original)); err != nil {
		t.Fatal(err)
	}
	for _, dir := range []string{copied, drill} {
		serve(dir, func(o *overTCP) {
			o.want(0, "run: firn backup create "+backups, "erase", "--stream", "person-8", "--yes")
		})
	}
	serve(original, func(o *overTCP) { o.want(0, "repeats the erasure", "erase", "--stream", "person-7", "--yes") })
	list, _ := os.ReadFile(filepath.Join(backups, "erasures")) // the only one that 0.6 reads
	if !strings.Contains(string(list), "person-7") || strings.Contains(string(list), "person-8") {
		t.Errorf("the list should have only production's erasure: %s", list)
	}
}
