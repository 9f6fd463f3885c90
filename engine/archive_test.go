//go:build integration

package engine_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/testing/testenv"
)

// archiving is a store of layers of 32 events with a bucket. The test says when they move.
type archiving struct {
	*scheduling
	bucket *enginetest.Bucket
}

func openArchiving(t testing.TB) *archiving {
	s := &archiving{&scheduling{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}, new(enginetest.Bucket)}
	s.Store = newest(enginetest.Open(t, enginetest.Options{
		Settings: engine.Settings{LayerEvents: 32, Window: 8}, Now: func() time.Time { return s.now }, Bucket: s.bucket,
	}))
	return s
}

// pad appends so many events that all earlier ones can be archived.
func (s *archiving) pad() {
	for range 2 {
		s.accept(s.item(firn.To("pad-1", firn.Any, slices.Repeat([]firn.Draft{{Type: "Pad"}}, 32)...)))
	}
}

func (s *archiving) propose(writes ...firn.Write) (firn.Appended, error) {
	return s.Propose(s.t.Context(), s.item(writes...))
}

func (s *archiving) readError(q firn.Query) error {
	s.Engine().ForgetLayers()
	for _, err := range s.Read(s.t.Context(), q) {
		if err != nil {
			return err
		}
	}
	return nil
}

// emptyCache restarts the store without its cached pages.
func (s *archiving) emptyCache() {
	s.must(s.FS().RemoveAll(enginetest.Dir + "/archive-cache"))
	s.Restart()
}

func tagged(tag string) firn.Match { return firn.Match{{Tags: []string{tag}}} }

