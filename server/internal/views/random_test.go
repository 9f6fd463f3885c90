//go:build integration

package views_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// The rules of all views. A row ends with Closed, fails with Broken, and Noted changes no column. last
// is so long that versions share it.
const randomRules = `
category: [a, b]
initial: {total: 100, last: null}
on:
  Added: '.total += AMOUNT | .last = "x" * 130 + " Größe\(AMOUNT)"'
  Closed: "null"
  Broken: '.total = "many"'
  Noted: 'if . then .notes += 1 else . end'
columns: {total: integer, last: text}
indexes: [total]
search: last
`

// randomView is a view, and the same in Go.
type randomView struct {
	amount, routing string

	remembers, hasEach bool
	items              func(e plainEvent) []plainItem
	replaces           func(e plainEvent) bool // nil: never
}

// plainEvent has what the last event with an owner has said, among the stream's Added.
type plainEvent struct {
	stream           string
	data, remembered plainItem
}

// plainItem goes to no row without an owner, and fails the event with the owner nobody.
type plainItem struct {
	Owner string
	N     int
}

const (
	ownerOrError  = `if .owner == "nobody" then error("no owner") else .owner end`
	rememberOwner = `remember: {Added: 'if $event.data.owner then $event.data | {owner: (` + ownerOrError + `), n} end'}` + "\n"
)

var randomViews = map[string]randomView{
	"by_stream": {amount: "$event.data.n", items: func(e plainEvent) []plainItem { return []plainItem{{e.stream, e.data.N}} }},
	"by_owner": {
		amount: "$event.data.n", routing: "key: '$event.data | " + ownerOrError + "'",
		items: func(e plainEvent) []plainItem { return []plainItem{e.data} },
	},
	"by_share": {
		amount: "$item.n", routing: "each: '$event.data, (range($event.data.n) | {owner: \"ann\", n: .}, {owner: \"pool\\(.)\", n: 5})'\nkey: '$item | " + ownerOrError + "'",
		hasEach: true, items: func(e plainEvent) []plainItem {
			items := []plainItem{e.data}
			for n := range e.data.N {
				items = append(items, plainItem{"ann", n}, plainItem{fmt.Sprint("pool", n), 5})
			}
			return items
		},
	},
	"by_last": {
		amount: "$event.data.n", routing: rememberOwner + "key: $remembered.owner",
		remembers: true, items: func(e plainEvent) []plainItem { return []plainItem{{e.remembered.Owner, e.data.N}} },
	},
	"by_both": {
		amount: "$item.n + ($remembered.n // 0)", routing: rememberOwner + "each: '$remembered // empty, $event.data'\nkey: '$item | " + ownerOrError + "'",
		remembers: true, hasEach: true, items: func(e plainEvent) []plainItem {
			items := []plainItem{{e.remembered.Owner, 2 * e.remembered.N}, {e.data.Owner, e.data.N + e.remembered.N}}
			if e.remembered.Owner == "" {
				return items[1:]
			}
			return items
		},
	},
	"by_line": {
		amount:  "$item + $index",
		routing: "each: range($event.data.n) + 3\nreplace: $event.data.owner != \"cy\"\nkey: '$event.data | " + ownerOrError + ` | if . then "\($event.stream)/\($index + 1)" end'`,
		hasEach: true, replaces: func(e plainEvent) bool { return e.data.Owner != "cy" },
		items: func(e plainEvent) (items []plainItem) {
			for i := range e.data.N {
				items = append(items, e.line(e.data.Owner, fmt.Sprint(i+1), 2*i+3))
			}
			return items
		},
	},
	"by_line_id": {
		amount:    "$item.n",
		routing:   rememberOwner + "each: '$remembered // empty, $event.data'\nreplace: $event.data.n > 0\nkey: '$item | " + ownerOrError + ` | if . then "\($event.stream)/\(.)" end'`,
		remembers: true, hasEach: true, replaces: func(e plainEvent) bool { return e.data.N > 0 },
		items: func(e plainEvent) []plainItem {
			items := []plainItem{e.line(e.remembered.Owner, e.remembered.Owner, e.remembered.N), e.line(e.data.Owner, e.data.Owner, e.data.N)}
			if e.remembered.Owner == "" {
				return items[1:]
			}
			return items
		},
	},
}

// line returns an item whose key begins with the stream, unless the owner gives it none.
func (e plainEvent) line(owner, id string, n int) plainItem {
	if owner == "" || owner == "nobody" {
		return plainItem{owner, n}
	}
	return plainItem{e.stream + "/" + id, n}
}

