//go:build integration

package views_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/wire"
)

// mirror is a reader of a view's feed.
type mirror struct {
	*node
	name       string
	rows       map[string][]any
	checkpoint string
	starts     []wire.FeedStart

	stops   bool // at a failure
	stopped error
}

// read takes pages, until it has caught up or has had so many.
func (m *mirror) read(pages int) {
	db := m.dial()
	defer db.Close()
	follow := db.FollowIncompleteView
	if m.stops {
		follow = db.FollowView
	}
	for page, err := range follow(m.t.Context(), m.name, m.checkpoint) {
		if check(err); page.Start != "" {
			m.rows, m.starts = map[string][]any{}, append(m.starts, page.Start)
		}
		for _, row := range page.Rows {
			m.rows[row[0].(string)] = row
		}
		for _, key := range page.Removed {
			delete(m.rows, key)
		}
		m.checkpoint, m.stopped = page.Checkpoint, page.Err()
		if pages--; page.CaughtUp || m.stopped != nil || pages == 0 {
			return
		}
	}
}

// catchUp compares the rows with the view, and returns why the feed has started since the last time.
func (m *mirror) catchUp() (starts string) {
	m.t.Helper()
	m.read(-1)
	q := firn.SQLQuery{SQL: "SELECT * FROM " + m.name + " ORDER BY _key", AllowIncomplete: true}
	if want := rowsText(m.ask(q).Rows); m.text(0) != want || m.stopped != nil {
		m.t.Errorf("the copy of %s: %v\n got %s\nwant %s", m.name, m.stopped, m.text(0), want)
	}
	starts, m.starts = fmt.Sprint(m.starts), nil
	return starts
}

// text returns the rows without some of their last columns.
func (m *mirror) text(without int) string {
	var rows [][]any
	for _, key := range slices.Sorted(maps.Keys(m.rows)) {
		rows = append(rows, m.rows[key][:len(m.rows[key])-without])
	}
	return rowsText(rows)
}

func (m *mirror) wantStarts(when, want string) {
	m.t.Helper()
	if got := m.catchUp(); got != want {
		m.t.Errorf("%s: the feed has started for %s, want %s", when, got, want)
	}
}

const notesView = "view: notes\ncategory: note\ncolumns: {text: text, fee: decimal(3), at: time, more: json, open: boolean}"

func TestFeedContinuesOrStartsAgain(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(notesView)
	m := &mirror{node: n, name: "notes"}
	m.wantStarts("without rows", "[new]")
	n.append("note-1", `Set {"text": "a", "fee": 1.5, "at": "2026-03-01", "more": [1], "open": true}`)
	n.append("note-2", `Set {}`)
	m.wantStarts("after appends", "[]")

	n.close()
	n.open()
	n.change("note-2", firn.Delete{})
	m.wantStarts("after a restart and a deletion", "[]")
	check(n.erase(firn.EraseRequest{Stream: "note-2", Purge: true}))
	m.wantStarts("after a purge of what the reader has removed", "[]")

	n.append("note-3", `Set {}`)
	m.catchUp()
	check(n.erase(firn.EraseRequest{Stream: "note-3", Purge: true}))
	m.wantStarts("after a purge of what the reader still has", "[expired]")

	// The crash undoes a commit that the reader has seen. The row's whole life is then one commit.
	saved := n.viewFiles()
	n.append("note-4", `Set {}`)
	m.catchUp()
	n.change("note-4", firn.Delete{})
	n.append("note-5", `Set {}`)
	n.restartWith(saved)
	m.wantStarts("after a crash", "[expired]")

	n.define(strings.Replace(notesView, "text: text, ", "", 1))
	m.wantStarts("after a new version", "[other-version]")

	m.node = start(t)
	m.define(strings.Replace(notesView, "text: text, ", "", 1))
	if got := m.catchUp(); got == "[]" {
		t.Error("another store has taken the checkpoint")
	}
	for _, err := range m.dial().FollowView(t.Context(), "notes", "12") {
		wantError(t, err, firn.ErrInvalid, `"12" is not a valid checkpoint`)
		break
	}
}

