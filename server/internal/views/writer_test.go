//go:build integration

package views_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

const loans = `
view: loans
category: loan
initial: {renewals: 0}
on:
  Lent: .member = $event.data.member | .due = $event.data.due
  Renewed: .due = $event.data.due | .renewals += 1
  Returned: "null"
columns: {member: text, due: time, renewals: integer}
`

func lent(member string) string {
	return fmt.Sprintf(`Lent {"member": %q, "due": "2026-03-15"}`, member)
}

func TestRowsAndTheirPast(t *testing.T) {
	t.Parallel()
	n := start(t)
	first := n.append("loan-1", lent("ann"))
	n.define(loans)
	n.append("loan-2", lent("bob"))
	n.append("loan-1", "Noted {}")
	renewed := n.append("loan-1", `Renewed {"due": "2026-04-01T02:00:00+02:00"}`)
	n.append("loan-2", "Returned")

	n.want("SELECT * FROM loans", fmt.Sprintf(`[["loan-1","ann","2026-04-01T00:00:00Z",1,%d,false]]`, renewed))
	n.wantAt(renewed-1, "SELECT _key, renewals FROM loans ORDER BY 1", `[["loan-1",0],["loan-2",0]]`)
	n.wantAt(first-1, "SELECT count(*) FROM loans", `[[0]]`)
	n.want("SELECT renewals, _from, _until FROM loans_history WHERE _key = 'loan-1' ORDER BY _from", fmt.Sprintf(`[[0,%d,%d],[1,%[2]d,null]]`, first, renewed))
	n.wantAt(renewed-1, "SELECT _until FROM loans_history WHERE _key = 'loan-1'", `[[null]]`)

	n.change("loan-2", firn.Delete{})
	n.wantAt(renewed-1, "SELECT _key FROM loans", `[["loan-1"]]`)

	n.define(loans + "history: false")
	n.refuses("SELECT * FROM loans_history", firn.ErrNotFound, "keeps no history")
	_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT * FROM loans", At: firn.PositionPoint(first)})
	wantError(t, err, firn.ErrInvalid, "keeps no history")

	must(n.store.Define(t.Context(), firn.ViewDefinition, "loans", nil, firn.Any))
	n.refuses("SELECT * FROM loans", firn.ErrNotFound, `no table "loans"`)
	if files := n.viewFiles(); len(files) > 0 {
		t.Errorf("the last view is deleted, and %d files are left", len(files))
	}
}

func TestAFailingEventFailsItsRowAlone(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(loans)
	n.append("loan-1", lent("ann"))
	before := n.append("loan-2", lent("bob"))
	bad := n.append("loan-2", `Renewed {"due": "soon"}`)
	n.append("loan-2", `Renewed {"due": "2026-05-01"}`)

	if got := n.ask(firn.SQLQuery{SQL: "SELECT _key FROM loans", AllowIncomplete: true}); rowsText(got.Rows) != `[["loan-1"]]` || got.Views[0].Failed != 1 {
		t.Errorf("got %+v", got)
	}
	if got := n.ask(firn.SQLQuery{SQL: "SELECT count(*) FROM loans", At: firn.PositionPoint(before)}); rowsText(got.Rows) != `[[2]]` {
		t.Errorf("before the failure: %+v", got)
	}
	_, err := n.views.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT 1 FROM loans"})
	wantError(t, err, firn.ErrProgram, "firn view failures loans")
	failures := must(n.views.ViewFailures(t.Context(), firn.ViewFailureQuery{View: "loans"}))
	if len(failures) != 1 || failures[0].Position != bad || failures[0].Key != "loan-2" || !strings.Contains(failures[0].Reason, `due is of type time, and the state has "soon"`) {
		t.Errorf("the failures are %+v", failures)
	}
	if later := must(n.views.ViewFailures(t.Context(), firn.ViewFailureQuery{View: "loans", After: bad})); len(later) > 0 {
		t.Errorf("after the last failure: %+v", later)
	}
}

