//go:build integration

package promises

import (
	"errors"
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
)

// scavengedStream has snapshots whose events are gone.
const scavengedStream = "stock-1"

// listingVersion4 continues the [listing] of a store that has a bucket: with tags, views,
// erasures, and snapshots of scavenged events.
func listingVersion4(t *testing.T, db *client.Client) string {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	for _, tag := range []string{"member:1", "member:3", "member:4", "book:loan-old3", "book:loan-new1", "book:loan-gone1"} {
		l.line("tag %s", tag)
		for e, err := range db.Read(l.ctx, firn.Query{Match: firn.Match{{Tags: []string{tag}}}}) {
			l.must(err)
			l.line("  %s@%d %s, tags %q, erased: %t", e.Stream, e.Revision, e.Data, e.Tags, e.Erased)
		}
	}
	l.line("view loans %s", rows(t, db, "SELECT _key, member, name, fee FROM loans ORDER BY _key"))
	for e, err := range db.Erasures(l.ctx, firn.Consistency{}) {
		l.must(err)
		l.line("erasure %s of stream %q, subject %q by %q, %s to %s, through %d, %d events, rules %s",
			e.ID, e.Stream, e.Subject, e.Actor, at(e.Requested), at(e.Finished), e.Through, e.Events, []byte(e.Rules))
	}
	for s, err := range db.Snapshots(l.ctx, scavengedStream) {
		l.must(err)
		l.line("snapshot of %s@%d by %s, needed: %t", s.Stream, s.Revision, s.Fold, s.Needed)
	}
	l.snapshot(scavengedStream)
	return l.text.String()
}

func rows(t *testing.T, db *client.Client, statement string) string {
	t.Helper()
	result, err := db.SQL(t.Context(), firn.SQLQuery{SQL: statement})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(result.Rows)
}

func refusesArchivedTag(t *testing.T, db *client.Client) {
	t.Helper()
	_, err := db.Append(t.Context(), firn.To("loan-twice", firn.Any, firn.Draft{Type: "Lent"}), firn.Unless(firn.Match{{Tags: []string{"book:loan-old3"}}}))
	if !errors.Is(err, firn.ErrConflict) {
		t.Errorf("a condition that an archived event fails: %v", err)
	}
}

// usesVersion4 erases an event that the release has archived, and purges what the release has erased.
func usesVersion4(t *testing.T, db *client.Client) {
	t.Helper()
	refusesArchivedTag(t, db)
	erasure, err := db.Erase(t.Context(), firn.EraseRequest{Subject: "member:3", Purge: true})
	if err != nil || erasure.Events != 1 || !erasure.Purged() {
		t.Errorf("erasing by the release's rules: %+v, %v", erasure, err)
	}
	if got := rows(t, db, "SELECT count(*), sum(length(name)) FROM loans WHERE member IN ('1', '3')"); got != "[[3 0]]" {
		t.Errorf("the erased members' rows, and the length of their names: %s", got)
	}
	state, err := db.State(t.Context(), firn.StateQuery{Stream: scavengedStream})
	if want := fmt.Sprintf(`{"sold":%d}`, state.Revision+1); err != nil || state.Partial || string(state.State) != want {
		t.Errorf("the state of scavenged events is %s (partial: %t, %v), want %s", state.State, state.Partial, err, want)
	}
}

// keepsBinaryNumbers shows that a fold from before cluster version 5, whose snapshot is needed, is
// not switched.
func keepsBinaryNumbers(t *testing.T, db *client.Client) {
	t.Helper()
	versions, err := db.DefinitionVersions(t.Context(), firn.FoldDefinition, "stock")
	if err != nil {
		t.Fatal(err)
	}
	d := versions[0]
	if again, err := db.Define(t.Context(), d.Class, d.Name, d.Source, firn.Any); err != nil || again.Numbers != firn.BinaryNumbers {
		t.Errorf("defined again, the fold has %q numbers: %v", again.Numbers, err)
	}
	if _, err := db.Define(t.Context(), d.Class, d.Name, append(d.Source, "numbers: decimal"...), firn.Any); !errors.Is(err, firn.ErrConflict) {
		t.Errorf("switching the fold: %v, want a conflict", err)
	}
}

func verifyArchive(t *testing.T, db *client.Client) {
	t.Helper()
	report, err := db.VerifyArchive(t.Context(), "", nil)
	if err != nil || len(report.Faults) > 0 || report.Events == 0 {
		t.Errorf("verifying the archive: %+v, %v", report, err)
	}
}