func TestFeedStopsBeforeAFailure(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`
upcaster: people
tags: [{type: Set, key: person, value: /person}]
personal: [{type: Set, subject: person, replace: {/name: ""}}]`), firn.Any))
	const rules = "category: bill\non: {Set: merge}\ncolumns: {name: text, total: integer}\n"
	const key = "key: $event.stream\n"
	views := []struct{ name, source, erased string }{
		{"exact", rules, `[["bill-1","",1],["bill-2","",2],["bill-3","cy",3]]`},
		{"exact_keyed", rules + key, `[["bill-1","",1],["bill-2","",2],["bill-3","cy",3]]`},
		{"recent", rules + "history: false", `[["bill-1","",1],["bill-2","",20],["bill-3","cy",3]]`},
		{"recent_keyed", rules + key + "history: false", `[["bill-1","",1],["bill-2","",20],["bill-3","cy",30]]`},
	}
	for i, name := range []string{"ann", "bob", "cy", "dan"} {
		n.append(fmt.Sprint("bill-", i+1), fmt.Sprintf(`Set {"person": %q, "name": %[1]q, "total": %d}`, name, i+1))
	}
	var mirrors []*mirror
	for _, v := range views {
		n.define("view: " + v.name + "\n" + v.source)
		m := &mirror{node: n, name: v.name, stops: true}
		m.catchUp()
		mirrors = append(mirrors, m)
	}
	wantStopped := func(m *mirror, want string) {
		t.Helper()
		if m.read(-1); m.text(2) != want {
			t.Errorf("%s\n got %s\nwant %s", m.name, m.text(2), want)
		}
		wantError(t, m.stopped, firn.ErrProgram, "bill-1/1", "firn view failures "+m.name)
	}
	n.append("bill-1", `Set {"person": "ann", "total": "many"}`)
	n.append("bill-2", `Set {"person": "bob", "total": 20}`)
	n.append("bill-3", `Set {"person": "cy", "total": 30}`)
	for _, m := range mirrors {
		wantStopped(m, `[["bill-1","ann",1],["bill-2","bob",2],["bill-3","cy",3],["bill-4","dan",4]]`)
	}
	late := &mirror{node: n, name: "exact_keyed", stops: true}
	wantStopped(late, "[]")

	check(n.erase(firn.EraseRequest{Subject: "person:ann"}))
	check(n.erase(firn.EraseRequest{Subject: "person:bob"}))
	check(n.erase(firn.EraseRequest{Stream: "bill-4", Purge: true}))
	for i, m := range mirrors {
		wantStopped(m, views[i].erased)
	}
	wantStopped(late, "[]")

	n.change("bill-1", firn.Delete{})
	for _, m := range append(mirrors, late) {
		m.catchUp()
	}
}

func TestStoppedFeedKeepsAnErasedRowOfANewVersion(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`{upcaster: people,
tags: [{type: Set, key: person, value: /person}], personal: [{type: Set, subject: person, replace: {/name: ""}}]}`), firn.Any))
	const view = "view: bills\ncategory: bill\ncolumns: {name: text, total: integer}\non:\n  Set: "
	n.define(view + "merge")
	n.append("bill-1", `Set {"person": "ann", "name": "ann", "total": 1}`)
	n.append("bill-2", `Set {"person": "bob", "name": "bob"}`)
	m := &mirror{node: n, name: "bills", stops: true}
	m.catchUp()
	n.define(view + "$event.data | .total *= 1")
	check(n.erase(firn.EraseRequest{Subject: "person:ann"}))
	if m.read(-1); m.stopped == nil || m.text(2) != `[["bill-1","",1],["bill-2","bob",null]]` {
		t.Errorf("the copy has %s, and %v", m.text(2), m.stopped)
	}
}

func TestStoppedFeedKeepsRowsThatANewVersionFails(t *testing.T) {
	t.Parallel()
	n := start(t)
	const view = "view: bills\ncategory: bill\nkey: $event.stream\ncolumns: {text: text, total: integer}\non:\n  Set: "
	n.define(view + "merge")
	var want []string
	for i := range 14 { // of several pages, with sound rows between the failed ones
		stream := fmt.Sprintf("bill-%02d", i)
		n.append(stream, fmt.Sprintf(`Set {"text": %q, "total": 1}`, strings.Repeat("x", 200<<10)))
		if want = append(want, stream); i%8 != 1 {
			n.append(stream, `Set {}`)
		}
	}
	m := &mirror{node: n, name: "bills", stops: true}
	m.catchUp()
	n.define(view + "$event.data | .total *= 1")
	n.change("bill-00", firn.Tombstone{})
	m.read(-1)
	if got := slices.Sorted(maps.Keys(m.rows)); m.stopped == nil || !slices.Equal(got, want[1:]) {
		t.Errorf("the copy has %v, and %v", got, m.stopped)
	}
}