func TestANewVersionIsBuiltBesideTheOld(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.append("loan-1", lent("ann"), `Extended {"due": "2026-04-01"}`)
	n.define(loans)
	n.define(loans + "# the same rows")
	if v := n.view("loans"); v.Version != 2 {
		t.Errorf("after a new comment: %+v", v)
	}

	n.free.Store(roomToServe)
	must(n.store.Define(t.Context(), firn.UpcasterDefinition, "renewed", []byte("upcaster: renewed\ncategory: loan\nsteps: [{type: Extended, from: 1, to: 1, renameType: Renewed}]"), firn.Any))
	must(n.store.Define(t.Context(), firn.ViewDefinition, "members", []byte("view: members\ncategory: loan\ncolumns: {member: text}"), firn.Any))
	testenv.Await(n.t, "the trouble", func() bool { return strings.Contains(n.view("loans").Trouble, "disk") })
	n.refuses("SELECT * FROM members", firn.ErrUnavailable, "members", "disk")
	n.restartWith(n.viewFiles())
	n.append("loan-1", `Extended {"due": "2026-05-01"}`)
	n.want("SELECT renewals FROM loans", "[[0]]") // by the upcasters that it began with

	n.free.Store(1 << 40)
	n.awaitBuilds()
	n.want("SELECT renewals, members.member FROM loans JOIN members USING (_key)", `[[2,"ann"]]`)
}

func TestAViewOfADeclaredFold(t *testing.T) {
	t.Parallel()
	n := start(t)
	define := func(class firn.DefinitionClass, name, source string) error {
		_, err := n.store.Define(t.Context(), class, name, []byte(source), firn.Any)
		return err
	}
	const view = "view: counts\ncategory: loan\nprefix: loan-x\nfold: count\ncolumns: {n: integer}"
	n.append("loan-x1", "A", "B")
	n.append("loan-y1", "A")
	wantError(t, define(firn.ViewDefinition, "counts", view), firn.ErrNotFound, `no fold "count"`)
	for step := range 2 {
		check(define(firn.FoldDefinition, "count", fmt.Sprintf("fold: count\ncategory: loan\non: {'*': .n += %d}", step+1)))
		n.define(view)
		n.want("SELECT _key, n FROM counts", fmt.Sprintf(`[["loan-x1",%d]]`, 2*(step+1)))
	}
	wantError(t, define(firn.FoldDefinition, "count", ""), firn.ErrConflict, "the view counts uses")
}

func (n *node) lendMany(count int) {
	var writes []firn.Write
	for i := range count {
		writes = append(writes, firn.To(fmt.Sprint("loan-", i), firn.Any, firn.Draft{Type: "Lent", Data: fmt.Appendf(nil, `{"member": "%s%d"}`, strings.Repeat("m", 100), i)}))
	}
	must(n.store.Append(n.t.Context(), writes...))
}

func TestFilesThatCannotBeTrusted(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairViews)
	other := start(t)
	other.define(loans)
	other.lendMany(700)
	other.want("SELECT count(*) FROM loans", "[[700]]")
	ahead := other.viewFiles()

	n := start(t)
	n.define(loans)
	n.lendMany(300)
	n.want("SELECT count(*) FROM loans", "[[300]]")
	n.close()
	whole := n.viewFiles()["views.db"]
	n.open()
	flipped := bytes.Clone(whole)
	flipped[bytes.LastIndex(flipped, []byte(`{"due":null,"member":"m`))-20] ^= 1

	count := func(what string, files map[string][]byte, want string) {
		t.Log(what)
		n.restartWith(files)
		n.want("SELECT count(*) FROM loans WHERE member GLOB 'mmm*' AND ltrim(member, 'm') = substr(_key, 6)", want)
	}
	count("a flipped bit", map[string][]byte{"views.db": flipped}, "[[300]]")
	count("cut off", map[string][]byte{"views.db": whole[:len(whole)/2]}, "[[300]]")
	count("empty", map[string][]byte{"views.db": nil}, "[[300]]")
	count("no database", map[string][]byte{"views.db": bytes.Repeat([]byte("x"), 9000)}, "[[300]]")
	count("a log alone", map[string][]byte{"views.db-wal": ahead["views.db-wal"]}, "[[300]]")
	count("ahead of the store", ahead, "[[300]]")
	n.lendMany(500)
	count("of another store", ahead, "[[500]]")

	n.restartWith(map[string][]byte{"views.db": flipped})
	testenv.Await(n.t, "the file", func() bool { return n.view("loans").Version > 0 })
	must(n.Verify(t.Context()))
	n.want("SELECT count(*) FROM loans", "[[500]]")
}

