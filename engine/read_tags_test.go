//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// tagStore is an engine whose failures end the test.
type tagStore struct {
	*enginetest.Store
	t testing.TB
}

func openTagStore(t testing.TB, version uint64, o enginetest.Options) tagStore {
	s := tagStore{enginetest.Open(t, o), t}
	s.Apply(&command.Version{To: version})
	return s
}

func randomUUID(r *rand.Rand) string {
	return fmt.Sprintf("%08x-%04x-4%03x-a%03x-%012x", r.Uint32(), r.IntN(1<<16), r.IntN(1<<12), r.IntN(1<<12), r.Int64N(1<<48))
}

func appendOfDrafts(stream string, drafts ...firn.Draft) *command.Append {
	w := command.Write{Stream: []byte(stream)}
	for _, d := range drafts {
		d.ID = firn.NewID()
		w.Records = append(w.Records, record.AppendDraft(nil, &d))
	}
	return &command.Append{Writes: []command.Write{w}}
}

func (s tagStore) ok(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// shorten converts the index for some steps; -1: to the end.
func (s tagStore) shorten(steps int) {
	enough := errors.New("enough")
	err := s.Engine().ShortenTags(s.t.Context(), func() error {
		if steps--; steps == 0 {
			return enough
		}
		return nil
	})
	if !errors.Is(err, enough) {
		s.ok(nil, err)
	}
}

func (s tagStore) sweep() {
	s.ok(s.Engine().Sweep(s.t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }))
}

func (s tagStore) positions(q firn.Query) (all []firn.Position) {
	s.t.Helper()
	for e, err := range s.Read(s.t.Context(), q) {
		if err != nil {
			s.t.Fatal(err)
		}
		all = append(all, e.Position)
	}
	return all
}

// conflict returns the position at which a condition fails; 0 if it holds.
func (s tagStore) conflict(m firn.Match, after firn.Position) firn.Position {
	s.t.Helper()
	return s.conflictOf(firn.UnlessSince(m, firn.Mark{At: after}))
}

func (s tagStore) conflictOf(condition firn.Write) firn.Position {
	s.t.Helper()
	_, err := s.Append(s.t.Context(), firn.To("$import-probe", firn.Any, firn.Draft{Type: "A"}), condition)
	if failed, ok := errors.AsType[*firn.ConditionError](err); ok {
		return failed.Position
	}
	s.ok(nil, err)
	return 0
}

// eachBlock visits the blocks of tags.
func (s tagStore) eachBlock(visit func(key, value []byte, term keys.Term)) {
	it, err := pebbledb.PrefixIter(s.Engine().DB(), keys.PrefixTerm)
	s.ok(nil, err)
	for ok := it.First(); ok; ok = it.Next() {
		if term, _, _ := keys.ParseTermKey(it.Key()); term.IsTag() {
			visit(it.Key(), it.Value(), term)
		}
	}
	s.ok(nil, it.Close())
}

func (s tagStore) blocks() (long, short int) {
	s.eachBlock(func(_, value []byte, term keys.Term) {
		if keys.IsLongBlock(term, value) {
			long++
		} else {
			short++
		}
	})
	return long, short
}

func (s tagStore) verify(e *engine.Engine) []engine.Fault {
	report, err := e.Verify(s.t.Context(), nil)
	s.ok(nil, err)
	return report.Faults
}

// taggedOrders returns a store of cluster version 3 with three sealed layers. Each event has a
// frequent tag, a rare one, and its stream's name as a tag. The second stream is due for a sweep.
func taggedOrders(t *testing.T) (s tagStore, streams []string) {
	s = openTagStore(t, command.Version3, enginetest.Options{Settings: engine.Settings{LayerEvents: 1000}})
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 300 {
		streams = append(streams, []string{"order-", "invoice-", ""}[i%3]+randomUUID(r))
	}
	var items []command.Item
	for n := 1; n <= 3100; n++ {
		stream := streams[r.IntN(len(streams))]
		items = append(items, appendOfDrafts(stream, firn.Draft{Type: fmt.Sprint("T", n%20), Tags: []string{fmt.Sprint("few:", n%7), fmt.Sprint("many:", n%500), stream}}))
		if n == 1200 {
			items = append(items, &command.Change{ID: firn.NewID(), Stream: []byte(streams[1]), Life: firn.Delete{}}, &command.Scavenge{ID: firn.NewID()})
		}
	}
	s.Apply(items...)
	s.Restart()
	return s, streams
}

