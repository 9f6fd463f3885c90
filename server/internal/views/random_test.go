package views_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testenv"
)

// The rules of both views. A row ends with Closed, fails with Broken, and Noted changes no column.
const randomRules = `
initial: {total: 100, last: null}
on:
  Added: '.total += $event.data.n | .last = $event.type'
  Closed: "null"
  Broken: '.total = "many"'
  Noted: 'if . then .notes += 1 else . end'
columns: {total: integer, last: text}
indexes: [total]
`

var randomViews = map[string]string{
	"by_stream": "view: by_stream\ncategory: [a, b]" + randomRules,
	"by_owner":  "view: by_owner\ncategory: [a, b]\nkey: 'if $event.data.owner == \"nobody\" then error(\"no owner\") else $event.data.owner end'" + randomRules,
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
func plainFold(events []firn.Event, byOwner bool, at firn.Position) (string, firn.ViewGaps) {
	rows, first, gaps := map[string]*plainRow{}, map[string]firn.Revision{}, firn.ViewGaps{}
	for _, e := range events {
		if _, seen := first[e.Stream]; !seen {
			first[e.Stream] = e.Revision
		}
		var data struct {
			N     int
			Owner string
		}
		check(json.Unmarshal(e.Data, &data))
		key := e.Stream
		if byOwner {
			key = data.Owner
		}
		if e.Position > at {
			break
		}
		if key == "" && e.Type != "Plus" {
			gaps.Keyless++
			gaps.FirstKeyless = cmp.Or(gaps.FirstKeyless, fmt.Sprintf("%s/%d @%d %s", e.Stream, e.Revision, e.Position, e.Type))
		}
		if key == "" {
			continue
		}
		if key == "nobody" {
			gaps.Failed++
			continue
		}
		if rows[key] == nil {
			rows[key] = &plainRow{total: 100}
		}
		r := rows[key]
		if r.failed {
			continue
		}
		switch r.partial = r.partial || first[e.Stream] > 0; e.Type {
		case "Added":
			r.total, r.last, r.absent = r.total+data.N, e.Type, false
		case "Closed":
			r.total, r.last, r.absent = 100, nil, true
		case "Broken":
			r.failed, r.absent = true, true
			gaps.Failed++
		}
		if shown := fmt.Sprint(r.total, r.last, r.absent, r.partial); shown != r.shown {
			r.shown, r.since = shown, e.Position
		}
	}
	var all [][]any
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		if r := rows[key]; !r.absent {
			all = append(all, []any{key, r.total, r.last, r.since, r.partial})
			if r.partial {
				gaps.Partial++
			}
		}
	}
	return rowsText(all), gaps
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
	saved   map[string][]byte // an earlier state of the files of views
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
			for name, source := range randomViews {
				x.define(source)
				x.mirrors = append(x.mirrors, &mirror{node: x.node, name: name})
			}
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
	case dice < 5 && live:
		x.change(stream, firn.Tombstone{})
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
		x.streams[i] += "x"
	case dice < 46:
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
	x.append(stream, events...)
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
	var events []firn.Event
	for e, err := range x.store.Read(x.t.Context(), firn.Query{All: true, StreamPrefixes: []string{"a-", "b-"}}) {
		events = append(events, must(e, err))
	}
	head, _, err := x.store.Head(x.t.Context(), firn.Consistency{})
	check(err)
	for at := head; at > 0 && (everyPosition || at == head) && !x.t.Failed(); at-- {
		for name := range randomViews {
			got := x.ask(firn.SQLQuery{SQL: "SELECT * FROM " + name + " ORDER BY _key", At: firn.PositionPoint(at)})
			want, gaps := plainFold(events, name == "by_owner", at)
			used := firn.ViewUsed{Name: name, Version: got.Views[0].Version, Failed: gaps.Failed, Partial: gaps.Partial, Keyless: gaps.Keyless}
			if rowsText(got.Rows) != want || got.Views[0] != used || !slices.Equal(got.Warnings, gaps.Warnings(name)) {
				x.t.Errorf("%s at %d of %d\n got %s, %+v, %v\nwant %s, %+v", name, at, head, rowsText(got.Rows), got.Views[0], got.Warnings, want, gaps)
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