func (n *node) filesWith(secret string) (names []string) {
	check(filepath.WalkDir(n.viewsDir(), func(path string, d fs.DirEntry, err error) error {
		if b, _ := os.ReadFile(path); testenv.HasRemnant(b, secret) {
			names = append(names, path)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}))
	return names
}

func TestPurgeLeavesNoText(t *testing.T) {
	t.Parallel()
	n := start(t)
	n.define(loans + "indexes: [member]")
	n.define("view: members\ncategory: loan\nkey: $event.data.member\ncolumns: {due: time}")
	n.lendMany(200)
	secrets := []string{rand.Text(), rand.Text(), rand.Text(), rand.Text()}
	n.append("loan-gone", lent(secrets[0]), fmt.Sprintf(`Renewed {"due": %q}`, secrets[1])) // a failure's reason
	n.append("loan-old", lent(secrets[2]))
	n.append("loan-long", lent(secrets[3]))
	n.wantRest("SELECT count(*) FROM members", "[[203]]")
	for _, secret := range secrets { // the other view may still be building
		testenv.Await(t, "the search to find what is there", func() bool { return n.filesWith(secret) != nil })
	}

	n.change("loan-old", firn.Limits{MaxAge: time.Second}) // only now, or it could expire before the search
	n.change("loan-long", firn.Limits{MaxCount: 1})
	n.change("loan-gone", firn.Tombstone{})
	n.append("loan-long", lent("ann"))
	n.pass(2 * time.Second) // less than limits may lag
	if purged := must(n.dial().Purge(t.Context(), firn.ID{}, nil)); purged.Members[0].Left != "" {
		t.Fatal(purged.Members[0].Left)
	}
	for i, secret := range secrets {
		if names := n.filesWith(secret); names != nil {
			t.Errorf("secret %d is still in %v", i, names)
		}
	}
	n.append("loan-new", lent("bob"))
	n.want("SELECT count(*) FROM loans", "[[202]]")

	// The copy has checksums too.
	testenv.AllowRepairs(t, testenv.RepairViews)
	n.close()
	file := n.viewFiles()["views.db"]
	n.open()
	n.restartWith(map[string][]byte{"views.db": bytes.ReplaceAll(file, []byte("bob"), []byte("bib"))})
	n.want("SELECT member FROM loans WHERE _key = 'loan-new'", `[["bob"]]`)
}

func TestANodeWithoutViews(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairViews)
	n := start(t)
	n.append("loan-1", lent("ann"))
	n.define(loans)
	n.config.NoViews = true
	n.restartWith(n.viewFiles())
	n.refuses("SELECT 1", firn.ErrUnavailable, "--views=false")
	must(n.dial().Purge(t.Context(), firn.ID{}, nil))
	testenv.Await(n.t, "the files to go", func() bool { return len(n.viewFiles()) == 0 })
}

func TestViewsContinueAfterTheyWereOff(t *testing.T) {
	t.Parallel()
	n := start(t)
	restart := func(off bool) {
		n.close()
		n.config.NoViews = off
		n.open()
	}
	n.define(loans)
	n.define("view: members\ncategory: loan\nkey: $event.data.member\ncolumns: {due: time}")
	secret := rand.Text()
	n.append("loan-1", lent("ann"))
	n.append("loan-2", lent(secret))
	n.append("loan-3", lent("cy"))
	n.want("SELECT count(*) FROM loans, members", "[[9]]")
	marker := filepath.Join(n.viewsDir(), "marker") // starting over removes the directory
	check(os.WriteFile(marker, nil, 0o600))

	restart(true)
	n.append("loan-4", lent("di"))
	n.change("loan-3", firn.Delete{})
	check(n.erase(firn.EraseRequest{Stream: "loan-2"}))
	must(n.dial().Scavenge(t.Context(), firn.ID{}, nil))

	restart(false)
	n.want("SELECT member FROM loans ORDER BY 1", `[["ann"],["di"]]`)
	n.want("SELECT _key FROM members ORDER BY 1", `[["ann"],["di"]]`)
	must(os.Stat(marker))
	must(n.dial().Purge(t.Context(), firn.ID{}, nil))
	if names := n.filesWith(secret); names != nil {
		t.Errorf("the erased value is still in %v", names)
	}
}

// Rows of more events than one step folds are folded again in several, also across a restart.
func TestLongRows(t *testing.T) {
	t.Parallel()
	n := start(t)
	const rules = "category: meter\non: {'*': .sum += $event.revision}\ncolumns: {sum: integer}\n"
	n.define("view: meters\n" + rules)
	n.define("view: types\nkey: $event.type\n" + rules)
	n.append("meter-1", strings.Fields(strings.Repeat("Read ", 3000))...)
	n.want("SELECT meters.sum, types.sum FROM meters, types", "[[4498500,4498500]]")
	n.change("meter-1", firn.Truncate{Before: 1000})
	n.restartWith(n.viewFiles())
	n.want("SELECT meters.sum, types.sum, types._partial FROM meters, types", "[[3999000,3999000,true]]")
	n.want("SELECT count(*) FROM types_history", "[[2000]]")
}
