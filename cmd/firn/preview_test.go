//go:build integration

package main

import (
	"context"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/wire"
	"github.com/firndb/firn/snapshot"
)

const countingFold = "{fold: a, category: a, initial: {n: 0}, on: {C: .n += 1}}"

// startCounting returns a node on which a-1 has ten events, and a fold that counts them.
func startCounting(t *testing.T) (*overTCP, *client.Client) {
	t.Helper()
	o := startNodes(t, 1)
	o.want(exitDone, "", "fold", "create", file(t, countingFold))
	o.run(strings.Repeat(`{"type":"C","data":{}}`+"\n", 10), "append", "a-1", "--stdin")
	db, err := client.Dial(t.Context(), o.addr, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return o, db
}

func TestPreviewKnowsSnapshots(t *testing.T) {
	t.Parallel()
	o, db := startCounting(t)
	fold, err := snapshot.Parse([]byte(countingFold), firn.DecimalNumbers)
	if err != nil {
		t.Fatal(err)
	}
	save := func(name string, version firn.FoldVersion, revision firn.Revision) {
		t.Helper()
		if err := db.SaveSnapshot(t.Context(), firn.Snapshot{Stream: "a-1", Fold: name, Version: version, Revision: revision, State: []byte("{}")}); err != nil {
			t.Fatal(err)
		}
	}
	says := func(line, part string) {
		t.Helper()
		o.terminal = strings.Contains(part, "→") // only a terminal gets values
		o.want(exitDone, part, words(line)...)
	}
	save("a", fold.Version(nil), 3)
	save("own", firn.FoldVersion{1}, 2)
	says("truncate a-1 --before 3 --dry-run", "fold own: complete snapshots preserve 1 state")
	says("truncate a-1 --before 4 --dry-run", "fold own: the state of a-1 is permanently lost")
	says("truncate a-1 --before 4 --dry-run", "fold a: complete snapshots preserve 1 state")
	says("truncate a-1 --before 5 --dry-run", "n 10 → 5")

	says("limit a-1 --max-count 4", "n 10 → 4")
	says("append a-1 --type C", "")
	save("a", fold.Version(nil), 10) // partial
	says("truncate a-1 --before 4 --dry-run", "fold a: complete snapshots preserve 1 state")
	says("truncate a-1 --before 9 --dry-run", "fold a: the state of a-1 is permanently lost, because no complete snapshot")
	says("limit a-1 --max-count none", "up to 7 expired events")
	says("truncate a-1 --before 9 --dry-run", "fold a: the state of a-1 is permanently lost, because no complete snapshot")
	says("truncate a-1 --before 9 --dry-run", `a-1: {"n":11} → the state from the partial snapshot at revision 10`)

	says("snapshot delete a-1 --fold a", "it deletes")
	save("a", fold.Version(nil), 3)
	says("truncate a-1 --before 4", "fold a: 0 of 1 state changes")
	says("state a-1", `{"n":11}`)
	says("delete a-1 --dry-run", "which is deleted too")
	says("snapshot delete a-1 --force --dry-run", "permanently loses the truncated or expired events")
}

func TestPreviewCountsParkedEvents(t *testing.T) {
	t.Parallel()
	o, db := startCounting(t)
	o.want(exitDone, "starts with 10 stored events", "group", "create", "g", "--category", "a", "--hidden", "skip")
	consumer, err := db.Consume(t.Context(), "g", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer consumer.Close()
	for d, err := range consumer.Deliveries(t.Context()) {
		answer := firn.Settlement{Token: d.Token, Outcome: firn.Ack}
		if d.Event.Revision == 2 {
			answer.Outcome = firn.Park
		}
		if err == nil {
			err = consumer.Settle(t.Context(), answer)
		}
		if err != nil {
			t.Fatal(err)
		}
		if answer.Outcome == firn.Park {
			break
		}
	}
	if _, err := db.WaitGroup(t.Context(), "g", 11); err != nil {
		t.Fatal(err)
	}
	o.want(exitDone, " 3 events that it has yet to handle", "truncate", "a-1", "--before", "5", "--dry-run")
}

func TestPreviewsCountHeldEvents(t *testing.T) {
	t.Parallel()
	o, db := startCounting(t)
	o.want(exitDone, "", words("group create g --category a")...)
	o.want(exitDone, "", words("truncate a-1 --before 10 --yes")...)
	testenv.Await(t, "the held events to be counted", func() bool {
		info, err := db.GroupInfo(t.Context(), "g")
		return err == nil && info.Held != nil && info.Held.Since.Before(time.Now().Add(-time.Second))
	})
	const loses = "it loses up to 10 hidden events"
	apply := func(settings string) string { return "apply " + file(t, "{group: g, category: a, "+settings+"}") }
	for line, want := range map[string]string{
		"group rewind g --to end":      "it skips up to 10 events",
		"group rewind g --to @5":       "it skips up to 4 events",
		"delete a-1 --tombstone":       loses,
		"group update g --hidden skip": loses,
		"group update g --hold 1s":     "restores the settings, but no lost events",
		"group update g --types D":     loses,
		"group delete g":               loses,
		apply("hidden: skip"):          loses,
		apply("hold: 1s"):              loses,
		apply("types: [D]"):            loses,
		"group update g --hold 1d":     "",
		"group update g --lease 1h":    "",
		apply("hold: 1d"):              "",
	} {
		r := o.run("", words(line+" --dry-run")...)
		said := r.out + r.err
		isHarmful := strings.Contains(said, `"harmful":true`) || strings.Contains(said, "warning: group g")
		if !strings.Contains(said, want) || isHarmful != (want != "") {
			t.Errorf("%s says %s; want %q", line, said, want)
		}
	}
}

// TestUndo runs the command that each change prints. A dry run before it must change nothing.
func TestUndo(t *testing.T) {
	t.Parallel()
	o, _ := startCounting(t)
	o.want(exitDone, "", words(`group create g --category a --types 'C,"x, y"' --lease 90s`)...)
	o.want(exitDone, "", words("role create r --allow read,append:a- --deny read:a-2")...)
	for _, test := range []struct{ change, look string }{
		{"limit a-1 --max-count 2 --max-age 3d", "state a-1 -o text"},
		{"limit --category a --max-count 1", "state a-1 -o text"},
		{"fold delete a", "state a-1 -o text"},
		{"upcaster create " + file(t, "{upcaster: u, category: a, tags: [{type: C, key: k, value: stream}]}"), "upcaster list"},
		{"schema create --type C " + file(t, "true"), "schema list"},
		{"group update g --types D --unordered --lease 1m --retry 2s..1h", "group list"},
		{"group create h --all", "group list"},
	} {
		look := func() string { return o.run("", words(test.look)...).out }
		before := look()
		o.want(exitDone, `"dry_run":true`, words(test.change+" --dry-run")...)
		if got := look(); got != before {
			t.Errorf("%s: a dry run has changed %s to %s", test.change, before, got)
		}
		said := o.run("", words(test.change)...).err
		_, undo, _ := strings.Cut(said, "to undo it")
		_, undo, found := strings.Cut(undo, ": firn ")
		if !found {
			t.Fatalf("%s names no undo: %s", test.change, said)
		}
		undo, _, _ = strings.Cut(undo, "\n")
		changed := look()
		o.accepting(words(undo)...)
		if got := look(); got != before || changed == before {
			t.Errorf("%s\n%sbefore: %schanged: %sundone: %s", test.change, said, before, changed, got)
		}
	}
	o.want(exitDone, "firn role create r --allow read,append:a- --deny read:a-2", "role", "delete", "r")
}

func TestConfirmByEnvironment(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for range 3 {
		c.ok("append", "a-1", "--type", "T")
		c.now = c.now.Add(time.Hour)
	}
	c.env["FIRN_CONFIRM"] = "1"
	c.fails(exitOther, "add --yes", "delete", "a-1")
	c.fails(exitOther, "it immediately hides 1 of 3 events", "limit", "a-1", "--max-age", "2h30m")
	c.ok("limit", "a-1")
	c.ok("truncate", "a-1", "--before", "1", "--confirm=false")
	c.ok("delete", "a-1", "--yes")
}

func TestOnlyADecisionWaitsForLongReplays(t *testing.T) {
	t.Parallel()
	o, _ := startCounting(t)
	o.want(exitDone, "", "view", "create", file(t, "{view: v, category: a, fold: a, columns: {n: integer}}"))
	o.run(strings.Repeat(`{"type":"C","data":{}}`+"\n", 2000), "append", "a-1", "--stdin")
	o.want(exitDone, "view v: 1 of 1 row changes, in n", words("truncate a-1 --before 1 --dry-run --timeout 1m")...)
	o.want(exitDone, "view v: could not count the effect: its rows may change", words("truncate a-1 --before 1 --timeout 1m")...)
}

// deleteOnly is the store of a user that may not read. The audit log would record each attempt.
type deleteOnly struct {
	deploy.PreviewStore // nil, so that any other call panics
}

func (deleteOnly) WhoAmI(context.Context) (firn.Caller, error) {
	return firn.Caller{Name: "u", Rules: firn.Rules{Allow: []firn.Rule{{Rights: firn.RightDelete}, {Rights: firn.RightRead, Prefix: "b-"}}}}, nil
}

func (deleteOnly) Definitions(context.Context, firn.DefinitionClass, firn.Point) ([]firn.Definition, error) {
	return nil, nil // every user may list them
}

func TestPreviewTriesNothingForbidden(t *testing.T) {
	t.Parallel()
	v := deploy.Previewer{Store: deleteOnly{}, Timeout: time.Minute}
	for _, p := range []*deploy.Preview{
		v.Truncate(t.Context(), &firn.StreamInfo{Name: "a-1", State: firn.Live, Events: 1}, 1),
		v.CategoryLimits(t.Context(), firn.Limits{Category: "a"}, firn.Limits{Category: "a", MaxCount: 1}),
		v.RemoveSnapshots(t.Context(), wire.RemoveSnapshots{Stream: "a-1"}),
	} {
		if got := fmt.Sprint(p.Findings); !strings.Contains(got, "the user u may not read") || p.Refusal != nil {
			t.Errorf("%s; refusal: %v", got, p.Refusal)
		}
	}
}

// endlessStreams lists one stream, and then never answers.
type endlessStreams struct{ *memory }

func (endlessStreams) Streams(ctx context.Context, _ firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	return func(yield func(firn.StreamInfo, error) bool) {
		if yield(firn.StreamInfo{Name: "a-1", State: firn.Live, Revision: 2, Events: 3}, nil) {
			<-ctx.Done()
			yield(firn.StreamInfo{}, ctx.Err())
		}
	}
}

func TestPreviewEndsInTime(t *testing.T) {
	t.Parallel()
	v := deploy.Previewer{Store: endlessStreams{newCLI(t).db}, Timeout: time.Millisecond}
	p := v.CategoryLimits(t.Context(), firn.Limits{Category: "a"}, firn.Limits{Category: "a", MaxCount: 1})
	got := fmt.Sprint(&p.Findings[0], &p.Findings[1])
	if !strings.Contains(got, "in a sample: it immediately hides 2 events") || !strings.Contains(got, "it timed out") || p.Refusal != nil {
		t.Errorf("%s; refusal: %v", got, p.Refusal)
	}
}
