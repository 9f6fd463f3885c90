//go:build integration

package views_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

const sharedRules = `
category: [a, b]
row_security: true
initial: {total: 0}
on:
  Added: .total += $event.data.n | .name = $event.data.name | .code = $event.data.code
  Closed: "null"
  Broken: .total = $event.data.name
columns: {total: integer, name: text, code: text}
indexes: [total, [name, total]]
search: name
`

var sharedViews = map[string]string{
	"streams": "view: streams" + sharedRules,
	"recent":  "view: recent\nhistory: false" + sharedRules,
	"owners": "view: owners" + sharedRules + `tenant: ["a-{tenant}-", "b-{tenant}-"]
each: $event.data.owners[]
key: $item`,
}

// dialWith defines a user with some rules, such as "read:a-". One that begins with ! denies.
func (n *node) dialWith(name string, rules ...string) *client.Client {
	return servertest.Dial(n.t, n.config.Listen.Client, client.Options{Token: n.tokenWith(name, rules...)})
}

func (n *node) tokenWith(name string, rules ...string) string {
	token, allow, deny := firn.NewToken(), []firn.Rule{}, []firn.Rule{}
	for _, text := range rules {
		if text, denies := strings.CutPrefix(text, "!"); denies {
			deny = append(deny, must(firn.ParseRule(text)))
		} else {
			allow = append(allow, must(firn.ParseRule(text)))
		}
	}
	change := firn.UserChange{Token: new(firn.TokenHash(token)), Allow: &allow, Deny: &deny}
	if len(rules) == 0 {
		change = firn.UserChange{Token: change.Token, Role: firn.RoleAdmin}
	}
	must(n.store.Define(n.t.Context(), firn.UserDefinition, name, change.Source(), firn.Any))
	return token
}

// sharedStore is a node with the shared views, an admin, and the user of the tenant acme.
type sharedStore struct {
	*node
	admin, tenant *client.Client
}

func startShared(t *testing.T) sharedStore {
	s := sharedStore{node: start(t)}
	must(s.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(`
upcaster: people
tags: [{type: Added, key: person, value: /person}]
personal: [{type: Added, subject: person, replace: {/name: "", /owners: [gone]}}]`), firn.Any))
	for _, name := range []string{"owners", "recent", "streams"} {
		s.define(sharedViews[name])
	}
	s.admin, s.tenant = s.dialWith("boss"), s.dialWith("acme", "read:a-acme-", "read:b-acme-")
	return s
}

func (s sharedStore) head() firn.Position {
	head, _, err := s.store.Head(s.t.Context(), firn.Consistency{})
	return must(head, err)
}

// tenantQueries have VIEW for a view. Many fail for some rows, and then quote their values.
var tenantQueries = []string{
	"SELECT * FROM VIEW ORDER BY _key",
	"SELECT count(*), sum(total), min(_key), max(_key) FROM VIEW",
	"SELECT _key FROM VIEW WHERE _key > 'a-acme-1' ORDER BY _key DESC LIMIT 3",
	"SELECT * FROM VIEW WHERE _key IN ('a-acme-1', 'a-acme.', 'a-bolt-1', 'acme-ann', 'bolt-ann') ORDER BY 1",
	"SELECT _key FROM VIEW WHERE total = 2 OR _key = 'b-acme-2' OR total IN (1, '3') ORDER BY 1",
	"SELECT _key FROM VIEW WHERE name = 'acme 1' AND total = 1 ORDER BY 1 DESC",
	"SELECT _key FROM VIEW WHERE total > 0 AND json_extract('{}', iif(_key LIKE '%acme-%', '$', _key || name)) IS NULL",
	"SELECT json_extract('{}', max(_key || name)) FROM VIEW",
	"SELECT code FROM VIEW ORDER BY code",
	"SELECT a._key, count(b._key) FROM VIEW a LEFT JOIN VIEW b ON a.code = b.code GROUP BY 1 ORDER BY 1",
	"SELECT a._key, b._key FROM VIEW a JOIN VIEW b USING (total) ORDER BY 1, 2",
	"SELECT count(*) FROM generate_series(1, 40) s LEFT JOIN VIEW v ON v._position = s.value",
	"SELECT _key FROM VIEW WHERE matches(name, 'acme 1') ORDER BY 1",
	"SELECT _key FROM VIEW WHERE matches(name, '1') OR matches(name, '') ORDER BY 1",
	"SELECT _key FROM VIEW WHERE json_extract('{}', iif(name LIKE 'acme%', '$', name)) IS NULL AND matches(name, 'bolt')",
	"SELECT * FROM VIEW_history ORDER BY _key, _from",
	"SELECT _key, _from FROM VIEW_history WHERE _key <= 'b-acme.' ORDER BY _key DESC, _from DESC LIMIT 50",
	"SELECT count(*) FROM VIEW_history WHERE _key IN ('a-acme.', 'a-acme2-1', 'acme2-ann') OR _from > 30",
	"SELECT _key FROM VIEW WHERE total >= 1 ORDER BY total DESC, _key LIMIT 4",
	"SELECT nothing_here FROM VIEW",
}