func TestWithoutTheBucket(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	events := s.people(40)
	_, err := s.Change(t.Context(), "person-1", firn.Any, firn.Metadata{Data: []byte(`{"a":1}`)})
	s.must(err)
	s.pad()
	before, err := s.Stream(t.Context(), "person-1", firn.Point{})
	s.must(err)
	s.Archive()
	s.bucket.SetAway(true)
	s.emptyCache()

	if after, err := s.Stream(t.Context(), "person-1", firn.Point{}); err != nil || !reflect.DeepEqual(before, after) {
		t.Errorf("the stream is %+v (%v), and was %+v", after, err, before)
	}
	for name, writes := range map[string][]firn.Write{
		"an old stream":       {firn.To("person-1", firn.At(39), firn.Draft{Type: "T"})},
		"a tag nobody has":    {firn.Unless(tagged("mail:bob")), firn.To("new-1", firn.None, firn.Draft{Type: "T"})},
		"a tag after the old": {{Condition: &firn.Condition{FailIfEventsMatch: tagged("mail:ann"), After: 40}}},
	} {
		if _, err := s.propose(writes...); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	s.must(s.readError(firn.Query{Stream: "person-1", From: firn.RevisionPoint(40)}))

	retry := firn.To("person-1", firn.At(0), firn.Draft{ID: events[1].ID, Type: "Named", Data: events[1].Data, Tags: events[1].Tags})
	_, retryErr := s.propose(retry)
	_, conditionErr := s.propose(firn.Unless(tagged("mail:ann")))
	for name, err := range map[string]error{
		"a retry": retryErr, "a condition with a candidate": conditionErr,
		"a stream": s.readError(firn.Query{Stream: "person-1"}), "backwards": s.readError(firn.Query{Stream: "person-1", Backwards: true}),
		"everything": s.readError(firn.Query{All: true}), "a category": s.readError(firn.Query{Category: "person"}),
		"a tag": s.readError(firn.Query{Match: tagged("mail:ann")}), "an id": s.readError(firn.Query{ID: events[3].ID}),
	} {
		if !errors.Is(err, firn.ErrUnavailable) || !engine.FromArchive(err) {
			t.Errorf("%s: %v, want the archive to be unavailable", name, err)
		}
	}

	s.bucket.SetAway(false)
	if done, err := s.propose(retry); err != nil || !done.Repeated || done.Position != events[1].Position {
		t.Errorf("the retry gets %+v, %v", done, err)
	}
	retry.Drafts[0].Data = []byte("{}")
	if _, err := s.propose(retry); !errors.Is(err, firn.ErrIDReused) {
		t.Errorf("other content gets %v", err)
	}
}

// The older matches of a sequence only show in which categories it is.
func TestLastMatchIsCheckedWithoutTheBucket(t *testing.T) {
	t.Parallel()
	for _, draft := range []string{"invoice-draft", "other-draft"} {
		s := openArchiving(t)
		issued := firn.To("invoice-1", firn.Any, firn.Draft{Type: "Issued", Tags: []string{"year:1"}})
		s.do(s.item(issued))
		s.pad()
		s.Archive()
		last := s.do(s.item(issued))
		s.do(s.item(firn.To(draft, firn.Any, firn.Draft{Type: "T"})))
		s.life(draft, firn.Delete{})
		s.accept(&command.Scavenge{ID: firn.NewID()})
		s.must(s.sweep(t.Context()))
		check := func() string {
			c := &firn.Condition{FailIfEventsMatch: tagged("year:1"), After: last}
			found, err := s.Engine().CheckLast(t.Context(), c, s.item(issued).Writes, s.now)
			return fmt.Sprint(found.Unchecked, err)
		}
		want := check()
		s.bucket.SetAway(true)
		s.emptyCache()
		if got := check(); got != want || !strings.Contains(got, draft) {
			t.Errorf("after the removal of %s: %q, and with the bucket %q", draft, got, want)
		}
	}
}

// A deadline that needs the bucket waits for it, and holds up only those that conflict with it.
func TestDeadlineWaitsForTheBucket(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	s.accept(s.item(firn.ScheduleIn("needs", time.Minute, dueEvent("due-1", "1"), firn.Unless(tagged("mail:ann")))))
	s.accept(s.item(firn.ScheduleIn("follows", 2*time.Minute, dueEvent("due-1", "2"))))
	s.accept(s.item(firn.ScheduleIn("free", time.Hour, dueEvent("due-2", "3"), firn.Unless(tagged("mail:bob")))))
	s.people(1)
	s.pad()
	s.Archive()
	s.bucket.SetAway(true)
	s.emptyCache()
	s.now = s.now.Add(2 * time.Hour)
	if _, err := s.Propose(t.Context(), s.due()); err == nil {
		t.Fatal("a Fire that begins with a search in the bucket succeeds without the bucket")
	}
	fire := func(want ...firn.ScheduleState) {
		t.Helper()
		_, err := s.Propose(t.Context(), s.due())
		got := []firn.ScheduleState{s.show("needs").State, s.show("follows").State, s.show("free").State}
		if err != nil || !slices.Equal(got, want) {
			t.Fatalf("a Fire gets %v, and the schedules are %v, want %v", err, got, want)
		}
	}
	fire(firn.SchedulePending, firn.SchedulePending, firn.ScheduleFired)
	if s.due() != nil {
		t.Error("a schedule that waits for the bucket is proposed again at once")
	}
	s.bucket.SetAway(false)
	s.now = s.now.Add(time.Minute)
	fire(firn.ScheduleSkipped, firn.ScheduleFired, firn.ScheduleFired)
}

func TestFindingsGetStale(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	s.people(1)
	limit := func(age time.Duration) {
		_, err := s.Change(t.Context(), "person-1", firn.Any, firn.Limits{MaxAge: age})
		s.must(err)
	}
	limit(time.Minute)
	s.pad()
	s.Archive()
	s.now = s.now.Add(time.Hour)
	searched, err := s.Engine().SearchArchive(t.Context(), s.item(firn.Unless(tagged("mail:ann"))), s.now, nil)
	s.must(err)
	s.accept(searched)
	limit(0)
	if err := s.Apply(searched)[0].Err; !engine.IsStale(err) {
		t.Errorf("archive: a search from before the event came back gets %v", err)
	}
}

func TestOutdatedObjectsAreRefused(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	events := s.people(1)
	s.pad()
	upload := func(layer uint32) *command.Archive {
		item, err := s.bucket.Upload(t.Context(), s.Engine(), layer)
		s.must(err)
		return item
	}
	refused := func(what string, item *command.Archive) {
		if err := s.Apply(item)[0].Err; err == nil || err.Kind != firn.ErrConflict {
			t.Fatalf("archive: an object %s gets %v", what, err)
		}
	}
	item := upload(0)
	item.Term++
	refused("of another term", item)
	item = upload(0)
	s.accept(s.eraseStep(withoutData(events[0])))
	refused("from before an erasure", item)
	item = upload(0)
	s.accept(&command.Scavenge{ID: firn.NewID()})
	refused("from before a scavenge", item)
	swept(t, s.Engine())
	s.accept(upload(0))
	first, second := upload(0), upload(0)
	s.accept(first)
	refused("that replaces a replaced one", second)
	item = upload(0)
	s.accept(new(command.ReleaseArchive))
	refused("from before the release", item)

	retired, err := s.Engine().RetiredObjects()
	if s.must(err); len(retired) != 2 {
		t.Fatalf("retired are %v, want two", retired)
	}
	s.accept(&command.ForgetObjects{Names: []string{retired[0].Name}})
	if left, err := s.Engine().RetiredObjects(); err != nil || !slices.Equal(left, retired[1:]) {
		t.Errorf("retired are %v (%v), want %v", left, err, retired[1:])
	}
}

func TestBadObjects(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	s.people(40)
	s.pad()
	s.Archive()
	objects := s.Engine().ArchivedObjects()
	name, intact := objects[0].Name, s.bucket.Object(objects[0].Name)
	flipped := bytes.Clone(intact)
	flipped[len(flipped)/2] ^= 1
	for what, bad := range map[string]struct {
		object []byte
		want   firn.Kind
	}{
		"missing": {nil, firn.ErrUnavailable}, "flipped": {flipped, firn.ErrDamaged},
		"cut short": {intact[:len(intact)-9], firn.ErrDamaged}, "another's": {s.bucket.Object(objects[1].Name), firn.ErrDamaged},
	} {
		s.bucket.Put(name, bad.object)
		s.emptyCache()
		for _, q := range []firn.Query{{Stream: "person-1"}, {All: true}} {
			if err := s.readError(q); !errors.Is(err, bad.want) || !engine.FromArchive(err) {
				t.Errorf("%s: a read gets %v, want %v", what, err, bad.want)
			}
		}
		if report, err := s.Engine().VerifyArchive(t.Context(), nil); err != nil || len(report.Faults) != 1 {
			t.Errorf("%s: verify finds %v, %v", what, report.Faults, err)
		}
	}
	s.bucket.Put(name, intact)
	s.bucket.SetAway(true)
	if report, err := s.Engine().VerifyArchive(t.Context(), nil); !errors.Is(err, firn.ErrUnavailable) || len(report.Faults) > 0 {
		t.Errorf("without the bucket verify finds %v, %v", report.Faults, err)
	}
}

// A condition on an archived event relies on its posting alone, so verify must miss none.
func TestVerifyArchiveChecksPostings(t *testing.T) {
	t.Parallel()
	term := keys.Term{Hash: keys.HashTag([]byte("mail:ann"))}
	for what, spoil := range map[string]func([]keys.Posting) []keys.Posting{
		"":                 func(all []keys.Posting) []keys.Posting { return all },
		"a lost posting":   func(all []keys.Posting) []keys.Posting { return slices.Delete(all, 4, 5) },
		"a wrong revision": func(all []keys.Posting) []keys.Posting { all[4].Revision++; return all },
		"a wrong stream":   func(all []keys.Posting) []keys.Posting { all[4].Stream = "other-1"; return all },
	} {
		s := openArchiving(t)
		events := s.people(40)
		s.pad()
		s.Archive()
		key := keys.AppendTermKey(nil, term, events[31].Position)
		value, err := pebbledb.Get(s.Engine().DB(), key)
		s.must(err)
		postings, err := keys.ParsePostings(nil, key, value)
		s.must(err)
		s.must(s.Engine().DB().Set(key, keys.AppendPostings(nil, term, spoil(postings))))

		report, err := s.Engine().VerifyArchive(t.Context(), nil)
		found := len(report.Faults) == 1 && report.Faults[0].Position == events[4].Position
		if err != nil || what == "" && len(report.Faults) > 0 || what != "" && !found {
			t.Errorf("%q: verify finds %v, %v", what, report.Faults, err)
		}
	}
}

func TestCachedPageOutlastsARestartAndIsChecked(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	s.people(1)
	s.pad()
	s.Archive()
	requests := func() uint64 {
		s.Restart()
		s.must(s.readError(firn.Query{Stream: "person-1"}))
		return s.Engine().Archive().Requests
	}
	if first, second := requests(), requests(); first != 1 || second != 0 {
		t.Fatalf("%d requests, and %d after a restart", first, second)
	}
	f, err := s.FS().OpenReadWrite(fmt.Sprintf("%s/archive-cache/%016x-0", enginetest.Dir, s.Engine().ArchivedObjects()[0].ID), vfs.WriteCategoryUnspecified)
	s.must(err)
	_, err = f.WriteAt([]byte("damage"), 20)
	s.must(errors.Join(err, f.Close()))
	if n := requests(); n != 1 {
		t.Errorf("%d requests for a damaged page", n)
	}
}

// endingContext is done from the time on that it is asked so often.
type endingContext struct {
	context.Context
	left atomic.Int64
}

func endAfter(ctx context.Context, looks int64) *endingContext {
	c := &endingContext{Context: ctx}
	c.left.Store(looks)
	return c
}

func (c *endingContext) Done() <-chan struct{} {
	if c.left.Add(-1) >= 0 {
		return nil
	}
	done := make(chan struct{})
	close(done)
	return done
}

func (c *endingContext) Err() error {
	if c.left.Load() < 0 {
		return context.Canceled
	}
	return nil
}

// beginDrop archives the first layer, and interrupts the move after some steps.
func (s *archiving) beginDrop(steps int64) {
	item, err := s.bucket.Upload(s.t.Context(), s.Engine(), 0)
	s.must(err)
	s.accept(item)
	_, err = s.Engine().IndexTags(s.t.Context())
	s.must(err)
	flushed(s.t.(*testing.T), s.Engine())
	if err := s.Engine().MoveLayers(endAfter(s.t.Context(), steps)); !errors.Is(err, context.Canceled) {
		s.t.Fatalf("the move was not interrupted after %d steps: %v", steps, err)
	}
}

func TestCrashDuringADrop(t *testing.T) {
	t.Parallel()
	for steps := range int64(4) {
		s := openArchiving(t)
		want := s.people(40)
		s.pad()
		s.beginDrop(steps)
		s.Crash(0)
		if got := s.people(0); !reflect.DeepEqual(got, want) {
			t.Errorf("after %d steps, %d of %d events are left", steps, len(got), len(want))
		}
	}
}

// A layer that has its outline may still have its events.
func TestPurgeDuringADrop(t *testing.T) {
	t.Parallel()
	const secret = "qZ7-erased-Jx4-secret-Wv9"
	s := openArchiving(t)
	s.accept(s.item(firn.To("person-1", firn.Any, firn.Draft{Type: "Named", Data: []byte(`"` + secret + `"`)})))
	s.pad()
	s.beginDrop(2)
	if s.Engine().Archive().Dropped != 1 || !held(t, s.FS(), secret) {
		t.Fatal("the drop is not between its steps")
	}
	s.erasePeople()
	if s.purge(); held(t, s.FS(), secret) {
		t.Error("the store's files still have the event")
	}
}

func TestPurgeOfArchivedLayers(t *testing.T) {
	t.Parallel()
	const erasedSecret, goneSecret = "qZ7-erased-Jx4-secret-Wv9", "kP2-scavenged-Hb8-secret-Ty5"
	s := openArchiving(t)
	s.accept(s.item(firn.To("person-1", firn.Any, firn.Draft{Type: "Named", Data: []byte(`"` + erasedSecret + `"`), Tags: []string{"mail:ann"}, CorrelationID: "ann"})))
	s.pad()
	s.accept(s.item(firn.To("person-2", firn.Any, firn.Draft{Type: "Named", Data: []byte(`"` + goneSecret + `"`), Tags: []string{"mail:bob"}})))
	s.pad()
	s.Archive()
	blank := s.people(0)[0]
	blank.Blank()
	hashes := hashesOfFirstEvent(t, s.Engine())
	s.accept(s.eraseStep(blank), &command.Change{ID: firn.NewID(), Stream: []byte("person-2"), Life: firn.Delete{}})
	s.accept(&command.ScavengeAt{Micros: 1, Scavenge: command.Scavenge{ID: firn.NewID()}, Salt: firn.NewID()})

	s.bucket.SetAway(true) // a node cleans its own files without the bucket
	swept(t, s.Engine())
	s.must(s.Engine().Purge(t.Context()))
	if s.hasTagInFiles("mail:ann") || s.hasTagInFiles("mail:bob") || decoded(t, s.Engine(), hashes["the layer's digest"]) {
		t.Error("a hash is left in the node's files")
	}
	waiting, cancel := context.WithCancel(t.Context())
	if cancel(); s.Engine().AwaitArchive(waiting) == nil {
		t.Error("the purge does not wait for the objects")
	}
	s.bucket.SetAway(false)
	s.Restart()
	if got := s.people(0)[0]; !got.Erased {
		t.Fatalf("archive: the erased event is back as %s", got.Data)
	}

	s.Archive()
	s.must(errors.Join(s.Engine().AwaitArchive(t.Context()), s.Engine().Purge(t.Context())))
	var kept []byte
	for _, o := range s.Engine().ArchivedObjects() {
		kept = append(kept, s.bucket.Object(o.Name)...)
	}
	pages, _ := s.FS().List(enginetest.Dir + "/archive-cache") // there may be none
	for _, name := range pages {
		f, err := s.FS().Open(enginetest.Dir + "/archive-cache/" + name)
		s.must(err)
		page, err := io.ReadAll(f)
		kept = append(kept, page...)
		s.must(errors.Join(err, f.Close()))
	}
	for _, secret := range []string{erasedSecret, goneSecret} {
		if testenv.HasRemnant(kept, secret) || held(t, s.FS(), secret) {
			t.Errorf("%s is left in an object, the cache or the store", secret)
		}
	}
	if pending := under(keys.Prefix{Byte: keys.PrefixErased}, dump(t, s.Engine(), "")); len(pending) > 0 || !s.people(0)[0].Erased {
		t.Errorf("%d replacements are left, or the object lacks one", len(pending))
	}
}

func TestCutWithAnArchive(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	events := s.people(100)
	s.Archive()
	s.accept(s.eraseStep(withoutData(events[0])))
	s.people(10)
	want := readAll(t, s.Engine(), firn.Query{All: true})
	for to, dropped := range map[firn.Position]uint32{100: 2, 70: 1, 20: 0} {
		dir, o := fmt.Sprint("cut-", to), engine.Options{FS: s.FS(), CacheBytes: 1 << 20, Archive: s.bucket}
		_, err := s.Engine().Checkpoint(engine.DataDir(o.FS, dir))
		s.must(err)
		if dropped < 2 {
			if err := engine.Cut(dir, o, to, nil); !errors.Is(err, firn.ErrInvalid) {
				t.Errorf("a cut at %d without the layers: %v", to, err)
			}
		}
		s.must(engine.BringBack(t.Context(), dir, o, to))
		s.must(engine.Cut(dir, o, to, nil))
		e, err := engine.Open(dir, o)
		s.must(err)
		if got := readAll(t, e, firn.Query{All: true}); !reflect.DeepEqual(got, want[:to]) || e.Archive().Dropped != dropped {
			t.Errorf("cut at %d: %d events, %+v", to, len(got), e.Archive())
		}
		whole(t, e)
		s.must(e.Close())
	}
}

func TestCheckCutFindsScavengedEventsInTheArchive(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	s.accept(s.item(firn.To("gone-1", firn.Any, firn.Draft{Type: "T"})))
	s.people(100)
	s.Archive()
	s.accept(&command.Change{ID: firn.NewID(), Stream: []byte("gone-1"), Life: firn.Delete{}})
	s.accept(&command.Scavenge{ID: firn.NewID()})
	s.must(s.sweep(t.Context()))
	s.people(100)
	s.Archive()
	for _, to := range []firn.Position{5, 40, 100, 110, 200} {
		dir, o := fmt.Sprint("cut-", to), engine.Options{FS: s.FS(), CacheBytes: 1 << 20, Archive: s.bucket}
		_, err := s.Engine().Checkpoint(engine.DataDir(o.FS, dir))
		s.must(err)
		s.must(engine.BringBack(t.Context(), dir, o, to))
		_, predicted := s.Engine().CheckCut(to)
		isRefused := to <= 100
		if err := engine.Cut(dir, o, to, nil); (err != nil) != isRefused || (predicted != nil) != isRefused {
			t.Errorf("at position %d, CheckCut says %v, and Cut %v", to, predicted, err)
		}
	}
}

// To find what a later scavenge has expired, the cut needs the times of the events that it removes.
func TestCutBeforeAScavengeOfArchivedAges(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	s.accept(s.item(firn.To("old-1", firn.Any, firn.Draft{Type: "T"})))
	s.accept(&command.Change{ID: firn.NewID(), Stream: []byte("old-1"), Life: firn.Limits{MaxAge: time.Minute}})
	for round := range 2 {
		s.people(70)
		if round == 0 {
			s.Archive()
		}
		s.now = s.now.Add(time.Hour)
		s.accept(&command.Scavenge{ID: firn.NewID()})
		s.must(s.sweep(t.Context()))
	}
	s.pad()
	o := engine.Options{FS: s.FS(), CacheBytes: 1 << 20, Archive: s.bucket}
	_, err := s.Engine().Checkpoint(engine.DataDir(o.FS, "cut"))
	s.must(err)
	s.must(engine.Cut("cut", o, 140, nil))
}

// The layers of a stream are fetched side by side: first their indexes, then their events.
func TestColdLoadTakesTwoRoundTrips(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := openReplica(t, new(enginetest.Bucket), engine.Settings{LayerEvents: 100, Window: 1})
		l, noise := &logged{replica: r}, rand.New(rand.NewPCG(1, 47))
		l.apply(time.Now(), &command.Version{To: command.VersionNow})
		for range 6 {
			var writes []firn.Write
			for i := range 100 {
				data := make([]byte, 4<<10) // so that an object has several pages
				for j := range data {
					data[j] = byte(noise.Uint32())
				}
				writes = append(writes, firn.To(fmt.Sprint("s-", 100+i), firn.Any, firn.Draft{Type: "T", ContentType: "application/octet-stream", Data: data}))
			}
			encoded, err := command.EncodeWrites(t.Context(), writes)
			r.must(err)
			l.apply(time.Now(), &command.Append{Writes: encoded})
		}
		for layer := range uint32(5) {
			item, err := r.bucket.Upload(t.Context(), r.Engine, layer)
			r.must(err)
			l.apply(time.Now(), item)
		}
		r.must(errors.Join(r.move(t.Context()), r.Close()))
		r.bucket.Delay = time.Second // of the bubble's clock
		for _, backwards := range []bool{false, true} {
			o := r.options()
			o.ArchiveCacheBytes = 64 << 20
			r.must(r.fs.RemoveAll("e/archive-cache"))
			e, err := engine.Open("e", o)
			r.must(err)
			began := time.Now()
			if events := readAll(t, e, firn.Query{Stream: "s-110", Backwards: backwards}); len(events) != 6 || time.Since(began) != 2*time.Second {
				t.Errorf("backwards %t: %d events after %d round trips", backwards, len(events), time.Since(began)/time.Second)
			}
			r.must(e.Close())
		}
		r.open()
	})
}

