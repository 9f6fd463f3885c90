//go:build integration

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/snapshot"
)

const lenientFiles = `upcaster: fees
category: till
steps: [{type: Charged, from: 1, to: 2, jq: .cents = .net + .tax}]
---
fold: till
category: till
initial: {cents: 0}
on:
  Sold: .cents += $event.data.cents
  Tipped: .cents += $event.data.tip
  Charged: .cents += $event.data.cents
---
view: tills
category: till
fold: till
columns: {cents: integer}
`

// upgradedStore has had [lenientFiles] since cluster version 7. till-1 has lost two events, for which a snapshot
// stands. In till-2, a snapshot covers two events that lack their fields.
type upgradedStore struct {
	*testing.T
	nodes *servertest.Processes
	file  string
}

func (s upgradedStore) run(args ...string) servertest.Ran {
	s.Helper()
	return servertest.Firn(s, "", append(args, "--addr", s.nodes.Address(0))...)
}

func (s upgradedStore) apply(text string, flags ...string) servertest.Ran {
	s.Helper()
	if err := os.WriteFile(s.file, []byte(text), 0o600); err != nil {
		s.Fatal(err)
	}
	return s.run(append([]string{"apply", s.file, "-o", "text"}, flags...)...)
}

func (s upgradedStore) wantCents(stream string, cents int) {
	s.Helper()
	got := s.run("state", stream, "-o", "json")
	if got.Want(s, 0, fmt.Sprintf(`{"cents":%d}`, cents)); strings.Contains(got.Out, `"partial":true`) {
		s.Errorf("the state of %s is partial: %s", stream, got.Out)
	}
}

func (s upgradedStore) saveSnapshot(foldText, stream string) {
	s.Helper()
	db := s.nodes.Dial()
	fold, err := snapshot.Parse([]byte(foldText), firn.DecimalNumbers)
	if err != nil {
		s.Fatal(err)
	}
	loaded, err := db.Load(s.Context(), firn.LoadQuery{Stream: stream, Fold: "till", Version: fold.Version(nil)})
	if err == nil { // the node computes the state
		err = db.SaveSnapshot(s.Context(), firn.Snapshot{Stream: stream, Fold: "till", Version: loaded.Version, Revision: loaded.Revision, State: []byte("{}")})
	}
	if err != nil {
		s.Fatal(err)
	}
}

func startUpgradedStore(t *testing.T) upgradedStore {
	t.Helper()
	s := upgradedStore{t, servertest.Spawn(t, 1, "--hold-version=7"), filepath.Join(t.TempDir(), "till.yaml")}
	s.apply(lenientFiles).Want(t, 0)
	for _, e := range [][3]string{
		{"till-1", "Sold", `{"cents":100}`}, {"till-1", "Tipped", `{}`}, {"till-1", "Sold", `{"cents":1}`},
		{"till-2", "Sold", `{"amount":700}`}, {"till-2", "Tipped", `{}`}, {"till-2", "Sold", `{"cents":20}`},
		{"till-3", "Charged", `{"net":3}`}, {"till-4", "Viewed", `{}`},
	} {
		s.run("append", e[0], "--type", e[1], "--data", e[2]).Want(t, 0)
		if e[1] == "Tipped" {
			s.saveSnapshot(strings.Split(lenientFiles, "---\n")[1], e[0])
		}
	}
	s.run("truncate", "till-1", "--before", "2").Want(t, 0)
	s.apply(lenientFiles, "--dry-run", "--exit-code").Want(t, 0) // nothing can be moved yet

	s.nodes.Stop(0)
	s.nodes.Run(0, "--hold-version=8")
	s.nodes.AwaitServing(0)
	testenv.Await(t, "the list of lenient definitions", func() bool {
		status := s.run("status")
		return strings.Contains(status.Out+status.Err, "run firn apply on their files to move them: upcaster fees, fold till, view tills")
	})
	return s
}

func TestAnUpgradeChangesNoAnswerUntilApply(t *testing.T) {
	t.Parallel()
	s := startUpgradedStore(t)
	s.run("view", "rebuild", "tills").Want(t, 0)
	s.wantCents("till-1", 101)
	s.wantCents("till-2", 20)
	s.wantCents("till-3", 3)
	s.run("sql", "SELECT count(*) AS n FROM tills", "-o", "json").Want(t, 0, `{"n":4}`)

	s.apply(lenientFiles).Want(t, exitOther, "~ move fold till", "~ move view tills", "~ move upcaster fees",
		"$event.data.cents is missing", "$event.data.tip is missing", ".tax is missing")
	s.wantCents("till-2", 20)

	withDefaults := strings.NewReplacer("+= $event.data.cents", "+= ($event.data.cents // 0)", "$event.data.tip", "($event.data.tip // 0)",
		".tax", "(.tax // 0)").Replace(lenientFiles)
	s.apply(withDefaults, "--accept", "rows:view/tills").Want(t, 0)
	s.wantCents("till-1", 101)
	s.wantCents("till-2", 20)
	s.run("sql", "SELECT count(*) AS n FROM tills", "-o", "json").Want(t, 0, `{"n":3}`)
	if status := s.run("status"); strings.Contains(status.Out+status.Err, "to move them") {
		t.Errorf("something is still lenient: %s%s", status.Out, status.Err)
	}
	s.apply(withDefaults, "--dry-run", "--exit-code").Want(t, 0)
	s.apply(strings.Replace(withDefaults, "tip // 0", "tip // 5", 1)).Want(t, exitOther, "would lose truncated or expired events")
}

func TestThePlanOfAMoveStartsFromTheSnapshotsOfHiddenEvents(t *testing.T) {
	t.Parallel()
	const fold = `fold: till
category: till
on:
  Sold: .cents += $event.data.cents | .n += 1
  Checked: .isLow = (.cents < 50)
  Closed: .n += 1 | .mean = 10 / .n
`
	s := upgradedStore{t, servertest.Spawn(t, 1, "--hold-version=7"), filepath.Join(t.TempDir(), "till.yaml")}
	s.apply(fold).Want(t, 0)
	for stream, last := range map[string]string{"till-1": "Checked", "till-2": "Closed"} {
		for _, typ := range []string{"Sold", "Sold", last} {
			s.run("append", stream, "--type", typ, "--data", `{"cents":5}`).Want(t, 0)
			s.saveSnapshot(fold, stream)
		}
		s.run("truncate", stream, "--before", "2").Want(t, 0)
	}
	s.nodes.Stop(0)
	s.nodes.Run(0, "--hold-version=8")
	s.nodes.AwaitServing(0)
	testenv.Await(t, "a move", func() bool { return strings.Contains(s.apply(fold, "--dry-run").Out, "~ move") })

	// From the initial state, till-1 would fail and till-2 would not.
	s.apply(fold, "--examples", "3").Want(t, exitOther, "1 fails", "till-2: fails", "would lose digits")
}

func TestAMovedFoldUsesOldSnapshotsOnlyForHiddenEvents(t *testing.T) {
	t.Parallel()
	s := startUpgradedStore(t)
	plan := s.apply(lenientFiles, "--dry-run")
	_, fingerprint, _ := strings.Cut(plan.Out, "--plan ")
	s.apply(lenientFiles, "--plan", strings.Fields(fingerprint)[0]).Want(t, 0)

	s.wantCents("till-1", 101)
	s.run("state", "till-2").Want(t, exitOther, "revision 0", "$event.data.cents is missing or null")
	s.run("state", "till-3").Want(t, exitOther, ".tax is missing or null")
	s.run("verify").Want(t, 0)
}
