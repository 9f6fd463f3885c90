package unique

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/snapshot"
)

// node is an index on an engine. A stream of the category member holds the data of its last event.
type node struct {
	t      *testing.T
	store  *enginetest.Store
	disk   Disk
	index  *Index
	claims *Claims
	stop   func()

	term  atomic.Uint64
	loads atomic.Int64

	hasMoved atomic.Bool  // the fold is not lenient, and takes 5.0 for 5, as it would equal instants
	slow     sync.RWMutex // loads wait while it is locked
}

var theBuild = BuildID{1}

func newNode(t *testing.T) *node {
	t.Parallel()
	n := &node{t: t, store: enginetest.Open(t, enginetest.Options{}), disk: Disk{FS: vfs.NewMem(), Dir: "/unique"}, stop: func() {}}
	n.term.Store(1)
	t.Cleanup(func() { n.stop() })
	return n
}

func (n *node) Leadership() (uint64, <-chan struct{}, error) { return n.term.Load(), nil, nil }
func (n *node) ReadIndex(context.Context) error              { return nil }
func (n *node) ShortOfSpace() bool                           { return false }

func (n *node) start() {
	n.stop()
	source := Source{ID: theBuild, Fold: "member", Category: "member", Load: n.load, Compute: compute}
	n.index = New(Options{
		Engine: n.store.Engine(), Log: n, Disk: n.disk, Now: time.Now, Logger: testenv.NodeLogger(n.t),
		Sources: func() ([]Source, firn.Position) {
			if moved := source; n.hasMoved.Load() {
				moved.Meaning = "checked"
				return []Source{moved}, 2
			}
			return []Source{source}, 1
		},
	})
	n.claims = NewClaims(n.index)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { task.NewRunner(slog.New(slog.DiscardHandler)).Run(ctx, task.Replica, n.index.Task()) })
	n.stop = func() {
		cancel()
		running.Wait()
	}
}

func claimOf(value string) snapshot.Claim { return snapshot.Claim{Constraint: "email", Value: value} }

func (n *node) load(ctx context.Context, stream string) (claims snapshot.Claims, _ error) {
	n.loads.Add(1)
	n.slow.RLock()
	defer n.slow.RUnlock()
	for e, err := range n.store.Read(ctx, firn.Query{Stream: stream}) {
		if noevents.Is(err) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		if claims = (snapshot.Claims{claimOf(string(e.Data))}); n.hasMoved.Load() {
			claims[0].Value = strings.TrimSuffix(claims[0].Value, ".0")
		}
	}
	return claims, nil
}

func compute(_ context.Context, events []record.Stored) (snapshot.Claims, error) {
	e, err := new(record.Decoder).Stored(&events[len(events)-1])
	return snapshot.Claims{claimOf(string(e.Data))}, err
}

// set gives the members from first on the numbers from value on.
func (n *node) set(first, value, count int) firn.Position {
	var writes []firn.Write
	for i := range count {
		writes = append(writes, firn.To(fmt.Sprint("member-", first+i), firn.Any, firn.Draft{Type: "Set", Data: fmt.Append(nil, value+i)}))
	}
	done, err := n.store.Append(n.t.Context(), writes...)
	if err != nil {
		n.t.Fatal(err)
	}
	return done.Position
}

func attemptFor(value int) *Attempt {
	return &Attempt{Claims: []Claim{{claimOf(fmt.Sprint(value)), theBuild, "member-new"}}, InAppend: func(string) bool { return false }, Yield: func() error { return nil }}
}

// reserve waits as often as it is told to.
func (n *node) reserve(value int) Answer {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), time.Minute)
	defer cancel()
	for attempt := attemptFor(value); ; {
		answer, _ := n.claims.Reserve(attempt)
		if answer.Term > 0 {
			return answer
		}
		var err error
		if attempt.Awaited, err = n.claims.Await(ctx, attempt, answer); err != nil && !errors.Is(err, ErrBehind) || ctx.Err() != nil {
			n.t.Fatalf("the value %d has no answer: %v", value, err)
		}
	}
}

func (n *node) wantHolder(value int, want string) {
	n.t.Helper()
	answer := n.reserve(value)
	if answer.Reservation != nil {
		answer.Reservation.End(0)
	}
	if answer.Holder != want {
		n.t.Errorf("the value %d is held by %q, want %q", value, answer.Holder, want)
	}
}