// TestRandomTenants compares what a tenant gets from a shared store with what it, and an admin, get
// from a store that has only its events, at the same positions.
func TestRandomTenants(t *testing.T) {
	t.Parallel()
	seed := testenv.Seed(t)
	for round := range testenv.Count(t, "FIRN_VIEWS", 2) {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			t.Parallel()
			random, shared, alone := rand.New(rand.NewPCG(seed, uint64(round))), startShared(t), startShared(t)
			feeds := map[string]*[2]tenantFeed{"owners": {}, "recent": {}, "streams": {}}
			for step := 1; step <= 160 && !t.Failed(); step++ {
				// The others are the neighbours of acme in the order of keys. The first has no tenant.
				tenant := []string{"acme-", "acme-", "acme-", "acme.", "acme2-", "acm-", "bolt-"}[random.IntN(7)]
				change := randomTenantChange(random, tenant)
				if change(shared); tenant == "acme-" {
					change(alone)
				}
				for alone.head() < shared.head() {
					alone.append("filler-1", "Filled")
				}
				if step%40 == 0 {
					compareTenant(random, shared, alone, feeds)
				}
			}
		})
	}
}

func randomTenantChange(random *rand.Rand, tenant string) func(sharedStore) {
	prefix := []string{"a-", "b-"}[random.IntN(2)] + tenant
	stream := prefix + []string{"", "1", "2", "3"}[random.IntN(4)]
	typ := append(slices.Repeat([]string{"Added"}, 18), "Closed", "Closed", "Broken")[random.IntN(21)]
	owners := []string{`["ann"]`, `["ann", "bob"]`, `["bob", "cy"]`, `["dan", "eve"]`, `["fay"]`, `["cy", null]`, `"none"`}[random.IntN(7)]
	code, dice, person := fmt.Sprint(random.IntN(3)), random.IntN(100), random.IntN(4)
	if tenant != "acme-" { // which sorts wrongly as text, so that a warning would quote it
		code = []string{"900", "1000"}[random.IntN(2)]
	}
	event := fmt.Sprintf(`%s {"n": 1, "name": "%s %d", "code": %q, "owners": %s, "person": %d}`, typ, strings.Trim(tenant, "-."), random.IntN(3), code, owners, person)
	return func(s sharedStore) {
		info, err := s.store.Stream(s.t.Context(), stream, firn.Point{})
		switch live := err == nil && info.Events > 0; {
		case dice < 3 && live:
			s.change(stream, firn.Delete{})
		case dice < 9 && live:
			s.change(stream, firn.Truncate{Before: info.FirstRevision + 1})
		case dice < 13 && live:
			if err := s.erase(firn.EraseRequest{Subject: fmt.Sprint("person:", person), Prefix: prefix}); !errors.Is(err, firn.ErrNotFound) {
				check(err)
			}
		default:
			s.append(stream, event)
		}
	}
}

