//go:build integration

package engine_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/encoding/codec"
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

// taggedOrders returns a store with three sealed and indexed layers. Each event has a
// frequent tag, a rare one, and its stream's name as a tag. The second stream is due for a sweep.
func taggedOrders(t *testing.T) (s tagStore, streams []string) {
	s = openTagStore(t, command.VersionNow, enginetest.Options{Settings: engine.Settings{LayerEvents: 1000}})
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

// makeOld gives a set the mark of release 0.2's index, and long blocks up to a position. A conversion of
// a later release may have shortened the others.
func makeOld(t testing.TB, e *engine.Engine, set uint64, longThrough firn.Position) {
	t.Helper()
	streams := map[firn.Position]string{}
	for event, err := range e.Read(t.Context(), firn.Query{All: true}, time.Now()) {
		if err != nil {
			t.Fatal(err)
		}
		streams[event.Position] = event.Stream
	}
	err := pebbledb.Each(e.DB(), keys.AppendSetKey(nil, keys.PrefixTerm, set), keys.AppendSetKey(nil, keys.PrefixTerm, set+1), func(key, value []byte) error {
		block, err := keys.ParsePostings(nil, key, value)
		if term, last, _ := keys.ParseTermKey(key); err != nil || !term.IsTag() || last > longThrough {
			return err
		}
		long, before := binary.AppendUvarint([]byte{1}, uint64(len(block))), firn.Position(0)
		for _, p := range block {
			long, before = binary.AppendUvarint(long, uint64(p.Position-before)), p.Position
			long = codec.AppendBytes(binary.AppendUvarint(binary.BigEndian.AppendUint32(long, p.Type), p.Revision), streams[p.Position])
		}
		return e.DB().Set(key, long)
	})
	old := keys.Indexed{Through: e.TagsIndexed(), NewestID: time.Now().UnixMicro()}
	if err := errors.Join(err, e.DB().Set(keys.AppendSetKey(nil, keys.PrefixIndexed, set), old.Append(nil)), e.DB().Flush()); err != nil {
		t.Fatal(err)
	}
}

func TestAnOldIndexIsBuiltAgain(t *testing.T) {
	t.Parallel()
	for name, longThrough := range map[string]firn.Position{"not converted": 4000, "half converted": 1500, "converted, but not marked": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, streams := taggedOrders(t)
			want, indexed := s.answers(streams), s.Engine().TagsIndexed()
			s.Restart()
			makeOld(t, s.Engine(), 0, longThrough)
			if long, _ := s.blocks(); long > 0 != (longThrough > 0) {
				t.Fatalf("there are %d long blocks", long)
			}
			s.checkCut()

			// Unlike a restart of the store, this does not index before it answers.
			disk := s.FS().CrashClone(vfs.CrashCloneCfg{})
			for _, readOnly := range []bool{true, false, false} {
				e, err := engine.Open(enginetest.Dir, engine.Options{FS: disk, ReadOnly: readOnly})
				s.ok(nil, err)
				if through := e.TagsIndexed(); through != 0 {
					t.Errorf("the old index is used up to %d", through)
				}
				var found []firn.Position
				for _, event := range readAll(t, e, firn.Query{Match: firn.Match{{Tags: []string{"few:3"}}}}) {
					found = append(found, event.Position)
				}
				if faults := s.verify(e); len(faults) > 0 || !slices.Equal(found, want[0]) {
					t.Errorf("read-only %t: faults %v; found %v, want %v", readOnly, faults, found, want[0])
				}
				disk = disk.CrashClone(vfs.CrashCloneCfg{})
				s.ok(nil, e.Close())
			}

			s.Crash(50) // which replays the conditions, and compares their verdicts
			if long, short := s.blocks(); long > 0 || short == 0 || s.Engine().TagsIndexed() != indexed {
				t.Errorf("%d long and %d short blocks up to %d", long, short, s.Engine().TagsIndexed())
			}
			s.sweep()
			if got := s.answers(streams); !slices.EqualFunc(got, want, slices.Equal) {
				t.Errorf("found %v, want %v", got, want)
			}
		})
	}
}

// A node with an old index has not dropped its archived layers.
func TestAnOldIndexIsBuiltAgainWithoutTheBucket(t *testing.T) {
	t.Parallel()
	bucket := new(enginetest.Bucket)
	s := openTagStore(t, command.VersionNow, enginetest.Options{Settings: engine.Settings{LayerEvents: 8, Window: 8}, Bucket: bucket})
	for n := range 80 {
		s.Apply(appendOfDrafts(fmt.Sprint("order-", n), firn.Draft{Type: "T", Tags: []string{fmt.Sprint("few:", n%7)}}))
	}
	s.Restart()
	tagged := firn.Query{Match: firn.Match{{Tags: []string{"few:3"}}}}
	want, indexed := s.positions(tagged), s.Engine().TagsIndexed()
	for layer := range uint32(3) {
		item, err := bucket.Upload(t.Context(), s.Engine(), layer)
		s.ok(nil, err)
		if refusal := s.Apply(item)[0].Err; refusal != nil {
			t.Fatal(refusal)
		}
	}
	makeOld(t, s.Engine(), 0, indexed)

	bucket.SetAway(true)
	s.Restart()
	if got := s.positions(tagged); !slices.Equal(got, want) || s.Engine().TagsIndexed() != indexed {
		t.Errorf("found %v, want %v; indexed up to %d of %d", got, want, s.Engine().TagsIndexed(), indexed)
	}
	bucket.SetAway(false)
}

// No erasure names the keys of an index that was dropped before it.
func TestPurgeRemovesAnOldIndex(t *testing.T) {
	s, first := settled(t)
	makeOld(t, s.Engine(), 0, s.Engine().TagsIndexed())
	s.accept(s.eraseStep(withoutData(first)))
	s.Restart()
	if !s.hasTagInFiles("mail:bob") {
		t.Fatal("the tag has left the files before the purge")
	}
	s.must(s.Engine().Purge(t.Context()))
	if s.hasTagInFiles("mail:bob") {
		t.Error("the erased tag is in a file")
	}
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