func (v randomView) source(name string) string {
	return "view: " + name + strings.ReplaceAll(randomRules, "AMOUNT", v.amount) + v.routing
}

// An erasure moves an event to another key, to none, or to one that fails.
const randomPersonal = `
upcaster: people
category: b
tags:
  - {type: Added, key: person, value: /person}
  - {type: Closed, key: person, value: /person}
  - {type: Noted, key: person, value: /person}
  - {type: Broken, key: person, value: /person}
personal:
  - {type: Added, subject: person, replace: {/n: 7, /owner: ann}}
  - {type: Closed, subject: person, replace: {/owner: null}}
  - {type: Noted, subject: person, replace: {/owner: nobody}}
  - {type: Broken, subject: person, replace: {/owner: bob}}
`

// plainRow is a row as a plain fold in Go gives it.
type plainRow struct {
	total          int
	last           any
	absent, failed bool
	partial        bool
	shown          string // the columns, as of since
	since          firn.Position
}

// plainFold folds the visible events up to a position. It returns the rows and what they lack.
func plainFold(events []firn.Event, v randomView, at firn.Position) (all [][]any, gaps firn.ViewGaps) {
	rows, first, remembered := map[string]*plainRow{}, map[string]firn.Revision{}, map[string]plainItem{}
	recallsErased := map[string]bool{}
	for _, e := range events {
		if _, seen := first[e.Stream]; !seen {
			first[e.Stream] = e.Revision
		}
		if e.Position > at {
			break
		}
		var data plainItem
		check(json.Unmarshal(e.Data, &data))
		if v.remembers && e.Type == "Added" && data.Owner != "" && remembered[e.Stream].Owner != "nobody" {
			remembered[e.Stream] = data
		}
		recallsErased[e.Stream] = recallsErased[e.Stream] || e.Type == "Added" && e.Erased
		if hasRule := e.Type != "Plus"; !hasRule {
			continue
		}
		items := v.items(plainEvent{e.Stream, data, remembered[e.Stream]})
		hasOwner := func(owner string) bool {
			return slices.ContainsFunc(items, func(item plainItem) bool { return item.Owner == owner })
		}
		if hasOwner("nobody") {
			gaps.Failed++
			continue
		}
		if mayHaveLostKey := e.Erased || v.remembers && (first[e.Stream] > 0 || recallsErased[e.Stream]); hasOwner("") && !mayHaveLostKey {
			gaps.Keyless++
			gaps.FirstKeyless = cmp.Or(gaps.FirstKeyless, fmt.Sprintf("%s/%d @%d %s", e.Stream, e.Revision, e.Position, e.Type))
		}
		if v.replaces != nil && v.replaces(plainEvent{e.Stream, data, remembered[e.Stream]}) {
			for key, r := range rows {
				if strings.HasPrefix(key, e.Stream+"/") && !r.failed {
					r.total, r.last, r.absent = 100, nil, !hasOwner(key)
				}
			}
		}
		for _, item := range items {
			if item.Owner != "" && rows[item.Owner] == nil {
				rows[item.Owner] = &plainRow{total: 100}
			}
			if r := rows[item.Owner]; r != nil && !r.failed {
				r.apply(e.Type, item.N, first[e.Stream] > 0)
			}
		}
		for _, r := range rows {
			if shown := fmt.Sprint(r.total, r.last, r.absent, r.partial); shown != r.shown {
				r.shown, r.since = shown, e.Position
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		switch r := rows[key]; {
		case r.failed:
			gaps.Failed++
		case !r.absent:
			all = append(all, []any{key, r.total, r.last, r.since, r.partial})
			if r.partial {
				gaps.Partial++
			}
		}
	}
	return all, gaps
}

func (r *plainRow) apply(typ string, n int, partial bool) {
	switch r.partial = r.partial || partial; typ {
	case "Added":
		r.total, r.last, r.absent = r.total+n, fmt.Sprint(strings.Repeat("x", 130), " Größe", n), false
	case "Closed":
		r.total, r.last, r.absent = 100, nil, true
	case "Broken":
		r.failed, r.absent = true, true
	}
}

// tick is the step of the clock. Events expire in the middle of one, so at its end the ten
// seconds are over which limits may take.
const tick = 20 * time.Second

// randomLife does random things to a node with views.
type randomLife struct {
	*node
	random  *rand.Rand
	streams []string
	renamed bool
	mirrors []*mirror
	stopper *mirror           // of by_stream
	erased  bool              // since the last comparison
	saved   map[string][]byte // an earlier state of the files of views

	compared  map[string]randomView
	undeleted map[string][]firn.Position // of each stream's events since its last delete
}

// TestRandomLife checks the one rule: the view that has followed all along, one that is built
// again, and a plain fold of the visible events agree at every position. A reader of the feed
// has the same rows.
func TestRandomLife(t *testing.T) {
	t.Parallel()
	seed := testenv.Seed(t)
	for round := range testenv.Count(t, "FIRN_VIEWS", 2) {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			t.Parallel()
			x := &randomLife{node: start(t), random: rand.New(rand.NewPCG(seed, uint64(round))), streams: []string{"a-1", "a-2", "a-3", "b-1", "b-2", "c-1"}}
			x.compared, x.undeleted = randomViews, map[string][]firn.Position{}
			for name, v := range randomViews {
				x.define(v.source(name))
				x.mirrors = append(x.mirrors, &mirror{node: x.node, name: name})
			}
			x.stopper = &mirror{node: x.node, name: "by_stream", stops: true}
			must(x.store.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(randomPersonal), firn.Any))
			for step := 1; step <= 150 && !t.Failed(); step++ {
				if x.step(); step%10 == 0 {
					x.compare(step%75 == 0)
				}
			}
			for name := range randomViews {
				must(x.views.RebuildView(t.Context(), name))
			}
			x.compare(true)
			if report := must(x.Verify(t.Context())); len(report.Faults) > 0 {
				t.Errorf("verify: %v", report.Faults)
			}
		})
	}
}