func compareTenant(random *rand.Rand, shared, alone sharedStore, feeds map[string]*[2]tenantFeed) {
	t, ctx := shared.t, shared.t.Context()
	same := func(what string, ask func(*client.Client) string) {
		ask(shared.admin) // who leaves its statements in the same connections
		got := ask(shared.tenant)
		for _, want := range []string{ask(alone.tenant), ask(alone.admin)} {
			if got != want {
				t.Errorf("%s\n got %s\nwant %s", what, got, want)
			}
		}
	}
	for name, feed := range feeds {
		for _, sql := range tenantQueries {
			for _, at := range []firn.Point{{}, firn.PositionPoint(1 + firn.Position(random.Uint64N(uint64(shared.head()))))} {
				q := firn.SQLQuery{SQL: strings.ReplaceAll(sql, "VIEW", name), At: at, AllowIncomplete: random.IntN(3) != 0}
				same(fmt.Sprint(q.SQL, " at ", at), func(db *client.Client) string {
					result, err := db.SQL(ctx, q)
					result.Elapsed = 0
					return fmt.Sprint(result, err)
				})
			}
		}
		q := firn.ViewFailureQuery{View: name, After: firn.Position(random.IntN(2) * 60), Limit: random.Uint64N(4)}
		same(fmt.Sprint(q), func(db *client.Client) string { return fmt.Sprint(db.ViewFailures(ctx, q)) })
		if got, want := feed[0].read(t, shared.tenant, name), feed[1].read(t, alone.admin, name); got != want {
			t.Errorf("the feed of %s\n got %s\nwant %s", name, got, want)
		}
	}
	same("the list", func(db *client.Client) string {
		all := must(db.Views(ctx, firn.Consistency{}))
		for i := range all {
			if db == shared.tenant && all[i].Bytes > 0 {
				t.Errorf("a tenant learns the size of %s", all[i].Name)
			}
			all[i].Bytes = 0
		}
		return fmt.Sprint(all)
	})
}

// tenantFeed is a copy of a view.
type tenantFeed struct {
	rows map[string][]any
	last wire.FeedPage
}

// read catches up, and returns all that it knows but the checkpoint.
func (f *tenantFeed) read(t *testing.T, db *client.Client, view string) string {
	for page, err := range db.FollowIncompleteView(t.Context(), view, f.last.Checkpoint) {
		if check(err); page.Start != "" {
			f.rows = map[string][]any{}
		}
		for _, row := range page.Rows {
			f.rows[row[0].(string)] = row
		}
		for _, key := range page.Removed {
			if delete(f.rows, key); !strings.Contains(key, "acme-") {
				t.Errorf("the feed has removed %s", key)
			}
		}
		if f.last = page; page.CaughtUp {
			break
		}
	}
	return fmt.Sprint(f.rows, f.last.Start, f.last.Total, f.last.Pending, f.last.Position, f.last.Gaps())
}