// answers returns what reads and conditions find.
func (s tagStore) answers(streams []string) (all [][]firn.Position) {
	for _, item := range []firn.MatchItem{{Tags: []string{"few:3"}}, {Tags: []string{"many:8"}}, {Tags: streams[:1]}, {Tags: []string{"few:1"}, Types: []string{"T19"}}} {
		m := firn.Match{item}
		for _, q := range []firn.Query{{}, {Backwards: true}, {Category: "order"}, {StreamPrefixes: []string{"invoice-a", streams[3]}}} {
			q.Match = m
			all = append(all, s.positions(q))
		}
		all = append(all, []firn.Position{s.conflict(m, 0), s.conflict(m, 1500)})
	}
	return all
}

func TestShortenTags(t *testing.T) {
	t.Parallel()
	s, streams := taggedOrders(t)
	want := s.answers(streams)
	check := func(when string, wantLong, wantShort bool) (long int) {
		t.Helper()
		long, short := s.blocks()
		if long > 0 != wantLong || short > 0 != wantShort {
			t.Fatalf("%s: %d long and %d short blocks", when, long, short)
		}
		if got := s.answers(streams); !slices.EqualFunc(got, want, slices.Equal) {
			t.Fatalf("%s: found %v, want %v", when, got, want)
		}
		if faults := s.verify(s.Engine()); len(faults) > 0 {
			t.Fatalf("%s: %v", when, faults)
		}
		s.checkCut()
		return long
	}
	s.shorten(-1)
	check("at version 3", true, false)

	s.Apply(&command.Version{To: command.Version4})
	s.shorten(4)
	left := check("meanwhile", true, true)
	s.shorten(1)
	s.Crash(50)
	if check("after a crash", true, true) > left { // checkCut has flushed
		t.Errorf("more than %d long blocks are left", left)
	}
	long, short := s.blocks()
	s.sweep()
	if longAfter, shortAfter := s.blocks(); longAfter+shortAfter >= long+short {
		t.Error("the sweep has removed no block")
	}
	check("after a sweep", true, true)

	s.shorten(-1)
	check("at the end", false, true)
	s.Restart()
	s.ok(nil, s.Engine().ShortenTags(t.Context(), func() error { return errors.New("it has begun again") }))
}

// checkCut cuts and verifies a copy of the store.
func (s tagStore) checkCut() {
	s.ok(nil, s.Engine().DB().Flush())
	o := engine.Options{FS: s.FS().CrashClone(vfs.CrashCloneCfg{})}
	s.ok(nil, engine.Cut(enginetest.Dir, o, 1500, nil))
	e, err := engine.Open(enginetest.Dir, o)
	s.ok(nil, err)
	defer e.Close()
	if faults := s.verify(e); len(faults) > 0 {
		s.t.Errorf("after a cut: %v", faults)
	}
}

