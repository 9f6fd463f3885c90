//go:build integration

package proof

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// TestRandomHistory lets an honest store hide, remove and erase events. Checks pass, their counts are
// those of plain reads, and the directory confirms exactly the content that the store still has.
func TestRandomHistory(t *testing.T) {
	t.Parallel()
	for round := range testenv.Rounds(4, 100) {
		t.Run(fmt.Sprint(round), func(t *testing.T) {
			t.Parallel()
			a, rng := newAudit(t), rand.New(rand.NewPCG(testenv.Seed(t), uint64(round)))
			var versions []firn.Event // all that were sealed
			sealed := map[firn.Position]bool{}
			for range 6 {
				for range 12 {
					a.randomStep(rng)
				}
				stored := a.stored(a.seal().Through)
				for _, e := range stored {
					if !sealed[e.Position] || e.Erased {
						versions = append(versions, e)
					}
					sealed[e.Position] = true
				}
				for _, e := range versions {
					now, isStored := stored[e.Position]
					if isKept := isStored && new(fingerprinter).of(&now) == new(fingerprinter).of(&e); a.confirms(&e) != isKept {
						t.Fatalf("the store has it: %t, and the directory says otherwise: %+v", isKept, e)
					}
				}
				a.checkAgainstReads(rng, len(sealed))
			}
		})
	}
}

func (a *audit) randomStep(rng *rand.Rand) {
	category := []string{"a", "b"}[rng.IntN(2)]
	stream := fmt.Sprint(category, "-", rng.IntN(4))
	limits := firn.Limits{MaxCount: uint64(rng.IntN(4)), MaxAge: []time.Duration{0, 0, 5 * time.Millisecond, time.Hour}[rng.IntN(4)]}
	var err error
	switch ctx, n := a.Context(), rng.IntN(40); {
	case n < 20:
		_, err = a.db.Append(ctx, firn.To(stream, firn.Any, placed(rng.IntN(4), rng.IntN(3)), placed(rng.IntN(4), rng.IntN(3))))
	case n < 23:
		_, err = a.db.Change(ctx, stream, firn.Any, firn.Delete{})
	case n < 26:
		_, err = a.db.Change(ctx, stream, firn.Any, firn.Truncate{Before: firn.Revision(rng.IntN(6))})
	case n < 29:
		_, err = a.db.Change(ctx, stream, firn.Any, limits)
	case n < 31:
		limits.Category = category
		_, err = a.db.Change(ctx, firn.CategoriesStream, firn.Any, limits)
	case n < 36:
		subject := fmt.Sprint([]string{"customer:", "clerk:"}[rng.IntN(2)], rng.IntN(3))
		_, err = a.db.Erase(ctx, firn.EraseRequest{Subject: subject, Prefix: []string{"", category + "-"}[rng.IntN(2)]})
	case n < 37:
		_, err = a.db.Change(ctx, stream, firn.Any, firn.Tombstone{})
	case n < 38:
		_, err = a.db.Erase(ctx, firn.EraseRequest{Stream: stream})
	default:
		_, err = a.db.Scavenge(ctx, firn.ID{}, nil)
	}
	refusals := []error{firn.ErrTombstoned, firn.ErrDeleted, firn.ErrNotFound, firn.ErrInvalid}
	if !slices.ContainsFunc(refusals, func(kind error) bool { return errors.Is(err, kind) }) {
		a.ok(nil, err)
	}
}

// stored returns each event that a read as of its own position shows.
func (a *audit) stored(head firn.Position) map[firn.Position]firn.Event {
	all := map[firn.Position]firn.Event{}
	for p := firn.Position(1); p <= head; p++ {
		for e, err := range a.db.Read(a.Context(), span(p, p)) {
			a.ok(nil, err)
			all[p] = e
		}
	}
	return all
}

func (a *audit) checkAgainstReads(rng *rand.Rand, sealed int) {
	r := a.check(a.db)
	a.wantFailures(r)
	visible := a.read(firn.PositionPoint(r.Last))
	intact := slices.DeleteFunc(slices.Clone(visible), func(e firn.Event) bool { return e.Erased })
	explained := r.Counts[Erased] + r.Counts[Removed]
	if r.Counts[Same] != uint64(len(intact)) || r.Counts[Same]+explained != uint64(sealed) || r.Counts[Unseen] != uint64(r.Last)-uint64(sealed) {
		a.Fatalf("%v; of %d positions %d are sealed, and %d intact", r.Counts, r.Last, sealed, len(intact))
	}
	first := 1 + firn.Position(rng.Uint64N(uint64(r.Last)))
	a.wantFailures(a.check(a.db, CheckOptions{First: first, Last: first + firn.Position(rng.IntN(20))}))

	// Only the oldest event of a stream could be taken for one that is hidden.
	oldest := map[string]bool{}
	for _, e := range visible {
		if !oldest[e.Stream] && !firn.IsSystem(e.Stream) {
			oldest[e.Stream] = true
			a.wantFailures(a.check(dropping(a.db, e.Stream, e.Revision)), fmt.Sprintf("missing %s %d..%[2]d", e.Stream, e.Revision))
		}
	}
}