var recordObject = flag.Bool("record-object", false, "write the objects that testdata/archive lacks")

// Archives outlive releases of Firn and of Pebble.
func TestRecordedObject(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"object-1", "object-2"} { // Pebblev4 and Pebblev7
		t.Run(name, func(t *testing.T) { readRecordedObject(t, "testdata/archive/"+name) })
	}
}

func readRecordedObject(t *testing.T, path string) {
	s, id := openArchiving(t), path+".id"
	for i := range 40 {
		s.accept(s.item(firn.To(fmt.Sprint("s-", i%3), firn.Any, firn.Draft{ID: firn.ID{1, byte(i)}, Type: "T", Data: fmt.Append(nil, i), Tags: []string{"a:1"}})))
	}
	want := readAll(t, s.Engine(), firn.Query{All: true})
	item, err := s.bucket.Upload(t.Context(), s.Engine(), 0)
	s.must(err)
	if _, err := os.Stat(path); *recordObject && err != nil {
		s.must(errors.Join(os.WriteFile(path, s.bucket.Object(item.Object.Name), 0o644), os.WriteFile(id, fmt.Appendln(nil, item.Object.ID), 0o644)))
	}
	object, err := os.ReadFile(path)
	s.must(err)
	number, err := os.ReadFile(id)
	s.must(err)
	_, err = fmt.Sscan(string(number), &item.Object.ID)
	s.must(err)
	item.Object.Bytes, item.Object.IndexAt = int64(len(object)), 0
	s.bucket.Put(item.Object.Name, object)
	s.must(s.Engine().CheckObject(t.Context(), item))
	s.accept(item)
	s.Archive()
	s.Restart()
	if got := readAll(t, s.Engine(), firn.Query{All: true}); !reflect.DeepEqual(got, want) || s.Engine().Archive().Requests == 0 {
		t.Errorf("the recorded object has other events: %+v", got)
	}
}