func TestFeedRemovesARowThatAnErasureFails(t *testing.T) {
	t.Parallel()
	n := start(t)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`
upcaster: people
tags: [{type: Set, key: person, value: /person}]
personal: [{type: Set, subject: person, replace: {/at: erased}}]`), firn.Any))
	n.define(notesView)
	n.append("note-1", `Set {"person": "ann", "at": "1990-03-01"}`)
	n.append("note-2", `Set {"person": "bob", "at": "1991-03-01"}`)
	m := &mirror{node: n, name: "notes", stops: true}
	m.catchUp()
	check(n.erase(firn.EraseRequest{Subject: "person:ann", Force: true, Purge: true}))
	if m.read(-1); m.stopped == nil || len(m.rows) != 1 || m.rows["note-2"] == nil {
		t.Errorf("the copy has %v, and %v", m.rows, m.stopped)
	}
}

func TestStoppedFeedReplacesTheRowsOfAnotherHistory(t *testing.T) {
	t.Parallel()
	n, other := start(t), start(t)
	n.define(notesView)
	n.append("note-1", `Set {"text": "lost"}`)
	n.append("note-2", `Set {"text": "lost"}`)
	m := &mirror{node: n, name: "notes", stops: true}
	m.catchUp()
	other.define(notesView)
	other.append("note-1", `Set {"text": "a"}`, `Set {"fee": "much"}`)
	other.append("note-3", `Set {"text": "c"}`)
	m.node = other
	if m.read(-1); m.stopped == nil || m.text(6) != `[["note-1","a"],["note-3","c"]]` || fmt.Sprint(m.starts) != "[other-history]" {
		t.Errorf("the copy has %s after %v, and %v", m.text(6), m.starts, m.stopped)
	}
}

func TestStoppedFeedListsInPages(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(notesView + "\nkey: $event.data.k\non: {Set: merge}")
	for i := range 9 {
		n.append(fmt.Sprint("note-", i), fmt.Sprintf(`Set {"k": "%d", "text": %q}`, i, strings.Repeat("x", 200<<10)))
	}
	m := &mirror{node: n, name: "notes", stops: true}
	m.catchUp()
	n.append("note-9", `Set {}`)
	n.change("note-8", firn.Tombstone{})
	m.read(1)
	n.change("note-0", firn.Tombstone{}) // of the first page
	m.read(-1)
	m.read(-1)
	wantError(t, m.stopped, firn.ErrProgram, "note-9/0", "// empty")
	if got := slices.Sorted(maps.Keys(m.rows)); strings.Join(got, "") != "1234567" {
		t.Errorf("the copy has %v", got)
	}
}

func TestFeedWhileRowsAreListed(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(notesView)
	long := fmt.Sprintf(`Set {"text": %q}`, strings.Repeat("x", 200<<10))
	for i := range 9 {
		n.append(fmt.Sprint("note-", i+1), long)
	}
	m := &mirror{node: n, name: "notes"}
	if m.read(1); len(m.rows) != 6 {
		t.Fatalf("the first page has %d rows, want the 6 that fill 1 MiB", len(m.rows))
	}
	n.append("note-0", `Set {}`)
	n.append("note-1", `Set {"open": true}`)
	n.change("note-2", firn.Delete{})
	n.change("note-7", firn.Delete{})
	m.wantStarts("after changes on both sides of the page's end", "[new]")
}

func TestFeedOfASlowReaderExpires(t *testing.T) {
	views.KeepChanges(t, 10)
	n := start(t)
	n.define(notesView)
	m := &mirror{node: n, name: "notes"}
	m.catchUp()
	change := func(times int) {
		for i := range times {
			n.append("note-1", fmt.Sprintf(`Set {"fee": %d}`, i))
			n.want("SELECT count(*) FROM notes", "[[1]]")
		}
	}
	change(5)
	m.wantStarts("after fewer changes than are kept", "[]")
	change(20)
	m.wantStarts("after more changes than are kept", "[expired]")
}

func TestVerifyChangesNoRow(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(loans)
	n.lendMany(5)
	m := &mirror{node: n, name: "loans"}
	m.catchUp()
	must(n.Verify(t.Context()))
	clear(m.rows)
	if m.read(-1); len(m.rows) > 0 {
		t.Errorf("the feed has %d changed rows", len(m.rows))
	}
}