func TestWhoGetsWhichRows(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	s.define("view: whole\ncategory: a\ncolumns: {n: integer}")
	for _, stream := range []string{"a-acme-1", "a-acme-2", "a-acme2-1", "b-acme-1", "b-bolt-1"} {
		s.append(stream, `Added {"n": 1, "owners": ["x"]}`)
	}
	for rules, want := range map[string][2]string{
		"read:a-acme- read:b-acme-":            {"a-acme-1,a-acme-2,b-acme-1", "acme-x"},
		"read:a-acme read:b-":                  {"a-acme-1,a-acme-2,a-acme2-1,b-acme-1,b-bolt-1", "acme-x,acme2-x"},
		"read !read:a-acme-2":                  {"a-acme-1,a-acme2-1,b-acme-1,b-bolt-1", "acme2-x,bolt-x"},
		"read !all:b-":                         {"a-acme-1,a-acme-2,a-acme2-1", "forbidden"},
		"read:a-acme-":                         {"a-acme-1,a-acme-2", "forbidden"},
		"read:a-acme-1 read:b-acme-":           {"a-acme-1,b-acme-1", "forbidden"},
		"read:c- append:a- consume:b-":         {"forbidden", "forbidden"},
		"read:a-acme- read:b-acme- !read:b-ac": {"a-acme-1,a-acme-2", "forbidden"},
	} {
		db := s.dialWith("user", strings.Fields(rules)...)
		for i, view := range []string{"streams", "owners"} {
			got := "forbidden"
			if result, err := db.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT group_concat(_key ORDER BY _key) FROM " + view}); !errors.Is(err, firn.ErrForbidden) {
				got = fmt.Sprint(must(result, err).Rows[0][0])
			}
			if got != want[i] {
				t.Errorf("with %s, %s has %s, want %s", rules, view, got, want[i])
			}
		}
	}
	_, err := s.tenant.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT count(*) FROM whole"})
	wantError(t, err, firn.ErrForbidden, "row_security")
	s.want("SELECT _tenant, total FROM owners ORDER BY 1", `[["acme",3],["acme2",1],["bolt",1]]`)
}

func TestFeedStopsOnlyForItsTenant(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	s.append("a-acme-1", `Added {"n": 1, "name": "x", "owners": []}`)
	s.append("a-bolt-1", `Broken {"name": "x", "owners": []}`)
	var page wire.FeedPage
	read := func() {
		for next, err := range s.tenant.FollowView(t.Context(), "streams", page.Checkpoint) {
			page = must(next, err)
			break
		}
	}
	if read(); !page.CaughtUp {
		t.Errorf("after another tenant's failure: %+v", page)
	}
	s.append("a-acme-2", `Broken {"name": "x", "owners": []}`)
	s.change("a-bolt-1", firn.Tombstone{})
	s.change("a-acme-1", firn.Tombstone{})
	if read(); page.CaughtUp || !strings.Contains(page.Stopped, "a-acme-2/0") || fmt.Sprint(page.Removed) != "[a-acme-1]" {
		t.Errorf("after its own: %+v", page)
	}
}

func TestStoppedFeedListsOnlyItsTenantsFailedRows(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	s.define(strings.Replace(sharedViews["owners"], "owners", "latest\nhistory: false", 1))
	var page wire.FeedPage
	read := func() {
		for next, err := range s.tenant.FollowView(t.Context(), "latest", page.Checkpoint) {
			page = must(next, err)
			break
		}
	}
	s.append("a-acme-1", `Added {"n": 1, "owners": ["ann"]}`)
	read()
	for _, stream := range []string{"a-acme-2", "a-bolt-2"} {
		s.append(stream, `Added {"n": 2, "owners": ["bob"]}`, `Broken {"name": "x", "owners": ["bob"]}`)
	}
	s.change("a-acme-1", firn.Tombstone{})
	if read(); len(page.Rows) != 1 || fmt.Sprint(page.Rows[0][:2]) != "[acme-bob 2]" {
		t.Errorf("%+v", page)
	}
}

func TestFeedStartsAgainWithOtherPermissions(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	s.append("a-acme-1", `Added {"n": 1}`)
	s.append("b-acme-1", `Added {"n": 1}`)
	var feed tenantFeed
	feed.read(t, s.tenant, "streams")
	if feed.read(t, s.dialWith("acme", "read:a-acme-"), "streams"); feed.last.Start != wire.FeedExpired || len(feed.rows) != 1 {
		t.Errorf("the feed has started for %q, and has %v", feed.last.Start, feed.rows)
	}
}