func (x *randomLife) oneOf(choices ...string) string { return choices[x.random.IntN(len(choices))] }

func (x *randomLife) step() {
	ctx, i := x.t.Context(), x.random.IntN(len(x.streams))
	stream := x.streams[i]
	info, err := x.store.Stream(ctx, stream, firn.Point{})
	live := err == nil && info.Events > 0
	limits := firn.Limits{MaxCount: uint64(x.random.IntN(3) * 3), MaxAge: time.Duration(x.random.IntN(2)) * (6*tick + tick/2)}
	switch dice := x.random.IntN(100); {
	case dice < 3 && live:
		x.change(stream, firn.Delete{})
		delete(x.undeleted, stream)
	case dice < 5 && live:
		x.change(stream, firn.Tombstone{})
		x.erased = true
		delete(x.undeleted, stream)
		x.streams[i] += "x"
	case dice < 10 && live:
		x.change(stream, firn.Truncate{Before: info.FirstRevision + 1 + firn.Revision(x.random.Uint64N(info.Events))})
	case dice < 17 && live:
		x.change(stream, limits)
	case dice < 21:
		limits.Category = x.oneOf("a", "b", "c")
		x.change(firn.CategoriesStream, limits)
	case dice < 24:
		x.rename()
	case dice < 26:
		must(x.dial().Scavenge(ctx, firn.ID{}, nil))
	case dice < 29:
		x.saved = x.viewFiles()
	case dice < 32:
		x.restartWith(x.saved) // as after a crash that has lost the last commits
	case dice < 36:
		x.pass(time.Duration(x.random.IntN(3)) * tick)
	case dice < 38 && live:
		check(x.erase(firn.EraseRequest{Stream: stream, Force: true}))
		x.erased = true
		delete(x.undeleted, stream)
		x.streams[i] += "x"
	case dice < 46:
		x.erased = true
		if err := x.erase(firn.EraseRequest{Subject: fmt.Sprint("person:", x.random.IntN(3)), Force: true}); !errors.Is(err, firn.ErrNotFound) {
			check(err)
		}
	default:
		x.appendSome(stream)
	}
}

func (x *randomLife) appendSome(stream string) {
	events := make([]string, 1+x.random.IntN(3))
	for i := range events {
		typ, owner := x.oneOf("Added", "Added", "Added", "Added", "Plus", "Plus", "Noted", "Closed"), x.oneOf("ann", "bob", "cy", "dan", "")
		switch x.random.IntN(50) {
		case 0:
			typ = "Broken"
		case 1:
			owner = "nobody"
		}
		events[i] = fmt.Sprintf(`%s {"n": %d, "owner": %q, "person": %d}`, typ, x.random.IntN(3), owner, x.random.IntN(3))
		if owner == "" {
			events[i] = typ + ` {"n": 1}`
		}
	}
	last := x.append(stream, events...)
	for i := range events {
		x.undeleted[stream] = append(x.undeleted[stream], last-firn.Position(len(events)-1-i))
	}
}

