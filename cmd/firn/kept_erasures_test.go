//go:build integration

package main

import (
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func (o *overTCP) eraseStream(id firn.ID, stream string) {
	o.t.Helper()
	if _, err := servertest.Dial(o.t, o.addr, client.Options{}).Erase(o.t.Context(), firn.EraseRequest{ID: id, Stream: stream}); err != nil {
		o.t.Fatal(err)
	}
}

func TestErasuresOfOtherHistories(t *testing.T) {
	t.Parallel()
	for _, scheme := range []string{"", "file://"} {
		o, secret, place := startNodes(t, 1), rand.Text(), scheme+t.TempDir()
		o.want(0, "", "append", "person-1", "--type", "T", "--data", `"`+secret+`"`)
		o.want(0, "", "append", "person-2", "--type", "T")
		o.want(0, "", "backup", "create", place)
		staging := o.serveRestored(server.Bucket{}, "with --copy instead", place)
		id := firn.NewID() // which the two use for different people
		o.eraseStream(id, "person-2")
		var production struct{ History, Taken string }
		if err := json.Unmarshal([]byte(o.run("", "backup", "create", place).out), &production); err != nil {
			t.Fatal(err)
		}
		staging.eraseStream(id, "person-1")
		other := historyIn(t, staging.run("", "backup", "create", place, "--keep", "1").out)

		named := `stream "person-1", from history ` + other
		dryRun := []string{"restore", place, "--history", production.History, "--to", t.TempDir(), "--dry-run"}
		o.want(0, named, dryRun...)
		o.want(0, `"erasures_known_until":"`+production.Taken+`","other_erasures":[{"id":"`+id.String()+`","stream":"person-1"`, dryRun...)
		o.want(exitUsage, "matches no erasure", append(dryRun, "--skip-erasure", "person-3")...)
		o.want(exitUsage, "own erasures", append(dryRun, "--skip-erasure", "person-2")...)
		if scheme != "" {
			o.want(0, named, "bucket", "delete", place, other, "--yes", "--force")
			o.want(0, named, "bucket", "verify", place)
		}
		if o.restoresSecret(secret, named, place, "--history", production.History) {
			t.Errorf("%s: the erasure of the other history is not repeated", place)
		}
		next := o.serveRestored(server.Bucket{}, `"skipped_erasures":[{`, place, "--history", production.History, "--skip-erasure", "person-1")
		history := historyIn(t, next.run("", "backup", "create", place).out)
		for _, at := range [][]string{nil, {"--at", "1"}} {
			if !o.restoresSecret(secret, "as an earlier restore of this store did", append(at, place, "--history", history)...) {
				t.Errorf("%s: the next restore with %q repeats what was left out", place, at)
			}
		}
	}
}

// Older releases let a restored cluster write under its parent's prefix with any key, or with none.
func TestAHistoryWithAnotherKey(t *testing.T) {
	t.Parallel()
	key, _ := newKeyFile(t)
	otherKey, _ := newKeyFile(t)
	o, id := startNodes(t, 1), firn.NewID()
	o.want(0, "", "append", "person-1", "--type", "T")
	for _, stagingKey := range []string{"", otherKey} {
		dir, aside := t.TempDir(), t.TempDir()
		asStaging := func(args ...string) []string {
			if stagingKey == "" {
				return args
			}
			return append(args, "--bucket-key", stagingKey)
		}
		url := "file://" + dir
		production := historyIn(t, o.run("", "backup", "create", url, "--bucket-key", key).out)
		staging := o.serveRestored(server.Bucket{}, "", url, "--bucket-key", key)
		staging.eraseStream(id, "person-1")
		other := historyIn(t, staging.run("", asStaging("backup", "create", "file://"+aside)...).out)
		for _, folder := range []string{"histories", other} {
			if err := os.CopyFS(filepath.Join(dir, folder), os.DirFS(filepath.Join(aside, folder))); err != nil {
				t.Fatal(err)
			}
		}
		o.want(exitUsage, "choose one with --history", "bucket", "verify", url, "--bucket-key", key)
		o.want(exitUsage, "is encrypted", asStaging("bucket", "delete", url, production, "--yes", "--force")...)
		verify := []string{"bucket", "verify", url, "--bucket-key", key, "--history", production}
		remove := []string{"bucket", "delete", url, other, "--yes", "--force"}
		o.want(exitUsage, "must be transferred", asStaging(remove...)...)
		o.want(0, "skipping 1 erasure", append(verify, "--skip-erasure", id.String())...)
		if stagingKey == "" {
			o.want(0, ", not encrypted", verify...)
			o.want(0, `"handed_on_erasures"`, append(remove, "--bucket-key", key)...)
			o.want(0, "from history "+other, verify...)
		} else {
			o.want(exitUsage, id.String()+"  unreadable", verify...)
			o.want(0, `"skipped_erasures"`, append(remove, "--bucket-key", key, "--skip-erasure", id.String())...)
			o.want(0, `"ok":true`, verify...)
		}
		for path, content := range contentsOf(t, dir) {
			if strings.Contains(content, "person-1") {
				t.Errorf("%s is not encrypted", path)
			}
		}
	}
}

func TestErasuresThatMatchNothing(t *testing.T) {
	t.Parallel()
	o, dir, secret := startNodes(t, 1), t.TempDir(), rand.Text()
	o.want(0, "", "append", "person-é😀", "--type", "T", "--data", `"`+secret+`"`)
	o.want(0, "", "backup", "create", dir)
	o.eraseStream(firn.NewID(), "person-é😀")
	list := o.run("", "erase", "list").out
	if o.restoresSecret(secret, "made 1 erasure again\nthe restore includes", dir, "--erasures", file(t, list)) {
		t.Errorf("nobody is erased by %s", list)
	}
	decomposed := strings.Replace(list, `\u00e9`, `e\u0301`, 1)
	o.want(0, "1 erasure matched nothing", "restore", dir, "--to", t.TempDir(), "--erasures", file(t, decomposed))
}

func TestVerifyNamesErasuresThatTheListLacks(t *testing.T) {
	t.Parallel()
	o, dir := startNodes(t, 1), t.TempDir()
	url := "file://" + dir
	o.want(0, "", "append", "person-1", "--type", "T")
	o.eraseStream(firn.NewID(), "person-1")
	history := historyIn(t, o.run("", "backup", "create", url).out)
	if r := o.run("", "bucket", "verify", url); strings.Contains(r.out, "unlisted_erasures") {
		t.Errorf("of an intact bucket: %s", r.out)
	}
	loseFiles(t, dir, history, "erasures")
	loseFiles(t, dir, history, "receipts")
	o.want(0, `"unlisted_erasures":[{`, "bucket", "verify", url)
}

func TestRestoreNeedsLostErasure(t *testing.T) {
	t.Parallel()
	o, dir, id, secret := startNodes(t, 1), t.TempDir(), firn.NewID(), rand.Text()
	url := "file://" + dir
	o.want(0, "", "append", "person-1", "--type", "T", "--data", `"`+secret+`"`)
	history := historyIn(t, o.run("", "backup", "create", url).out)
	staging := o.serveRestored(server.Bucket{}, "", url)
	o.eraseStream(id, "person-1")
	o.want(0, "", "backup", "create", url)
	loseFiles(t, dir, history, "receipts") // as in a bucket of an earlier release
	o.want(0, "", "backup", "create", url)
	loseFiles(t, dir, history, "erasures")

	named := `"lost_erasures":[{"id":"` + id.String()
	o.want(exitDamaged, id.String(), "restore", url, "--to", t.TempDir(), "--at", "1")
	o.want(0, named, "restore", url, "--to", t.TempDir(), "--at", "1", "--dry-run")
	if o.restoresSecret(secret, named, url) {
		t.Error("the newest state has the erased value")
	}
	o.want(exitDamaged, id.String()+" is missing", "bucket", "verify", url)
	o.want(exitDamaged, id.String()+" is missing", "backup", "verify", url)
	list := file(t, o.run("", "erase", "list").out)
	if o.restoresSecret(secret, "made 1 erasure again", url, "--at", "1", "--erasures", list) {
		t.Error("the file has not replaced the lost erasure")
	}
	if !o.restoresSecret(secret, "will serve what they erased", url, "--at", "1", "--skip-erasure", id.String()) {
		t.Error("the skipped erasure was made")
	}
	other := historyIn(t, staging.run("", "backup", "create", url).out)
	o.want(0, named, "restore", url, "--to", t.TempDir(), "--history", other)

	remove := []string{"bucket", "delete", url, history, "--yes", "--force"}
	o.want(exitDamaged, "--skip-erasure", remove...)
	o.want(0, "", "backup", "create", url)
	o.want(0, "transferring 1 erasure", remove...)
	loseFiles(t, dir, other, "erasures")
	o.want(0, named, "restore", url, "--to", t.TempDir())
}

func TestRestoreWarnsOfLostList(t *testing.T) {
	t.Parallel()
	o, dir := startNodes(t, 1), t.TempDir()
	o.want(0, "", "append", "person-1", "--type", "T")
	o.want(0, "", "backup", "create", dir)
	first, err := os.ReadDir(filepath.Join(dir, "backups"))
	if err != nil {
		t.Fatal(err)
	}
	o.eraseStream(firn.NewID(), "person-1")
	o.want(0, "", "backup", "create", dir)
	restore := []string{"restore", dir, "--backup", first[0].Name(), "--to", t.TempDir(), "--dry-run"}
	if r := o.run("", restore...); strings.Contains(r.err, "warning") {
		t.Errorf("of an intact directory: %s", r.err)
	}
	loseFiles(t, dir, "erasures")
	o.want(0, "the list of erasures is missing", restore...)
	o.want(0, "the list of erasures is missing", "backup", "verify", dir)
}

func loseFiles(t *testing.T, path ...string) {
	t.Helper()
	if err := os.RemoveAll(filepath.Join(path...)); err != nil {
		t.Fatal(err)
	}
}