// A posting may have the whole name, any start of it, or nothing. Only with the shortener's own
// starts must a search do without the lists of events.
func TestPostingsNamesChangeNoAnswer(t *testing.T) {
	t.Parallel()
	s, streams := taggedOrders(t)
	s.Apply(&command.Version{To: command.Version4})
	s.Apply(&command.Change{ID: firn.NewID(), Stream: []byte(streams[0]), Life: firn.Limits{MaxCount: 3}})
	answers := func() [][]firn.Position {
		all := s.answers(streams)
		for _, c := range []firn.Condition{{Category: "invoice"}, {Prefix: "order-c"}, {Prefix: streams[3]}, {Stream: streams[0]}} {
			c.FailIfEventsMatch = firn.Match{{Tags: []string{"few:3"}}, {Tags: streams[:1]}}
			all = append(all, []firn.Position{s.conflictOf(firn.Write{Condition: &c})})
		}
		return all
	}
	want := answers()
	s.shorten(-1)
	for _, keep := range []int{100, 7, 1, 0} {
		s.rewrite(func(p *keys.Posting) { p.StreamStart = p.StreamStart[:min(keep, len(p.StreamStart))] })
		s.Restart() // forgets misses
		if got := answers(); !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("with %d bytes of the names: found %v, want %v", keep, got, want)
		}
	}
}

func (s tagStore) rewrite(change func(*keys.Posting)) {
	s.eachBlock(func(key, value []byte, term keys.Term) {
		block, err := keys.ParsePostings(nil, key, value)
		for i := range block {
			change(&block[i])
		}
		s.ok(nil, errors.Join(err, s.Engine().DB().Set(key, keys.AppendPostings(nil, term, block))))
	})
}

func TestPostingsSpareTheListsOfEvents(t *testing.T) {
	t.Parallel()
	s := openTagStore(t, command.VersionNow, enginetest.Options{Settings: engine.Settings{LayerEvents: 10000}})
	r := rand.New(rand.NewPCG(1, 2))
	var items []command.Item
	for n := range 5000 { // so many that several streams share a start
		name := []string{"order-" + randomUUID(r), fmt.Sprintf("tick-%08d-%s", n/7, randomUUID(r))}[n%2]
		d := firn.Draft{Type: "A", Tags: []string{fmt.Sprint("t:", n%41)}}
		items = append(items, appendOfDrafts(name, d, d))
	}
	s.Apply(items...)
	s.Restart()
	db, from, to := s.Engine().DB(), []byte{keys.PrefixChunk}, []byte{keys.PrefixChunk + 1}
	lists := db.NewBatch()
	it, err := db.NewIter(&pebbledb.IterOptions{LowerBound: from, UpperBound: to})
	s.ok(nil, err)
	for ok := it.First(); ok; ok = it.Next() {
		s.ok(nil, lists.Set(it.Key(), it.Value()))
	}
	removal := db.NewBatch()
	s.ok(nil, errors.Join(it.Close(), removal.DeleteRange(from, to), removal.Commit()))
	defer func() { s.ok(nil, lists.Commit()) }()
	found := 0
	for n := range 41 {
		found += len(s.positions(firn.Query{Match: firn.Match{{Tags: []string{fmt.Sprint("t:", n)}}}, Backwards: n%2 == 0}))
	}
	if long, short := s.blocks(); found != 10000 || long > 0 || short == 0 {
		t.Errorf("found %d events in %d long and %d short blocks", found, long, short)
	}
}

func TestVerifyComparesShortPostings(t *testing.T) {
	t.Parallel()
	s, _ := taggedOrders(t)
	s.Apply(&command.Version{To: command.Version4})
	s.shorten(-1)
	for field, flip := range map[string]func(*keys.Posting){
		"type":     func(p *keys.Posting) { p.Type ^= 1 << 16 },
		"revision": func(p *keys.Posting) { p.Revision ^= 1 },
		"start":    func(p *keys.Posting) { p.StreamStart = string(p.StreamStart[0]^1) + p.StreamStart[1:] },
		"name":     func(p *keys.Posting) { p.Stream, p.StreamStart = p.StreamStart, p.Stream },
	} {
		for _, faults := range []int{1, 0} {
			s.rewrite(func(p *keys.Posting) {
				if p.Position == 77 {
					flip(p)
				}
			})
			if got := s.verify(s.Engine()); len(got) != faults {
				t.Errorf("%s: %v, want %d faults", field, got, faults)
			}
		}
	}
}