func (n *node) eachFile(visit func(path string, content []byte)) {
	dirs, _ := n.disk.FS.List(n.disk.Dir)
	for _, dir := range dirs {
		names, _ := n.disk.FS.List(n.disk.Dir + "/" + dir)
		for _, name := range names {
			path := n.disk.Dir + "/" + dir + "/" + name
			if f, err := n.disk.FS.Open(path); err == nil {
				content, _ := io.ReadAll(f)
				f.Close()
				visit(path, content)
			}
		}
	}
}

func TestIndexContinuesAfterARestart(t *testing.T) {
	n := newNode(t)
	n.set(0, 0, scanStreams+10)
	n.start()
	n.wantHolder(999, "member-999")
	n.stop()
	n.set(5, 5000, 1)
	n.loads.Store(0)
	n.start()
	n.wantHolder(5, "")
	n.wantHolder(5000, "member-5")
	if loads := n.loads.Load(); loads != 1 {
		t.Errorf("it has loaded %d streams, of which one had changed", loads)
	}
}

func TestIndexOfOtherEventsIsBuiltAgain(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairUniqueIndex)
	for _, members := range []int{1, 10} { // fewer events than before, and more
		n := &node{t: t, store: enginetest.Open(t, enginetest.Options{}), disk: Disk{FS: vfs.NewMem(), Dir: "/unique"}, stop: func() {}}
		n.term.Store(1)
		n.set(0, 0, 5)
		n.start()
		n.wantHolder(0, "member-0")
		n.stop()
		n.store = enginetest.Open(t, enginetest.Options{})
		n.set(0, 100, members)
		n.start()
		n.wantHolder(0, "")
		n.wantHolder(100, "member-0")
		n.stop()
	}
}

func TestCorruptIndexIsBuiltAgain(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairUniqueIndex)
	n := newNode(t)
	n.set(0, 0, 500)
	n.start()
	n.wantHolder(0, "member-0")
	n.stop()
	corrupted := 0
	n.eachFile(func(path string, content []byte) {
		if at := bytes.Index(content, []byte("member-77")); at >= 0 && strings.HasSuffix(path, ".sst") {
			content[at]++
			f, _ := n.disk.FS.Create(path, vfs.WriteCategoryUnspecified)
			if _, err := f.Write(content); errors.Join(err, f.Close()) == nil {
				corrupted++
			}
		}
	})
	if corrupted == 0 {
		t.Fatal("no table has the stream")
	}
	n.start()
	for member := range 500 {
		n.wantHolder(member, fmt.Sprint("member-", member))
	}
}

func TestPurgeLeavesNoDigestOfALostValue(t *testing.T) {
	n := newNode(t)
	n.set(0, 0, copyKeys)
	n.start()
	n.wantHolder(7, "member-7")
	_, s := n.index.find(theBuild)
	inFiles := func(value string) (found bool) {
		d := s.salt.ofClaim(claimOf(value))
		n.eachFile(func(_ string, content []byte) { found = found || bytes.Contains(content, d[4:]) })
		return found
	}
	n.start()
	n.set(7, 7000, 1)
	if !inFiles("7") {
		t.Fatal("the search does not find a digest")
	}
	var writing sync.WaitGroup
	writing.Go(func() {
		for member := range 50 {
			n.set(100+member, 8000+member, 1)
		}
	})
	if err := n.index.Purge(t.Context()); err != nil {
		t.Fatal(err)
	}
	writing.Wait()
	if inFiles("7") || !inFiles("7000") {
		t.Error("the files have the old digest, or lack the new one")
	}
	n.start()
	for member := range 50 {
		n.wantHolder(100+member, "")
		n.wantHolder(8000+member, fmt.Sprint("member-", 100+member))
	}
}

func TestReservationLastsUntilTheIndexHasItsValue(t *testing.T) {
	n := newNode(t)
	n.set(0, 0, 1)
	n.start()
	first := n.reserve(1).Reservation
	if second, _ := n.claims.Reserve(attemptFor(1)); second.Term > 0 {
		t.Errorf("a value in flight gets %+v", second)
	}
	n.stop() // so that the index stays behind
	n.index.replace(nil, map[BuildID]*build{theBuild: {status: status{position: 1, complete: true}}}, 1)
	first.End(n.set(1, 1, 1))
	if second, _ := n.claims.Reserve(attemptFor(1)); second.blocker != first {
		t.Errorf("a value that the index lacks gets %+v", second)
	}
}

