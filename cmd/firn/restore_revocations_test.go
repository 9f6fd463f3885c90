//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// appendOne returns the position of a new event.
func (o *overTCP) appendOne(flags ...string) string {
	o.t.Helper()
	var done struct {
		Position uint64 `json:"last_position"`
	}
	r := o.run("", append([]string{"append", "order-1", "--type", "T"}, flags...)...)
	if err := json.Unmarshal([]byte(r.out), &done); err != nil {
		o.t.Fatalf("%v: %s", err, r.err)
	}
	return fmt.Sprint(done.Position)
}

// awaitUpload waits until a bucket has a position.
func (o *overTCP) awaitUpload(url, position string) {
	o.t.Helper()
	o.await(`"position":`+position+",", "restore", url, "--to", filepath.Join(o.t.TempDir(), "n1"), "--dry-run")
}

func TestRestoreRepeatsRevocations(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairBucket)
	objects, dir := t.TempDir(), t.TempDir()
	url := "file://" + objects
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: url}, slog.DiscardHandler)
	open := o.appendOne()
	o.awaitUpload(url, open)
	boss := o.addUser("boss", "--role", "admin")
	as := func(words string) []string { return append(strings.Fields(words), "--token-file", boss) }
	o.want(0, "", as("role create support --allow read")...)
	tokens := map[string]string{}
	for _, name := range []string{"gone", "idle", "back", "less"} {
		tokens[name] = o.addUser(as(name + " --role write")...)
	}
	tokens["desk"] = o.addUser(as("desk --role support")...)
	point := o.appendOne(as("")...)
	o.awaitUpload(url, point)
	o.want(0, "", as("backup create "+dir)...)
	for _, change := range []string{
		"user delete gone --yes", "user suspend idle", "user suspend back", "user resume back", "user update less --role read",
		"role create support --allow read,append --deny read:order-",
	} {
		o.want(0, "", as(change)...)
	}
	o.want(exitUsage, "the only admin", as("user delete boss --yes")...) // which is in the log all the same
	tokens["new"], tokens["old boss"] = o.addUser(as("new --role admin")...), boss
	boss = file(t, tokenOf(t, o.run("", as("user rotate")...)))
	o.awaitUpload(url, o.appendOne(as("")...))
	o.want(0, "", as("backup create "+dir)...)

	wantAccess := func(node *overTCP, command string, allowed ...string) {
		t.Helper()
		node.want(0, "", as("user list")...)
		node.want(exitForbidden, "", strings.Fields(command)...)
		for name, token := range tokens {
			if r := node.run("", append(strings.Fields(command), "--token-file", token)...); (r.status == 0) != slices.Contains(allowed, name) {
				t.Errorf("%s as %s: exit %d: %s", command, name, r.status, r.err)
			}
		}
	}
	dryRun := func(status int, prints string, args ...string) {
		t.Helper()
		o.want(status, prints, append([]string{"restore", "--dry-run", "--to", filepath.Join(t.TempDir(), "n1")}, args...)...)
	}
	const deleted = `{"user":"gone","effects":["deleted"],"skipped":false}`
	for _, from := range [][]string{{url}, {dir, "--copy"}} {
		dryRun(0, deleted, append(from, "--at", point)...)
		restored := o.serveRestored(server.Bucket{}, deleted, append(from, "--at", point)...)
		wantAccess(restored, "read order-1", "back", "less")
		wantAccess(restored, "append order-1 --type T", "back")
	}
	wantAccess(o.serveRestored(server.Bucket{}, "admin as in the later backups", url, "--at", open), "read order-1", "new")

	dryRun(exitUsage, "matches no user", dir, "--at", point, "--skip-revocation", "gnoe")
	second := o.serveRestored(server.Bucket{}, `"skipped":true`, dir, "--at", point, "--skip-revocation", "gone", "--skip-revocation", "role:support")
	wantAccess(second, "read order-1", "back", "less", "gone", "desk")
	second.want(0, "", as("user suspend back")...)
	history := historyIn(t, o.run("", as("backup create "+dir)...).out)
	second.want(0, "", as("backup create "+dir)...)
	if r := o.run("", "restore", dir, "--to", filepath.Join(t.TempDir(), "n1")); r.status != 0 || strings.Contains(r.out, "revocations") {
		t.Errorf("the skip is forgotten: %s%s", r.out, r.err)
	}
	dryRun(0, `{"user":"back","effects":["suspended"]`, dir, "--history", history)

	log, _ := filepath.Glob(filepath.Join(objects, "*", "log", "*"))
	if err := os.WriteFile(log[len(log)-1], []byte("corrupt"), 0o600); err != nil {
		t.Fatal(err)
	}
	dryRun(exitDamaged, "--ignore-lost-revocations", url, "--at", point)
	dryRun(0, "check firn user list", url, "--at", point, "--ignore-lost-revocations")
	o.want(0, "", as("backup create "+url)...) // a later base makes that object needless
	dryRun(0, deleted, url, "--at", point)
}

