//go:build integration

package main

import (
	"fmt"
	"strings"
	"testing"
)

// The fold counts events, so the right state after a revision is that revision plus one.
func TestPastOfTruncatedStream(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitDone, "", "fold", "create", file(t, `{fold: count, category: a, initial: {n: 0}, on: {T: '.n += 1 | .big = (.n > 30)'}}`))
	fill := func(stream string, events int) {
		if r := o.run(strings.Repeat(`{"type":"T","data":{"a":1}}`+"\n", events), "append", stream, "--stdin"); r.status != exitDone {
			t.Fatal(r.err)
		}
		o.want(exitDone, "", "state", stream)
		o.await(`"revision":199`, "snapshot", "list", stream)
	}
	finds := func(stream string, revision int) {
		bisect := []string{"bisect", stream, "--where", fmt.Sprint(".n > ", revision)}
		o.want(exitDone, fmt.Sprintf(`"found":true,"revision":%d,`, revision), bisect...)
		o.want(exitDone, fmt.Sprintf(`"had":{"big":true,"n":%d}`, revision), bisect...)
	}

	fill("a-1", 250)
	o.want(exitDone, "", "verify")
	o.want(exitDone, "", "truncate", "a-1", "--before", "89", "--yes")
	finds("a-1", 240)
	o.want(exitDone, `"exact":false,"skipped":10`, "bisect", "a-1", "--where", ".n == 5")
	o.want(exitDone, `"value":true,"revision":null`, "blame", "a-1", "/big")
	log := o.run("", "log", "a-1", "-p")
	lines := strings.Split(strings.TrimSpace(log.out), "\n")
	if len(lines) != 161 || !strings.Contains(log.err, "the states are complete from revision 100 on") {
		t.Fatalf("%d entries, and %s", len(lines), log.err)
	}
	for i, line := range lines {
		revision := 89 + i
		right := strings.Contains(line, fmt.Sprintf(`"path":"/n","value":%d}`, revision+1))
		if right != (revision >= 100) || right == strings.Contains(line, `"partial":true`) {
			t.Fatalf("revision %d: %s", revision, line)
		}
	}

	fill("a-2", 200)
	o.want(exitDone, "", "truncate", "a-2", "--before", "150", "--yes")
	o.want(exitDone, "already holds at revision 199", "bisect", "a-2", "--where", ".n == 200")

	fill("a-3", 250)
	o.want(exitDone, "", "truncate", "a-3", "--before", "200", "--yes")
	o.want(exitDone, "already holds at revision 200", "bisect", "a-3", "--where", ".n >= 5")
	o.want(exitDone, "any visible event of the stream", "bisect", "a-3", "--where", ".n == 5")
}
