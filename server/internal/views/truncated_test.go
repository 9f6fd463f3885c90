//go:build integration

package views_test

import (
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// wantTruncated checks of which stream a query, the list and the feed of the view members warn.
func (n *node) wantTruncated(when, rows, stream string) {
	n.t.Helper()
	got := n.ask(firn.SQLQuery{SQL: "SELECT out, _partial FROM members"})
	warns := len(got.Warnings) == 1 && got.Warnings[0].Kind == firn.WarnPartialRows && strings.Contains(got.Warnings[0].Message, "first "+stream+",")
	if rowsText(got.Rows) != rows || stream != "" && !warns || stream == "" && len(got.Warnings) > 0 {
		n.t.Errorf("%s: got %v and %v, want %s and a warning of %q", when, got.Rows, got.Warnings, rows, stream)
	}
	db := n.dial()
	defer db.Close()
	if v := must(db.Views(n.t.Context(), firn.Consistency{}))[0]; v.Gaps().FirstTruncated != stream {
		n.t.Errorf("%s: the list has %+v", when, v)
	}
	for page, err := range db.FollowView(n.t.Context(), "members", "") {
		if check(err); page.Gaps().FirstTruncated != stream {
			n.t.Errorf("%s: the feed has %+v", when, page)
		}
		break
	}
}

const (
	membersView = "view: members\nkey: $event.data.member" + booksOut
	lentToAnn   = `Lent {"member": "ann"}`
)

func TestAStreamThatLosesItsEventsWithARule(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define("view: members" + booksOut)
	n.append("loan-1", lentToAnn, "Noted {}")
	n.append("loan-2", lentToAnn)
	n.change("loan-2", firn.Delete{})
	n.wantTruncated("after a delete", "[[1,false]]", "")
	n.change("loan-1", firn.Truncate{Before: 1})
	n.wantTruncated("after the truncation", "[]", "loan-1")
	n.restartWith(nil)
	n.awaitBuilds()
	n.wantTruncated("after a rebuild", "[]", "loan-1")
}

func TestAKeyedRowThatLosesAWholeStream(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(membersView)
	n.define("view: recent\npartial: accept\nkey: $event.data.member" + booksOut)
	before := n.append("loan-1", lentToAnn)
	n.append("loan-2", lentToAnn)
	n.change("loan-2", firn.Limits{MaxAge: time.Hour})
	n.wantTruncated("at first", "[[2,false]]", "")

	n.pass(2 * time.Hour)
	n.wantTruncated("after the expiry", "[[1,false]]", "loan-2")
	n.ask(firn.SQLQuery{SQL: "SELECT out FROM members", At: firn.PositionPoint(before), FailOnWarning: true})
	n.ask(firn.SQLQuery{SQL: "SELECT out FROM recent", FailOnWarning: true})
	if found := must(n.views.CheckView(t.Context(), []byte(membersView))); !strings.Contains(strings.Join(found.Warnings, " "), "first loan-2") {
		t.Errorf("a check warns of %q", found.Warnings)
	}

	must(n.dial().Scavenge(t.Context(), firn.ID{}, nil))
	n.restartWith(nil)
	n.awaitBuilds()
	n.wantTruncated("after a scavenge and a rebuild", "[[1,false]]", "loan-2")

	// A delete changes no row here, so only the warning can wake a watch.
	next, stop := iter.Pull2(n.dial().WatchSQL(t.Context(), firn.SQLQuery{SQL: "SELECT out FROM members"}))
	defer stop()
	if _, err, _ := next(); err != nil {
		t.Fatal(err)
	}
	n.change("loan-2", firn.Delete{})
	if got, err, _ := next(); err != nil || len(got.Warnings) > 0 {
		t.Errorf("the watch has %+v, %v", got, err)
	}
	n.wantTruncated("after a delete", "[[1,false]]", "")
}

func TestATenantIsWarnedOnlyOfItsOwnTruncations(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(membersView + "row_security: true\ntenant: loan-{tenant}-")
	for _, stream := range []string{"loan-bolt-1", "loan-cask-1"} {
		n.append(stream, lentToAnn)
		n.change(stream, firn.Truncate{Before: 1})
	}
	n.dialWith("boss")
	for tenant, want := range map[string]string{"acme": "", "cask": "loan-cask-1"} {
		db := n.dialWith(tenant, "read:loan-"+tenant+"-")
		got := must(db.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT out FROM members"})).Warnings
		listed := must(db.Views(t.Context(), firn.Consistency{}))[0].FirstTruncated
		if (len(got) > 0) != (want != "") || len(got) > 0 && !strings.Contains(got[0].Message, want) || listed != want {
			t.Errorf("%s is warned of %v, and its list has %q", tenant, got, listed)
		}
	}
}
