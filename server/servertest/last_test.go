//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/server/servertest"
)

// A sequence gives its next number, or is refused exactly if its newest number was removed.
func TestSequencesUnderRemovals(t *testing.T) {
	t.Parallel()
	t.Run("memory", func(t *testing.T) { playSequences(t, firn.Memory()) })
	t.Run("node", func(t *testing.T) { playSequences(t, servertest.Start(t, 1).Dial()) })
}

func playSequences(t *testing.T, db firn.Store) {
	const sequences = 8
	ctx, rng := t.Context(), rand.New(rand.NewPCG(1, 2))
	var issued [sequences][]string // the stream of each number
	removed, refusals := map[string]bool{}, 0
	issue := func(s int) {
		tags, streams := []string{fmt.Sprint("series:", s)}, issued[s]
		q := aggregate.Query[int]{Match: firn.Match{{Tags: tags}}, Last: true}
		q.Apply = func(_ int, e firn.Event) (int, error) { return strconv.Atoi(string(e.Data)) }
		var writes []firn.Write
		for range 1 + rng.IntN(2) {
			stream := fmt.Sprintf("kind%d-%d.%d", rng.IntN(3), s, len(streams))
			streams = append(streams, stream)
			writes = append(writes, firn.To(stream, firn.Any, firn.Draft{Type: "Issued", Data: fmt.Append(nil, len(streams)), Tags: tags}))
		}
		got, want := 0, len(issued[s])
		_, err := q.Decide(ctx, db, firn.NewID(), func(last int) ([]firn.Write, error) { got = last; return writes, nil })
		switch isLost := want > 0 && removed[streams[want-1]]; {
		case isLost && errors.Is(err, firn.ErrProgram):
			refusals++
		case !isLost && err == nil && got == want:
			issued[s] = streams
		default:
			t.Fatalf("sequence %d has issued %d (removed: %t), and continues from %d: %v", s, want, isLost, got, err)
		}
	}
	for i := range 2 * sequences {
		issue(i % sequences)
	}
	for round := range 12 {
		streams := issued[rng.IntN(sequences)]
		stream := streams[len(streams)-1-rng.IntN(2)]
		switch {
		case removed[stream]:
		case round%3 == 0:
			succeeds(db.(firn.Eraser).Erase(ctx, firn.EraseRequest{Stream: stream}))(t)
		default:
			succeeds(db.Change(ctx, stream, firn.Any, firn.Delete{}))(t)
			if node, ok := db.(*client.Client); ok {
				succeeds(node.Scavenge(ctx, firn.NewID(), nil))(t)
			}
		}
		removed[stream] = true
		for s := range sequences {
			issue(s)
		}
	}
	if refusals == 0 {
		t.Error("no sequence has lost its newest number")
	}
}

func TestRetryOfLastWithoutACommandID(t *testing.T) {
	t.Parallel()
	db := servertest.Start(t, 1).Dial()
	w := firn.To("invoice-1", firn.Any, firn.Draft{ID: firn.NewID(), Type: "Issued"})
	w.Command = &firn.Command{Last: &firn.Condition{FailIfEventsMatch: firn.Match{{Types: []string{"Issued"}}}}}
	for _, repeated := range []bool{false, true} {
		done := succeeds(db.Append(t.Context(), w))(t)
		if done.Repeated != repeated || done.Position != 1 || len(done.Schedules) > 0 {
			t.Errorf("got %+v, want position 1 and repeated %t", done, repeated)
		}
	}
}

func TestLastNamesAStreamThatItCouldNotCheck(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	numbered := func(stream, tag string) firn.Write {
		return firn.To(stream, firn.Any, firn.Draft{Type: "Issued", Tags: []string{tag}})
	}
	issue := func(stream, tag, wantUnchecked string) {
		t.Helper()
		q := aggregate.Query[int]{Match: firn.Match{{Tags: []string{tag}}}, Last: true}
		q.Apply = func(int, firn.Event) (int, error) { return 0, nil }
		done, err := q.Decide(ctx, db, firn.NewID(), func(int) ([]firn.Write, error) { return []firn.Write{numbered(stream, tag)}, nil })
		if err != nil || done.LastUnchecked != wantUnchecked {
			t.Fatalf("%s: unchecked is %q, %v; want %q", stream, done.LastUnchecked, err, wantUnchecked)
		}
	}
	issue("ticket-1", "tickets", "")
	succeeds(db.Append(ctx, numbered("ticket-2", "tickets")))(t)
	succeeds(db.Erase(ctx, firn.EraseRequest{Stream: "ticket-2"}))(t)
	issue("ticket-3", "tickets", "ticket-2")
	succeeds(db.Erase(ctx, firn.EraseRequest{Stream: "ticket-1"}))(t)
	issue("ticket-4", "tickets", "")
	issue("voucher-1", "vouchers", "ticket-1")
}

// tickets is a sequence whose events have their number as data.
var tickets = aggregate.Query[int]{
	Match: firn.Match{{Tags: []string{"desk:1"}}}, Last: true,
	Apply: func(_ int, e firn.Event) (int, error) { return strconv.Atoi(string(e.Data)) },
}

