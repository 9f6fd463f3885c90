//go:build integration

package servertest_test

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

const (
	tooOld      = command.VersionMin - 1
	nextRelease = command.VersionNow + 1
)

// withReleases runs a test in virtual time, with founders that support these cluster versions.
func withReleases(t *testing.T, knows []uint64, test func(*testing.T, *upgraded)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		u := &upgraded{t: t, net: peertest.NewSim(), disks: map[string]*vfs.MemFS{}, nodes: map[string]*server.Node{}}
		defer u.stopAll()
		for i, version := range knows {
			succeeds(u.start(upgradedNames[i], "", version))(t)
		}
		time.Sleep(5 * time.Second)
		test(t, u)
	})
}

func (u *upgraded) stopAll() {
	for id, n := range u.nodes {
		if n != nil {
			u.stop(id)
		}
	}
}

func (u *upgraded) dial(id string) *client.Client {
	return servertest.Dial(u.t, id+":7400", client.Options{Dial: u.net.Host("operator").Dial, Timeout: 3 * time.Second})
}

func (u *upgraded) status(id string) wire.ClusterStatus {
	return succeeds(u.dial(id).Status(u.t.Context(), id+":7400"))(u.t)
}

func (u *upgraded) wantVersion(id string, want uint64) {
	u.t.Helper()
	time.Sleep(5 * time.Second)
	if got := u.version(id); got != want {
		u.t.Errorf("%s is at cluster version %d, want %d", id, got, want)
	}
}

func TestTwoOfThreeFoundersServeLikeThree(t *testing.T) {
	withReleases(t, []uint64{0, 0}, func(t *testing.T, u *upgraded) {
		ctx, db := t.Context(), u.dial("n1")
		succeeds(db.Define(ctx, firn.FoldDefinition, "sum", []byte("{fold: sum, category: a, on: {T: .n += $event.data}}"), firn.Any))(t)
		to := func(stream string, expect firn.Expectation, amount string) firn.Write {
			return firn.To(stream, expect, firn.Draft{Type: "T", Data: []byte(amount), Tags: []string{"t:1"}})
		}
		succeeds(db.Append(ctx, to("a-1", firn.None, "0.10"), to("b-1", firn.Any, "1"), to("a-1", firn.Any, "0.20")))(t)
		if s := succeeds(db.State(ctx, firn.StateQuery{Stream: "a-1"}))(t); string(s.State) != `{"n":0.3}` {
			t.Errorf("the state is %s", s.State)
		}
		if s := u.status("n1"); s.Version != command.VersionNow || len(s.Warnings) > 0 {
			t.Errorf("the status has version %d, and warns of %q", s.Version, s.Warnings)
		}
	})
}

func TestANewClusterStartsAtItsFoundersVersion(t *testing.T) {
	withReleases(t, []uint64{nextRelease + 1, nextRelease}, func(t *testing.T, u *upgraded) {
		u.wantVersion("n1", nextRelease)
	})
}

func TestALostMemberHoldsTheVersionOnlyAtTheMinimum(t *testing.T) {
	withReleases(t, []uint64{tooOld, tooOld, tooOld}, func(t *testing.T, u *upgraded) {
		u.stopAll()
		succeeds(u.start("n1", "", nextRelease))(t)
		u.wantVersion("n1", tooOld)
		if warnings := u.status("n1").Warnings; !mentions(warnings, "Run this release on a majority") {
			t.Errorf("a lone node warns of %q", warnings)
		}
		succeeds(u.start("n2", "", nextRelease))(t)
		u.wantVersion("n1", command.VersionMin)
		put(t, u.dial("n1"), "order-1")

		returned := succeeds(u.start("n3", "", tooOld))(t)
		<-returned.Failed()
		if err := returned.Err(); !errors.Is(err, firn.ErrUnsupported) || !strings.Contains(err.Error(), "start this node with the release that the others run") {
			t.Errorf("the older node ends with %v", err)
		}
		u.stop("n3")
		succeeds(u.start("n3", "", nextRelease))(t)
		time.Sleep(10 * time.Second) // the leader's longest pause between attempts to reach a member
		u.wantVersion("n3", nextRelease)
	})
}

