//go:build integration

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// The command that is offered after an unknown outcome sets the same schedule, once.
func TestScheduleAfterUnknownOutcome(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.db.lose = func([]firn.Write) error { return firn.Errorf(firn.ErrUnknown, "the answer was lost") }
	failed := c.fails(exitUnknown, "To retry safely", words(`schedule create k --due 2w --stream s --type T --data 1.10 --tag a --expect 3 --unless-tag b --correlation c`)...)
	_, path, _ := strings.Cut(strings.TrimSpace(failed.err), "--stdin < ")
	lines, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	defer os.Remove(path)
	c.db.lose = nil
	if again := c.run(string(lines), "append", "--stdin"); !strings.Contains(again.out, `"repeated":true`) {
		t.Errorf("repeated: %+v", again)
	}
	unreached := newCLI(t)
	unreached.run(string(lines), "append", "--stdin")
	if got, want := unreached.ok("schedule", "show", "k"), c.ok("schedule", "show", "k"); got != want {
		t.Errorf("the repetition sets %s; want %s", got, want)
	}
}

func TestRestoreListsWhatIsDue(t *testing.T) {
	t.Parallel()
	nodes, backups := startNodes(t, 1), filepath.Join(t.TempDir(), "backups")
	var last result
	for _, line := range [][]string{
		words("schedule pause"),
		words("schedule create overdue --due now --stream s --type T"),
		words("schedule create later --due 1d --stream s --type T"),
		{"backup", "create", backups},
		{"restore", backups, "--to", filepath.Join(t.TempDir(), "n1")},
	} {
		if last = nodes.run("", line...); last.status != exitDone {
			t.Fatalf("%v: %+v", line, last)
		}
	}
	if !strings.Contains(last.out, `"schedules_paused":2,"schedules_due":1`) || !strings.Contains(last.err, `"overdue"`) || strings.Contains(last.err, `"later"`) {
		t.Errorf("%+v", last)
	}
}

func TestTraceLeadsThroughSchedule(t *testing.T) {
	t.Parallel()
	c, placed := newCLI(t), firn.NewID().String()
	c.db.caller = &firn.Caller{Admin: true}
	c.ok("append", "order-1", "--type", "Placed", "--id", placed)
	c.ok(words("schedule create k --due now --stream order-1 --type Overdue --causation " + placed)...)
	if tree := c.ok("trace", placed, "-o", "table"); !strings.Contains(tree, "\n└─ $schedule-set") || !strings.Contains(tree, "\n   └─ Overdue") {
		t.Error(tree)
	}
}