// Neither a watch nor a feed that waits tells a tenant when others write.
func TestOtherTenantsWakeNobody(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	answers, pages := make(chan string, 100), make(chan string, 1)
	go func() {
		for result, err := range s.tenant.WatchSQL(ctx, firn.SQLQuery{SQL: "SELECT count(*) FROM streams"}) {
			answers <- fmt.Sprint(result.Rows, result.Warnings, err)
		}
	}()
	var feed tenantFeed
	feed.read(t, s.tenant, "streams")
	wait := must(http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.config.Listen.HTTP+"/v1/views/streams/feed?wait=1m&checkpoint="+feed.last.Checkpoint, nil))
	wait.Header.Set("Authorization", "Bearer "+s.tokenWith("reader", "read:a-acme-", "read:b-acme-"))
	go func() {
		page := must(http.DefaultClient.Do(wait))
		defer page.Body.Close()
		pages <- string(must(io.ReadAll(page.Body)))
	}()
	wantAnswer := func(want string) {
		t.Helper()
		if next := <-answers; next != want {
			t.Errorf("got %s, want %s", next, want)
		}
	}
	wantAnswer("[[0]] [] <nil>")
	for i := range 50 { // so that the feed waits for some of them
		s.append(fmt.Sprint("a-bolt-", i), `Broken {"name": "x"}`)
		s.wantRest("SELECT count(*) FROM streams", `[[0]]`)
	}
	s.append("a-acme-1", `Added {"n": 1}`)
	wantAnswer("[[1]] [] <nil>")
	if page := <-pages; !strings.Contains(page, `"rows":[["a-acme-1",`) || !strings.Contains(page, `"failed":0`) {
		t.Errorf("the feed has ended its wait with %s", page)
	}
}

// Every user gets the node's status.
func TestStatusCountsNoFailures(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	var warnings [2][]string
	for i := range warnings {
		s.append(fmt.Sprint("a-bolt-", i), `Broken {"name": "x"}`)
		s.awaitBuilds()
		s.wantRest("SELECT count(*) FROM streams", `[[0]]`) // a query waits for the event
		warnings[i] = must(s.tenant.Status(t.Context(), s.config.Listen.Client)).Warnings
	}
	if !slices.Equal(warnings[0], warnings[1]) {
		t.Errorf("another tenant's failure has changed %q to %q", warnings[0], warnings[1])
	}
}

func TestTenantSeesVersionsWithRowSecurity(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	for _, step := range []struct {
		rowSecurity bool
		want        string
	}{{false, "not found"}, {true, "[2]"}, {false, "not found"}, {true, "[2 4]"}} {
		s.define(fmt.Sprint("view: later\ncategory: a\ncolumns: {n: integer}\nrow_security: ", step.rowSecurity))
		got := "not found"
		if all, err := s.tenant.DefinitionVersions(t.Context(), firn.ViewDefinition, "later"); !errors.Is(err, firn.ErrNotFound) {
			var versions []uint64
			for _, d := range must(all, err) {
				versions = append(versions, d.Version)
			}
			got = fmt.Sprint(versions)
		}
		if got != step.want {
			t.Errorf("with row_security: %v the tenant gets %s, want %s", step.rowSecurity, got, step.want)
		}
	}
}

// This join would scan all rows for each row. So it starts again on a copy, which gets an index.
func TestTenantJoinsRangeOfKeys(t *testing.T) {
	t.Parallel()
	s := startShared(t)
	s.define("view: items\ncategory: c\nrow_security: true\ntenant: c-{tenant}-\neach: range($event.data.from; $event.data.from + 100)\nkey: $item\non: {Added: .n = $item}\ncolumns: {n: integer}")
	for i := range 3 {
		s.append("c-acme-1", fmt.Sprintf(`Added {"from": %d}`, i*100))
	}
	q := firn.SQLQuery{SQL: "SELECT count(b.n) FROM items a LEFT JOIN items b ON b.n = a.n + 1 AND b._key GLOB 'acme-*'"}
	if result, err := s.dialWith("acme", "read:c-acme-").SQL(t.Context(), q); err != nil || rowsText(result.Rows) != "[[299]]" {
		t.Errorf("got %v, %v", result.Rows, err)
	}
}