// An upgraded node takes no part until it has a majority of its own release.
func TestAReleaseThatIsTooOldIsRefused(t *testing.T) {
	withReleases(t, []uint64{tooOld, tooOld, tooOld}, func(t *testing.T, u *upgraded) {
		leader := u.status("n1").Leader
		followers := slices.DeleteFunc(slices.Clone(upgradedNames), func(id string) bool { return id == leader })
		upgrade := func(id string, version uint64) {
			u.stop(id)
			succeeds(u.start(id, "", 0))(t)
			u.wantVersion(id, version)
		}
		upgrade(followers[0], tooOld)
		s := u.status(followers[0])
		if s.Leader != "" || !mentions(s.Warnings, "node "+leader+" runs release") || !mentions(s.Warnings, "too old for a rolling upgrade") {
			t.Errorf("the upgraded node has the leader %q, and warns of %q", s.Leader, s.Warnings)
		}
		if mentions(s.Warnings, "do not respond") || !mentions(s.Warnings, "too few members run a release") {
			t.Errorf("the upgraded node takes the refused members for stopped ones: %q", s.Warnings)
		}
		if warnings := u.status(leader).Warnings; !mentions(warnings, "does not participate as member "+followers[0]) {
			t.Errorf("the old leader warns of %q", warnings)
		}

		upgrade(followers[1], command.VersionMin)
		put(t, u.dial(followers[0]), "order-1")
		<-u.node(leader).Failed()
		if err := u.node(leader).Err(); !errors.Is(err, firn.ErrUnsupported) {
			t.Errorf("the last old node ends with %v", err)
		}
	})
}

func TestBelowTheMinimumANodeServesOnlyItsOperator(t *testing.T) {
	withReleases(t, []uint64{tooOld, tooOld, tooOld}, func(t *testing.T, u *upgraded) {
		u.stopAll()
		node := succeeds(u.start("n1", "", 0))(t)
		u.wantVersion("n1", tooOld)
		ctx, db, local := t.Context(), u.dial("n1"), firn.Consistency{Local: true}
		refusals := map[string]error{}
		_, refusals["an append in the process"] = node.Store().Append(ctx, firn.To("a-1", firn.Any, firn.Draft{Type: "T"}))
		_, refusals["an append"] = db.Append(ctx, firn.To("a-1", firn.Any, firn.Draft{Type: "T"}))
		_, _, refusals["a linearizable read"] = db.Head(ctx, firn.Consistency{})
		_, _, refusals["the head"] = db.Head(ctx, local)
		refusals["a read"] = nil
		for _, err := range db.Read(ctx, firn.Query{All: true, Consistency: local}) {
			refusals["a read"] = err
		}
		_, refusals["a state"] = db.State(ctx, firn.StateQuery{Stream: "a-1", Consistency: local})
		_, refusals["a query"] = db.SQL(ctx, firn.SQLQuery{SQL: "SELECT 1", Consistency: local})
		for call, err := range refusals {
			if err == nil || !strings.Contains(err.Error(), "serves no data until the cluster version rises") {
				t.Errorf("%s: %v", call, err)
			}
		}
		if node.Ready(ctx) == nil {
			t.Error("the node is ready")
		}

		err := db.Backup(ctx, "n1:7400", client.BackupOptions{Local: true}, func(_ client.Node, _ uint64, image io.Reader) error {
			_, err := io.Copy(io.Discard, image)
			return err
		})
		if err != nil {
			t.Errorf("a backup: %v", err)
		}
		for _, err := range db.Erasures(ctx, local) {
			t.Errorf("the erasures beside a backup: %v", err)
		}
	})
}

func mentions(warnings []string, text string) bool {
	return slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, text) })
}