func ticket(stream string, number int) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{Type: "Drawn", Data: fmt.Append(nil, number), Tags: []string{"desk:1", fmt.Sprint("guest:", number)}})
}

func drawInto(stream string) aggregate.QueryDecision[int] {
	return func(last int) ([]firn.Write, error) { return []firn.Write{ticket(stream, last+1)}, nil }
}

// removals are the ways in which ticket 2 can leave its sequence.
var removals = map[string]func(t *testing.T, db *client.Client, stream string){
	"erased stream": func(t *testing.T, db *client.Client, stream string) {
		succeeds(db.Erase(t.Context(), firn.EraseRequest{Stream: stream}))(t)
	},
	"erased subject": eraseGuest,
	"erased subject after a tombstone": func(t *testing.T, db *client.Client, stream string) {
		succeeds(db.Change(t.Context(), stream, firn.Any, firn.Tombstone{}))(t)
		eraseGuest(t, db, stream)
	},
	"delete": func(t *testing.T, db *client.Client, stream string) {
		succeeds(db.Change(t.Context(), stream, firn.Any, firn.Delete{}))(t)
		succeeds(db.Scavenge(t.Context(), firn.NewID(), nil))(t)
	},
	"limit": func(t *testing.T, db *client.Client, stream string) {
		succeeds(db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "Called"})))(t)
		succeeds(db.Scavenge(t.Context(), firn.NewID(), nil))(t)
	},
}

func eraseGuest(t *testing.T, db *client.Client, stream string) {
	rule := "{upcaster: guests, category: " + firn.Category(stream) + ", personal: [{type: Drawn, subject: guest, tags: [desk]}]}"
	succeeds(db.Define(t.Context(), firn.UpcasterDefinition, "guests", []byte(rule), firn.None))(t)
	succeeds(db.Erase(t.Context(), firn.EraseRequest{Subject: "guest:2"}))(t)
}

// The next decision is refused if a decision wrote the lost number, and otherwise warns.
func TestLastNoticesEachKindOfRemoval(t *testing.T) {
	t.Parallel()
	for name, remove := range removals {
		for _, isDecided := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", decided=", isDecided), func(t *testing.T) {
				ctx, db := t.Context(), servertest.Start(t, 1).Dial()
				succeeds(db.Append(ctx, firn.To("other-1", firn.Any, firn.Draft{Type: "Opened"})))(t)
				if name == "limit" { // before the last match that stays
					succeeds(db.Change(ctx, "other-1", firn.Any, firn.Limits{MaxCount: 1}))(t)
				}
				succeeds(tickets.Decide(ctx, db, firn.NewID(), drawInto("ticket-1")))(t)
				if isDecided {
					succeeds(tickets.Decide(ctx, db, firn.NewID(), drawInto("other-1")))(t)
				} else {
					succeeds(db.Append(ctx, ticket("other-1", 2)))(t)
				}
				remove(t, db, "other-1")
				done, err := tickets.Decide(ctx, db, firn.NewID(), drawInto("ticket-2"))
				if isDecided != errors.Is(err, firn.ErrProgram) || isDecided == (done.LastUnchecked == "other-1") {
					t.Errorf("got %+v, %v", done, err)
				}
			})
		}
	}
}

func TestLastInOneStreamNoticesAnErasedSubject(t *testing.T) {
	t.Parallel()
	ctx, db, q := t.Context(), servertest.Start(t, 1).Dial(), tickets
	q.Stream = "ticket-1"
	for i, want := range []string{"", "", q.Stream, ""} {
		if i == 2 {
			eraseGuest(t, db, q.Stream)
		}
		if done := succeeds(q.Decide(ctx, db, firn.NewID(), drawInto(q.Stream)))(t); done.LastUnchecked != want {
			t.Errorf("decision %d: unchecked is %q, want %q", i, done.LastUnchecked, want)
		}
	}
}

func TestRetryIsWarnedAgain(t *testing.T) {
	t.Parallel()
	play := func(t *testing.T, db firn.Store, between func()) {
		ctx, id, q := t.Context(), firn.NewID(), tickets
		succeeds(q.Decide(ctx, db, firn.NewID(), drawInto("ticket-1")))(t)
		succeeds(db.Append(ctx, ticket("other-1", 2)))(t)
		succeeds(db.(firn.Eraser).Erase(ctx, firn.EraseRequest{Stream: "other-1"}))(t)
		withoutID := firn.To("voucher-1", firn.Any, firn.Draft{ID: firn.NewID(), Type: "Issued"})
		withoutID.Command = &firn.Command{Last: &firn.Condition{FailIfEventsMatch: firn.Match{{Tags: []string{"vouchers"}}}}}
		withoutID.Drafts[0].Tags = []string{"vouchers"}
		for try := range 3 {
			q.Idempotent = try == 2
			for _, done := range []firn.Appended{succeeds(q.Decide(ctx, db, id, drawInto("ticket-2")))(t), succeeds(db.Append(ctx, withoutID))(t)} {
				if done.LastUnchecked != "other-1" || done.Repeated != (try > 0) || len(done.Schedules) > 0 {
					t.Errorf("try %d: %+v", try, done)
				}
			}
			if try == 0 {
				between()
			}
		}
		if done := succeeds(q.Decide(ctx, db, firn.NewID(), drawInto("ticket-3")))(t); done.LastUnchecked != "" {
			t.Errorf("the next command: %+v", done)
		}
	}
	t.Run("memory", func(t *testing.T) { play(t, firn.Memory(), func() {}) })
	t.Run("another leader", func(t *testing.T) {
		c := servertest.Start(t, 3)
		play(t, c.Dial(), func() {
			c.Stop(c.AwaitLeader())
			c.AwaitLeader()
		})
	})
}