// firstTruncated returns the stream of the first event up to a position that is neither deleted nor visible.
func (x *randomLife) firstTruncated(visible []firn.Event, at firn.Position) (first string) {
	for stream, positions := range x.undeleted {
		isVisible := slices.ContainsFunc(visible, func(e firn.Event) bool { return e.Position == positions[0] })
		if !isVisible && positions[0] <= at && !strings.HasPrefix(stream, "c-") {
			first, at = stream, positions[0]
		}
	}
	return first
}

// rename gives events of the type Plus a rule, or takes it from them.
func (x *randomLife) rename() {
	source := ""
	if x.renamed = !x.renamed; x.renamed {
		source = "upcaster: plus\ncategory: a\nsteps: [{type: Plus, from: 1, to: 1, renameType: Added}]"
	}
	must(x.store.Define(x.t.Context(), firn.UpcasterDefinition, "plus", []byte(source), firn.Any))
}

func (x *randomLife) compare(everyPosition bool) {
	x.t.Helper()
	x.awaitBuilds()
	x.pass(tick)
	for _, m := range x.mirrors {
		m.catchUp()
	}
	if x.stopper != nil {
		x.compareStopper()
	}
	var events []firn.Event
	for e, err := range x.store.Read(x.t.Context(), firn.Query{All: true, StreamPrefixes: []string{"a-", "b-"}}) {
		events = append(events, must(e, err))
	}
	head, _, err := x.store.Head(x.t.Context(), firn.Consistency{})
	check(err)
	for at := head; at > 0 && (everyPosition || at == head) && !x.t.Failed(); at-- {
		for name, v := range x.compared {
			got := x.ask(firn.SQLQuery{SQL: "SELECT * FROM " + name + " ORDER BY _key", At: firn.PositionPoint(at), AllowIncomplete: true})
			rows, gaps := plainFold(events, v, at)
			if v.routing != "" || gaps.Partial == 0 {
				gaps.FirstTruncated = x.firstTruncated(events, at)
			}
			want := rowsText(rows)
			used := firn.ViewUsed{Name: name, Version: got.Views[0].Version, Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless}
			if rowsText(got.Rows) != want || got.Views[0] != used || !slices.Equal(got.Warnings, gaps.Warnings(name)) {
				x.t.Errorf("%s at %d of %d\n got %s, %+v, %v\nwant %s, %+v", name, at, head, rowsText(got.Rows), got.Views[0], got.Warnings, want, gaps)
			}
			if at == head || at%16 == 0 {
				_, err := x.views.SQL(x.t.Context(), firn.SQLQuery{SQL: "SELECT count(*) FROM " + name, At: firn.PositionPoint(at)})
				if errors.Is(err, firn.ErrProgram) != (gaps.Failed+gaps.Keyless > 0) {
					x.t.Errorf("%s at %d has %+v, and counting gives %v", name, at, gaps, err)
				}
				x.compareSearch(name, at, rows)
			}
			if at < head {
				continue
			}
			if v := x.view(name); v.Rows != uint64(len(got.Rows)) || v.Gaps() != gaps {
				x.t.Errorf("%s is listed as %+v, and has %d rows and %+v", name, v, len(got.Rows), gaps)
			}
		}
	}
}

// compareStopper checks that only erasures change a copy while its view has failed.
func (x *randomLife) compareStopper() {
	m, before, erased := x.stopper, x.stopper.text(0), x.erased
	if x.erased = false; x.view(m.name).Failed == 0 {
		m.catchUp()
		return
	}
	if m.stopped != nil && !erased { // the node would only wait
		return
	}
	if m.read(-1); m.stopped == nil || !erased && m.text(0) != before {
		x.t.Errorf("the feed has ended with %v, and changed %s to %s", m.stopped, before, m.text(0))
	}
	for key := range m.rows {
		if !slices.Contains(x.streams, key) {
			x.t.Errorf("the copy has the tombstoned %s", key)
		}
	}
}

// compareSearch looks for each word that a row can have.
func (x *randomLife) compareSearch(name string, at firn.Position, rows [][]any) {
	x.t.Helper()
	for _, n := range []string{"0", "1", "2", "7"} {
		want := slices.DeleteFunc(slices.Clone(rows), func(row []any) bool { return !strings.Contains(fmt.Sprint(row[2]), "Größe"+n) })
		got := x.ask(firn.SQLQuery{SQL: "SELECT * FROM " + name + " WHERE matches(last, ?) ORDER BY _key", Args: []any{"GROSSE" + n}, At: firn.PositionPoint(at), AllowIncomplete: true})
		if rowsText(got.Rows) != rowsText(want) {
			x.t.Errorf("searching %s for %s at %d\n got %s\nwant %s", name, n, at, rowsText(got.Rows), rowsText(want))
		}
	}
}