func TestReadsAndAppendsWhileLayersMove(t *testing.T) {
	t.Parallel()
	s := openArchiving(t)
	events := s.people(100)
	_, err := s.Change(t.Context(), "person-1", firn.Any, firn.Limits{MaxAge: time.Hour})
	s.must(err)
	s.pad()
	ctx, stop := context.WithCancel(t.Context())
	var users sync.WaitGroup
	defer users.Wait()
	defer stop()
	for _, q := range []firn.Query{{Stream: "person-1"}, {Category: "person"}, {Match: tagged("mail:ann")}} {
		users.Go(func() {
			for ctx.Err() == nil {
				var got []firn.Event
				for event, err := range s.Read(t.Context(), q) {
					if got = append(got, event); err != nil {
						t.Errorf("%+v: %v", q, err)
					}
				}
				if s.Engine().ForgetLayers(); !reflect.DeepEqual(got, events) {
					t.Errorf("%+v: %d of %d events", q, len(got), len(events))
				}
				retry := firn.To("person-1", firn.At(0), firn.Draft{ID: events[1].ID, Type: "Named", Data: events[1].Data, Tags: events[1].Tags})
				if done, err := s.Append(t.Context(), retry); err != nil || !done.Repeated {
					t.Errorf("a retry gets %+v, %v", done, err)
				}
			}
		})
	}
	for range 3 {
		s.Archive()
		s.accept(new(command.ReleaseArchive))
		s.must(s.Engine().MoveLayers(t.Context()))
		if status := s.Engine().Archive(); status.Dropped > 0 || status.CachedBytes > 0 {
			t.Errorf("after the release: %+v", status)
		}
	}
}

// Messages quote the names of streams, which may contain any text.
func TestNameIsNoArchiveError(t *testing.T) {
	s := enginetest.Open(t, enginetest.Options{})
	_, err := s.Stream(t.Context(), "the archive: 1", firn.Point{})
	if !errors.Is(err, firn.ErrNotFound) || engine.FromArchive(err) {
		t.Errorf("%v counts as an error of the archive", err)
	}
}