func TestNewLeaderSeesTheValuesOfEarlierOnes(t *testing.T) {
	n := newNode(t)
	n.set(0, 0, 1)
	n.start()
	n.reserve(1) // its result stays unknown
	n.set(2, 2, 1)
	n.term.Store(3)
	n.wantHolder(2, "member-2")
	n.wantHolder(1, "")
}

func TestMemoryOfReservationsIsFreed(t *testing.T) {
	n := newNode(t)
	n.set(0, 0, 1)
	n.start()
	for value := 1; value < 100; value++ {
		n.reserve(value).Reservation.End(n.set(value, value, 1))
	}
	n.wantHolder(99, "member-99")
	if p := n.claims.pending[theBuild]; len(p.order) > 1 || len(p.byValue) > 1 { // that of the refused claim goes with the next
		t.Errorf("%d reservations are left", len(p.order))
	}
}

func TestOnlyTheFirstClaimsWaitForASlowBuild(t *testing.T) {
	n := newNode(t)
	n.set(0, 0, 1)
	n.start()
	n.stop()
	slow := &build{wanted: 1, wantedAt: time.Now().Add(-Patience)}
	n.index.replace(nil, map[BuildID]*build{theBuild: slow}, 1)
	ctx, cancel := context.WithTimeout(t.Context(), Patience*3/4)
	defer cancel()
	if _, err := n.claims.Await(ctx, attemptFor(1), Answer{}); !errors.Is(err, ErrBehind) || n.index.Unbuilt() != 1 {
		t.Errorf("got %v, with %d builds under way", err, n.index.Unbuilt())
	}
	if n.index.publish(slow, status{position: 1, complete: true}); slow.wanted != 0 || n.index.Unbuilt() != 0 {
		t.Error("a build that has caught up still counts as behind")
	}
}

func TestFilesThatCannotBeOpenedAreAFailure(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairUniqueIndex)
	n, fails := newNode(t), new(errorfs.Toggle)
	fails.Injector = errorfs.ErrInjected.If(errorfs.Writes)
	n.disk.FS = errorfs.Wrap(n.disk.FS, fails)
	n.set(0, 0, 1)
	fails.On()
	n.start()
	testenv.Await(t, "the failure", func() bool { return n.index.Failure() != nil })
	if err := n.claims.Failure(attemptFor(1)); err == nil {
		t.Errorf("a claim is told %v", err)
	}
	fails.Off()
	n.wantHolder(0, "member-0")
	if err := n.index.Failure(); err != nil {
		t.Errorf("an index that works reports %v", err)
	}
}

func TestAMovedFoldKeepsItsIndex(t *testing.T) {
	n := newNode(t)
	n.set(1, 100, 3)
	if _, err := n.store.Append(t.Context(), firn.To("member-4", firn.Any, firn.Draft{Type: "Set", Data: []byte("5.0")})); err != nil {
		t.Fatal(err)
	}
	n.start()
	n.wantHolder(5, "")
	timed := attemptFor(5)
	timed.Claims[0].HasTime = true
	wantNoAnswer := func(when string) {
		if answer, _ := n.claims.Reserve(timed); answer.Term > 0 {
			t.Errorf("%s, a timestamp gets %+v", when, answer)
		}
	}
	wantNoAnswer("before the index has seen the move")

	n.slow.Lock()
	loads := n.loads.Load()
	n.hasMoved.Store(true)
	testenv.Await(t, "the second scan", func() bool { return n.loads.Load() > loads })
	n.wantHolder(101, "member-2")
	n.wantHolder(200, "")
	wantNoAnswer("during the scan")
	n.slow.Unlock()

	for range 2 {
		testenv.Await(t, "the holder of the timestamp", func() bool {
			timed.Awaited, _ = n.claims.Await(t.Context(), timed, Answer{})
			answer, _ := n.claims.Reserve(timed)
			return answer.Holder == "member-4"
		})
		n.start()
	}
	if n.stop(); n.loads.Load() != loads+4 {
		t.Errorf("%d loads for 4 streams", n.loads.Load()-loads)
	}
}
