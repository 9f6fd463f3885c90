//go:build integration

package main

import (
	"strings"
	"testing"
)

func TestPartialAndWholeSnapshots(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	if r := o.run(strings.Repeat(`{"type":"T","data":{}}`+"\n", 370), "append", "a-1", "--stdin"); r.status != exitDone {
		t.Fatal(r.err)
	}
	o.want(exitDone, "", "limit", "--category", "a", "--max-count", "120")
	o.want(exitDone, "", "fold", "create", file(t, `{fold: count, category: a, initial: {n: 0}, on: {T: '.n += 1'}}`))
	o.want(exitDone, `"n":120`, "state", "a-1")
	o.await(`"partial":true`, "snapshot", "list", "a-1")

	// The policy was not in force at that point, so this saves whole snapshots.
	o.want(exitDone, `"n":300`, "state", "a-1", "--at", "299")
	o.await(`"revision":299`, "snapshot", "list", "a-1")
	o.want(exitDone, `"partial":false`, "snapshot", "list", "a-1")
	o.want(exitDone, `"n":370`, "state", "a-1")

	deletes := func(note, state string, flags ...string) {
		t.Helper()
		if r := o.run("", append([]string{"snapshot", "delete", "a-1"}, flags...)...); r.status != exitDone || !strings.Contains(r.err, note) {
			t.Errorf("%v: status %d and %s; want %s", flags, r.status, r.err, note)
		}
		o.want(exitDone, state, "state", "a-1")
	}
	deletes("only 120 visible events", `"n":370`, "--force", "--dry-run")
	deletes("has a retention policy", `"n":370`, "--dry-run")
	deletes("which only --force deletes", `"n":370`)
	deletes("only 120 visible events", `"n":120`, "--force")
}