func TestOtherHistoriesGrantOnlyAfterAClaim(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairBucket)
	objects := t.TempDir()
	b := server.Bucket{URL: "file://" + objects}
	o := startWithBucket(t, t.TempDir(), b, slog.DiscardHandler)
	root := o.addUser("root", "--role", "admin")
	as := func(token, words string) []string { return append(strings.Fields(words), "--token-file", token) }
	rotate := func(node *overTCP, token, name string) string {
		return file(t, tokenOf(t, node.run("", as(token, "user rotate "+name)...)))
	}
	upload := func(node *overTCP, token string) (history, position string) {
		history, position = historyIn(t, node.run("", as(token, "bucket status")...).out), node.appendOne(as(token, "")...)
		node.await(`"position":`+position+",", "bucket", "verify", b.URL, "--history", history)
		return history, position
	}
	leaked, exadmin := o.addUser(as(root, "app --role write")...), o.addUser(as(root, "exadmin --role admin")...)
	production, point := upload(o, root)
	from := []string{b.URL, "--history", production, "--at", point}
	dryRun := func(status int, prints string, more ...string) {
		t.Helper()
		o.want(status, prints, slices.Concat([]string{"restore", "--dry-run", "--to", filepath.Join(t.TempDir(), "n1")}, from, more)...)
	}
	wantOnly := func(prints string, valid, revoked []string, more ...string) {
		t.Helper()
		restored := o.serveRestored(server.Bucket{}, prints, append(more, from...)...)
		for i, token := range slices.Concat(valid, revoked) {
			if r := restored.run("", as(token, "read order-1")...); (r.status == 0) != (i < len(valid)) {
				t.Errorf("after a restore that prints %q, token %d: exit %d: %s", prints, i, r.status, r.err)
			}
		}
	}

	drill := o.serveRestored(b, "", b.URL)
	app := rotate(o, root, "app")
	o.want(0, "", as(root, "user delete exadmin --yes")...)
	upload(o, root)
	drill.want(0, "", as(root, "user update app --role read")...)
	other, _ := upload(drill, root)
	wantOnly("permissions narrowed, from the history "+other, []string{root, app}, []string{leaked, exadmin})

	drillRoot := rotate(drill, root, "root")
	upload(drill, drillRoot)
	dryRun(exitUsage, "--skip-revocation history:"+other)
	dryRun(exitUsage, "matches no user, role or history", "--skip-revocation", "history:"+other[:8]+"x")
	wantOnly("", []string{root, app}, []string{leaked, exadmin, drillRoot}, "--skip-revocation", "history:"+other)

	log, _ := filepath.Glob(filepath.Join(objects, other, "log", "*"))
	if err := os.WriteFile(log[len(log)-1], []byte("corrupt"), 0o600); err != nil {
		t.Fatal(err)
	}
	dryRun(exitDamaged, "--skip-revocation history:"+other)
	upload(o, root) // so the other was a drill
	dryRun(0, `{"user":"app","effects":["token replaced"],"skipped":false}`)

	drill.want(0, "", as(drillRoot, "bucket claim --yes")...)
	wantOnly("token replaced, from the history "+other, []string{drillRoot, app}, []string{leaked, exadmin, root})
}

func TestRestoreAddsNoAdminUnasked(t *testing.T) {
	t.Parallel()
	o, dir := startNodes(t, 1), t.TempDir()
	root := o.addUser("root", "--role", "admin")
	point := o.appendOne("--token-file", root)
	mallory := o.addUser("mallory", "--role", "admin", "--token-file", root)
	o.want(0, "", "user", "delete", "root", "--yes", "--token-file", mallory)
	o.want(0, "", "backup", "create", dir, "--token-file", mallory)
	for _, more := range [][]string{nil, {"--dry-run"}, {"--skip-revocation", "mallory"}, {"--skip-revocation", "mallory", "--add-later-admins"}} {
		o.want(exitUsage, "--skip-revocation root", append([]string{"restore", dir, "--at", point, "--to", filepath.Join(t.TempDir(), "n1")}, more...)...)
	}
	o.serveRestored(server.Bucket{}, "", dir, "--at", point, "--add-later-admins").want(0, "", "user", "list", "--token-file", mallory)
	restored := o.serveRestored(server.Bucket{}, "", dir, "--at", point, "--skip-revocation", "root")
	if r := restored.run("", "user", "list", "--token-file", root); r.status != 0 || strings.Contains(r.out, "mallory") {
		t.Errorf("root is not the only user: %s%s", r.out, r.err)
	}
}