// After a leap of the clock, events are hidden that a scavenge does not remove.
func TestEventsThatAScavengeSparesStaySealed(t *testing.T) {
	t.Parallel()
	var ahead time.Duration
	clock := server.Surroundings{Now: func() time.Time { return time.Now().Add(ahead) }}
	cluster := servertest.StartIn(t, 1, clock, func(int, *server.Config) {})
	a := auditOf(t, cluster)
	a.change(firn.CategoriesStream, firn.Limits{Category: "order", MaxAge: 24 * time.Hour})
	a.append(2, 1, "order-1")
	a.seal()
	a.append(2, 1, "order-2")
	cluster.Stop(0)
	ahead = 1000 * time.Hour
	cluster.Run(0)
	a.append(1, 1, "clock-1")
	a.scavenge()
	a.wantRows(a.check(a.db), "removed order 0..1")
	a.change(firn.CategoriesStream, firn.Limits{Category: "order"})
	if r := a.check(a.db); r.Counts[Same] != uint64(r.Last) {
		t.Errorf("after the limit was lifted: %v", r.Counts)
	}
	a.wantFailures(a.check(dropping(a.db, "order-1", 0), CheckOptions{Now: clock.Now}), "missing order-1 0..0")
}

func TestErasedSchedulesPass(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	ctx := firn.Correlated(t.Context(), "ada@example.com")
	a.ok(a.db.Append(ctx, firn.To("person-1", firn.Any, placed(1, 1)), firn.ScheduleIn("remind", time.Hour, firn.To("person-1", firn.Any, firn.Draft{Type: "Reminded"}))))
	a.seal()
	log := a.read(firn.EndPoint())
	setting := log[slices.IndexFunc(log, func(e firn.Event) bool { return e.Stream == firn.SchedulesStream })]
	if !a.confirms(&setting) || setting.CorrelationID == "" {
		t.Fatalf("%+v", setting)
	}
	a.ok(a.db.Erase(t.Context(), firn.EraseRequest{Stream: "person-1"}))
	a.wantRows(a.check(a.db), "erased person-1 0..0", "erased $schedules 0..0")
	if a.confirms(&setting) {
		t.Error("the directory confirms the erased correlation id")
	}
}

// TestKilledAtEachWrite kills a sealer at each of its writes, and its successor at some write. Each
// death is of the process, or of the machine with some or all unsynced writes.
func TestKilledAtEachWrite(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 2, "erased-1", "gone-1")
	a.append(135, 1, "cut-1", "order-1")
	a.append(1, 2, "erased-1")
	a.seal()
	secrets := slices.DeleteFunc(a.read(firn.EndPoint()), func(e firn.Event) bool {
		return e.Stream != "erased-1" && (e.Stream != "cut-1" || e.Revision%67 != 0)
	})
	a.erase("customer:2")
	a.change("cut-1", firn.Truncate{Before: 135})
	a.append(125, 1, "order-1", "order-2")

	start, rng := a.dir.FS.(*vfs.MemFS), rand.New(rand.NewPCG(testenv.Seed(t), 0))
	for at, killed := 0, true; killed; at++ {
		deaths := []int{100, 50, 0}
		if !testenv.Long() {
			deaths = deaths[rng.IntN(len(deaths)):][:1]
		}
		for _, unsyncedKept := range deaths {
			fs, signed := start.CrashClone(vfs.CrashCloneCfg{}), map[string]bool{}
			killed = a.sealUntil(fs, at, signed)
			if unsyncedKept < 100 {
				fs = fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: unsyncedKept, RNG: rng})
			}
			a.sealUntil(fs, rng.IntN(40), signed)
			a.dir.FS = fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rng})
			a.seal()
			a.dir.FS = a.dir.FS.(*vfs.MemFS).CrashClone(vfs.CrashCloneCfg{})

			var o CheckOptions
			for text := range signed {
				o.Since = append(o.Since, KeptCheckpoint{File: text, Text: []byte(text)})
			}
			if i := slices.IndexFunc(secrets, func(e firn.Event) bool { return a.confirms(&e) }); i >= 0 {
				t.Fatalf("killed at write %d, with %d%% kept: the directory confirms %+v", at, unsyncedKept, secrets[i])
			}
			a.wantRows(a.check(a.db, o), "erased erased-1 0..1", "erased gone-1 0..0", "removed cut-1 0..134")
		}
		if t.Failed() || !killed && at < 50 {
			t.Fatalf("at write %d", at)
		}
	}
}

