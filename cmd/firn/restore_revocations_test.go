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
	wantAccess(o.serveRestored(server.Bucket{}, "no other could sign in", url, "--at", open), "read order-1", "new")

	dryRun(exitUsage, "matches no user or role", dir, "--at", point, "--skip-revocation", "gnoe")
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
}