func TestLastSeesAMatchThatReappearsDuringTheDecision(t *testing.T) {
	t.Parallel()
	for _, scope := range []string{"", "ticket-1"} {
		for _, db := range []firn.Store{firn.Memory(), servertest.Start(t, 1).Dial()} {
			ctx, q := t.Context(), tickets
			q.Stream = scope
			succeeds(db.Append(ctx, ticket("ticket-1", 7)))(t)
			succeeds(db.Append(ctx, firn.To("ticket-1", firn.Any, firn.Draft{Type: "Called"})))(t)
			succeeds(db.Change(ctx, "ticket-1", firn.Any, firn.Limits{MaxCount: 1}))(t)
			var seen []int
			_, err := q.Decide(ctx, db, firn.NewID(), func(last int) ([]firn.Write, error) {
				seen = append(seen, last)
				succeeds(db.Change(ctx, "ticket-1", firn.Any, firn.Limits{}))(t)
				return drawInto("ticket-1")(last)
			})
			if err != nil || fmt.Sprint(seen) != "[0 7]" {
				t.Errorf("%T, stream %q: decided on %v: %v", db, scope, seen, err)
			}
		}
	}
}

func TestLastByTheOldNameOfAType(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	for name, steps := range map[string]string{
		"tickets": "category: ticket, steps: [{type: A, from: 1, to: 1, renameType: B}, {type: B, from: 1, to: 1, renameType: C}]",
		"all":     "steps: [{type: X, from: 1, to: 1, renameType: Y}]",
	} {
		succeeds(db.Define(ctx, firn.UpcasterDefinition, name, []byte("{upcaster: "+name+", "+steps+"}"), firn.None))(t)
	}
	for _, c := range []struct{ types, prefix, want string }{
		{"A", "", "ticket-*"}, {"A Drawn", "t", "ticket-*"}, {"A B", "ticket-eu", "ticket-eu*"}, {"X", "", "*"}, {"X", "other-", "other-*"},
		{"A C", "", ""}, {"C", "", ""}, {"A", "other-", ""}, {"Drawn", "", ""}, {"X Y", "", ""},
	} {
		q := tickets
		q.Match, q.Prefix = firn.Match{{Types: strings.Fields(c.types)}}, c.prefix
		if done := succeeds(q.Decide(ctx, db, firn.NewID(), drawInto("other-1")))(t); done.LastUnchecked != c.want {
			t.Errorf("%+v: unchecked is %q", c, done.LastUnchecked)
		}
	}
	for tag, want := range map[string]string{"desk:1": "", "desk:2": "ticket-*"} {
		q := tickets
		q.Match = firn.Match{{Types: []string{"A"}, Tags: []string{"desk:1"}}, {Types: []string{"C"}, Tags: []string{tag}}}
		if done := succeeds(q.Decide(ctx, db, firn.NewID(), drawInto("other-1")))(t); done.LastUnchecked != want {
			t.Errorf("the new name with %s: unchecked is %q", tag, done.LastUnchecked)
		}
		q.Match[1].Types = nil
		if done := succeeds(q.Decide(ctx, db, firn.NewID(), drawInto("other-1")))(t); done.LastUnchecked != want {
			t.Errorf("any type with %s: unchecked is %q", tag, done.LastUnchecked)
		}
	}
}

func TestLastNoticesTheLimitOfACategory(t *testing.T) {
	t.Parallel()
	for _, stream := range []string{"other-1", "650e8400-e29b-41d4-a716-446655440000"} {
		ctx, db := t.Context(), servertest.Start(t, 1).Dial()
		succeeds(db.Change(ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: firn.Category(stream), MaxCount: 1}))(t)
		succeeds(tickets.Decide(ctx, db, firn.NewID(), drawInto("ticket-1")))(t)
		succeeds(db.Append(ctx, ticket(stream, 2)))(t)
		removals["limit"](t, db, stream)
		if done := succeeds(tickets.Decide(ctx, db, firn.NewID(), drawInto("ticket-1")))(t); done.LastUnchecked != stream {
			t.Errorf("unchecked is %q, want %q", done.LastUnchecked, stream)
		}
	}
}