// A sealer dies before its mark of a search is durable. If its successor destroyed salts under that mark,
// a power loss could keep some of them without it, and no later search would reach the others.
func TestMarkOfASearchIsDurableBeforeASaltIsDestroyed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(3, 1, "cut-1")
	a.seal()
	a.change("cut-1", firn.Truncate{Before: 3})
	isMarked := func(fs vfs.FS) bool {
		_, err := fs.Stat(a.dir.file(forgettingFile))
		return err == nil
	}
	saltsIn := func(fs vfs.FS) string {
		all, err := Directory{FS: fs, Path: a.dir.Path}.readFile(saltsFile)
		a.ok(nil, err)
		return string(all)
	}
	start := a.dir.FS.(*vfs.MemFS)
	var fs *vfs.MemFS
	for at := 0; fs == nil || !isMarked(fs); at++ {
		fs = start.CrashClone(vfs.CrashCloneCfg{})
		if !a.sealUntil(fs, at, map[string]bool{}) {
			t.Fatal("the sealer has never marked its search")
		}
	}
	if isMarked(fs.CrashClone(vfs.CrashCloneCfg{})) {
		t.Fatal("the mark is durable at once")
	}
	for at := 0; saltsIn(fs) == saltsIn(start); at++ {
		if !a.sealUntil(fs, at, map[string]bool{}) {
			t.Fatal("the successor was not killed in its search")
		}
	}
	if !isMarked(fs.CrashClone(vfs.CrashCloneCfg{})) {
		t.Error("salts are destroyed, and the mark is not durable")
	}
}

// sealUntil seals, and lets no write from the given one on happen. It collects every checkpoint that was
// in any file, and reports whether the sealer was killed.
func (a *audit) sealUntil(fs vfs.FS, write int, signed map[string]bool) (killed bool) {
	dir := Directory{FS: fs, Path: a.dir.Path}
	key, err := dir.publicKey()
	a.ok(nil, err)
	var mu sync.Mutex
	dying := errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsRead {
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		for _, name := range []string{checkpointFile, temporaryFile} {
			text, _ := dir.readFile(name)
			if len(text) > 0 && !signed[string(text)] {
				if _, err := parseCheckpoint(text, key); err == nil {
					signed[string(text)] = true
				}
			}
		}
		if write--; write < 0 {
			return errorfs.ErrInjected
		}
		return nil
	}))
	if _, err = (Directory{FS: dying, Path: dir.Path}).Seal(a.Context(), a.db, SealOptions{}); write >= 0 {
		a.ok(nil, err)
	}
	return write < 0
}

// restored is a store under another history, perhaps without its last events.
type restored struct {
	firn.Store
	history firn.ID
	head    firn.Position // 0: all are there
}

func (r restored) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		if r.head > 0 && (q.Bound.Kind() != firn.PointPosition || q.Bound.Position() > r.head) {
			q.Bound = firn.PositionPoint(r.head)
		}
		r.Store.Read(ctx, q)(yield)
		if q.Mark != nil {
			q.Mark.History = r.history
		}
	}
}

func TestAnotherHistory(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(2, 1, "order-1", "person-1")
	before := a.seal()
	a.erase("customer:1")
	a.change("person-1", firn.Tombstone{}) // with the last sealed event
	whole, short := restored{a.db, firn.NewID(), 0}, restored{a.db, firn.NewID(), 3}
	for name, try := range map[string]struct {
		db       firn.Store
		accepted firn.ID
	}{
		"unasked":           {whole, firn.ID{}},
		"with another id":   {whole, short.history},
		"with lost events":  {short, short.history},
		"with other events": {restored{changing(a.db, "order-1", 1, func(e *firn.Event) { e.ID = firn.NewID() }), whole.history, 0}, whole.history},
	} {
		if _, err := a.dir.Seal(t.Context(), try.db, SealOptions{History: try.accepted}); !errors.Is(err, firn.ErrOtherHistory) {
			t.Errorf("sealing %s: %v", name, err)
		}
	}

	r := a.check(whole)
	a.wantRows(r, "erased order-1 0..1", "erased person-1 0..1", "removed person-1 0..1")
	if r.NotSealed == nil || r.Checkpoint.Tree != before.Checkpoint.Tree || r.Unsealed == 0 || !r.findings[1].Unsealed {
		t.Errorf("a check of another history: %+v", r)
	}
	a.wantFailures(a.check(changing(whole, "order-1", 1, func(e *firn.Event) { e.Erased = false })), "changed order-1 1..1")

	a.ok(a.dir.Seal(t.Context(), whole, SealOptions{History: whole.history}))
	if r = a.check(whole); r.NotSealed != nil || r.Failures() > 0 || r.findings[1].Verdict != Note {
		t.Errorf("after the history was accepted: %+v", r)
	}
	if _, err := a.dir.Seal(t.Context(), a.db, SealOptions{}); !errors.Is(err, firn.ErrOtherHistory) {
		t.Errorf("sealing the former history: %v", err)
	}
}

func TestLostEventsAreNamed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(3, 1, "order-1")
	a.seal()
	short := restored{a.db, firn.NewID(), 2}
	a.wantFailures(a.check(short), "missing order-1 1..1", "missing order-1 2..2")

	old := a.dir
	a.dir.Path = "next"
	if _, err := a.dir.Create("shop.example/firn", &old); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("a second tree of the same name: %v", err)
	}
	a.ok(a.dir.Create("shop.example/firn/2", &old))
	if r := a.check(short); r.Failures() > 0 || r.Last != 2 || len(r.findings) != 2 {
		t.Errorf("%+v", r)
	}
}

func TestFollowerIsNotFedByItsOwnReads(t *testing.T) {
	t.Parallel()
	a := auditOf(t, servertest.StartInMemory(t, 1, func(_ int, c *server.Config) { c.Audit = true }))
	ctx, stop := context.WithCancel(t.Context())
	seals, ended := make(chan SealResult, 1000), make(chan error, 1)
	go func() {
		ended <- a.dir.Follow(ctx, a.db, SealOptions{}, func(s SealResult) error { seals <- s; return nil })
	}()
	awaitSealed := func(stream string) SealResult {
		appended, err := a.db.Append(t.Context(), firn.To(stream, firn.Any, placed(1, 1)))
		a.ok(nil, err)
		for {
			select {
			case s := <-seals:
				if s.Through >= appended.Position {
					return s
				}
			case err := <-ended:
				t.Fatal(err)
			}
		}
	}
	first := awaitSealed("order-1")
	testenv.Await(t, "the audit of the sealer's reads", func() bool {
		head, _, err := a.db.Head(t.Context(), firn.Consistency{})
		return err == nil && head > first.Through
	})
	if _, err := a.dir.Seal(t.Context(), a.db, SealOptions{}); !errors.Is(err, firn.ErrBusy) {
		t.Errorf("a second sealer: %v", err)
	}
	if r := a.check(a.db); r.Failures() > 0 || r.Last != first.Through || !errors.Is(r.NotSealed, firn.ErrBusy) {
		t.Errorf("a check beside the follower, which has sealed up to %d: %+v", first.Through, r.Summary)
	}
	if second := awaitSealed("order-2"); second.Events != uint64(second.Through-first.Through) {
		t.Errorf("there were seals between %+v and %+v", first, second)
	}
	stop()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestStoreThatIsReplacedMeanwhile(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	before := a.seal()
	a.append(1, 1, "order-1")
	replacedWhileRead := func() firn.Store {
		store := &restored{}
		_, store.history, _ = source{a.db}.resolve(t.Context(), firn.EndPoint())
		store.Store = changing(a.db, "order-1", 1, func(*firn.Event) { store.history = firn.NewID() })
		return store
	}
	if _, err := a.dir.Seal(t.Context(), replacedWhileRead(), SealOptions{}); !errors.Is(err, firn.ErrOtherHistory) {
		t.Errorf("a seal: %v", err)
	}
	if sealed := a.seal(); sealed.Checkpoint.Tree.N != before.Checkpoint.Tree.N+1 || sealed.Events != 1 {
		t.Errorf("the next seal: %+v", sealed)
	}
	w, err := a.dir.openWriter() // so that the check does not seal
	a.ok(nil, err)
	defer w.Close()
	if _, err := a.tryCheck(replacedWhileRead(), CheckOptions{}); !errors.Is(err, firn.ErrOtherHistory) {
		t.Errorf("a check: %v", err)
	}
}

// The forged store widens the milliseconds between a scavenge's moment and its record.
func TestLimitThatIsLiftedJustBeforeAScavenge(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.change("order-1", firn.Limits{MaxCount: 1})
	a.append(3, 1, "order-1")
	_, moment, err := a.db.Head(t.Context(), firn.Consistency{})
	a.ok(nil, err)
	a.change("order-1", firn.Limits{})
	a.scavenge()
	a.wantRows(a.check(changing(a.db, firn.ScavengesStream, 0, func(e *firn.Event) {
		e.Data = fmt.Appendf(nil, `{"ages_as_of":%q}`, moment.Format(time.RFC3339Nano))
	})))
}
