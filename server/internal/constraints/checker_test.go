//go:build integration

package constraints_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

// leader is a checker on an engine. It is also its log, and its definitions: an event's data and a
// state are numbers, whose sum must not be negative.
type leader struct {
	*constraints.Checker
	t     *testing.T
	store *enginetest.Store

	beforeLoad  func(ctx context.Context, stream string) error
	beforeApply func()
	beforeCheck func(stream string)
	now         func() time.Time
	stateBytes  int // the least capacity of a state
	invariants  atomic.Pointer[snapshot.Declared]
	loads       atomic.Int64
	entries     atomic.Int64
	applying    sync.Mutex
	running     sync.WaitGroup

	ruleChanges atomic.Uint64
	offering    sync.Mutex
	offered     []string
}

func newLeader(t *testing.T, stateBytes int) *leader {
	t.Parallel()
	return startLeader(t, stateBytes)
}

func startLeader(t *testing.T, stateBytes int) *leader {
	l := &leader{t: t, now: time.Now, store: enginetest.Open(t, enginetest.Options{})}
	l.beforeLoad = func(context.Context, string) error { return nil }
	l.beforeApply, l.beforeCheck = func() {}, func(string) {}
	l.store.Apply(&command.Version{To: command.VersionNow})
	l.define(`{"category":"account","constrained":true}`)
	l.Checker = constraints.New(constraints.Options{
		Engine: l.store.Engine(), Log: l, Cores: cores.NewScheduler(1), StateBytes: stateBytes, Claims: l.unbuiltClaims(),
		Definitions: func() constraints.Definitions {
			protections, defined := l.store.Engine().Protections()
			return sums{l, protections, defined, constraints.Rules(1 + l.ruleChanges.Load())}
		},
		MayRead: func(string, string) bool { return true }, Refused: func(string, string) {}, Loaded: func() { l.loads.Add(1) },
	})
	t.Cleanup(func() {
		l.Close()
		l.running.Wait()
	})
	return l
}

func (l *leader) define(body string) {
	l.store.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("account"), Body: []byte(body)})
}

func (l *leader) Leadership() (uint64, <-chan struct{}, error) { return 1, nil, nil }

func (l *leader) AgreedTime() (time.Time, bool) { return l.now(), true }

func (l *leader) Propose(_ context.Context, item []byte) (command.Result, error) {
	parsed, err := command.ParseItem(item)
	if err != nil {
		return command.Result{}, err
	}
	return l.store.Apply(parsed)[0], nil
}

func (l *leader) ProposeThen(ctx context.Context, item []byte, done func(command.Result, error)) {
	done(l.Propose(ctx, item))
}

func (l *leader) ProposeTogether(all []replication.Proposal) {
	l.entries.Add(1)
	l.running.Go(func() {
		items := make([]command.Item, len(all))
		for i, p := range all {
			items[i], _ = command.ParseItem(p.Item) // Apply fails on nil
		}
		l.applying.Lock()
		l.beforeApply()
		results := l.store.Apply(items...)
		l.applying.Unlock()
		for i, p := range all {
			p.Done(results[i], nil)
		}
	})
}

type sums struct {
	leader      *leader
	protections engine.Protections
	defined     firn.Position
	rules       constraints.Rules
}

func (s sums) Protections() (engine.Protections, firn.Position) { return s.protections, s.defined }

func (s sums) Rules(string) constraints.Rules { return s.rules }

func (s sums) Offer(due firn.Snapshot) {
	s.leader.offering.Lock()
	defer s.leader.offering.Unlock()
	s.leader.offered = append(s.leader.offered, fmt.Sprintf("%s@%d=%s", due.Stream, due.Revision, due.State))
}

func (s sums) Load(ctx context.Context, _, stream string) (c snapshot.Computed, end engine.StreamEnd, _ error) {
	if err := s.leader.beforeLoad(ctx, stream); err != nil {
		return c, end, err
	}
	sight := s.leader.store.Engine().Sight(time.Now())
	for e, err := range sight.Read(ctx, firn.Query{Stream: stream}) {
		if err != nil {
			return c, end, err
		}
		c.State, c.Events = plus(c.State, e.Data), c.Events+1
	}
	end, err := sight.End(stream)
	return c, end, err
}

func (s sums) Check(_ context.Context, _ string, state []byte, e *firn.Event) ([]byte, error) {
	s.leader.beforeCheck(e.Stream)
	if state = plus(state, e.Data); state[0] == '-' {
		return nil, &snapshot.Refusal{Constraint: "no-overdraft"}
	}
	return slices.Grow(state, s.leader.stateBytes), nil
}

func (s sums) Invariants(name string) (*snapshot.Declared, unique.BuildID) {
	if fold := s.leader.invariants.Load(); fold != nil && name != "" {
		return fold, unique.BuildID{1}
	}
	return nil, unique.BuildID{}
}

func plus(state, amount []byte) []byte {
	a, _ := strconv.Atoi(string(state)) // nil is 0
	b, _ := strconv.Atoi(string(amount))
	return []byte(strconv.Itoa(a + b))
}

func book(account, amount int) firn.Write {
	return firn.To(fmt.Sprint("account-", account), firn.Any, firn.Draft{ID: firn.NewID(), Type: "Booked", Data: []byte(strconv.Itoa(amount))})
}

func (l *leader) item(writes ...firn.Write) *command.Append {
	encoded, err := command.EncodeWrites(l.t.Context(), writes)
	if err != nil {
		l.t.Fatal(err)
	}
	return &command.Append{Writes: encoded}
}

// start returns where the error of an append arrives.
func (l *leader) start(writes ...firn.Write) <-chan error {
	answer := make(chan error, 1)
	l.Checker.ProposeThen(context.Background(), l.item(writes...), func(result command.Result, err error) {
		if err == nil && result.Err != nil {
			err = result.Err
		}
		answer <- err
	})
	return answer
}

func (l *leader) want(answer <-chan error, want error) {
	l.t.Helper()
	if err := <-answer; !errors.Is(err, want) {
		l.t.Errorf("got %v, want %v", err, want)
	}
}

// stallLoads makes the loads of account-1 wait until the returned channel gives their error.
func (l *leader) stallLoads() chan<- error {
	l.want(l.start(book(1, 5)), nil)
	l.ForgetAll()
	ending := make(chan error)
	l.beforeLoad = func(ctx context.Context, stream string) error {
		if stream != "account-1" {
			return nil
		}
		select {
		case err := <-ending:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return ending
}

func (l *leader) schedule(changes ...firn.Write) {
	for _, w := range changes {
		w.Schedule.ID = firn.NewID()
	}
	if err := l.store.Apply(l.item(changes...))[0].Err; err != nil {
		l.t.Fatal(err)
	}
}

func TestAppendThatGoesAroundAgainStaysAheadOfADeadline(t *testing.T) {
	l := newLeader(t, 0)
	funding := book(1, 1)
	l.want(l.start(funding), nil)
	l.schedule(firn.ScheduleIn("deadline", time.Hour, book(1, 1)))
	var ahead, checks atomic.Int64
	l.now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	late := make(chan (<-chan error), 1)
	l.beforeCheck = func(string) {
		if checks.Add(1) == 3 { // the round has the retry, which will send the credit around again
			ahead.Store(int64(2 * time.Hour))
			late <- l.start(book(1, -7))
		}
	}
	l.applying.Lock()
	answers := []<-chan error{l.start(book(1, 1))}
	testenv.Await(t, "the first round is proposed", func() bool { return l.entries.Load() == 2 })
	answers = append(answers, l.start(funding), l.start(book(1, 5)))
	l.applying.Unlock()
	for _, answer := range answers {
		l.want(answer, nil)
	}
	l.schedule(firn.CancelSchedule("deadline"))
	l.want(<-late, nil)
}

func TestAppendsThatWaitForADeadlineKeepTheirOrderAcrossALoad(t *testing.T) {
	l := newLeader(t, 0)
	l.want(l.start(book(1, 1)), nil)
	l.schedule(firn.ScheduleAt("deadline", time.Unix(1, 0), book(1, 1)))
	var looks atomic.Int64
	l.now = func() time.Time {
		looks.Add(1)
		return time.Now()
	}
	loaded := make(chan struct{})
	l.beforeLoad = func(context.Context, string) error {
		<-loaded
		return nil
	}
	credit := l.start(book(1, 5))
	testenv.Await(t, "the credit waits", func() bool { return looks.Load() > 1 })
	l.ForgetAll()
	debit := l.start(book(1, -6))
	time.Sleep(100 * time.Millisecond) // for the credit to look again
	l.schedule(firn.CancelSchedule("deadline"))
	close(loaded)
	l.want(credit, nil)
	l.want(debit, nil)
}

func TestAppendDoesNotWaitForLaterDeadlines(t *testing.T) {
	l := newLeader(t, 0)
	arrival := time.Now().Add(time.Hour).Truncate(time.Second)
	l.schedule(firn.ScheduleAt("earlier", arrival, book(1, 1)), firn.ScheduleAt("later", arrival.Add(time.Second), book(1, 1)))
	var looks atomic.Int64
	l.now = func() time.Time { return arrival.Add(time.Duration(looks.Add(1)-1) * time.Minute) }
	answer := l.start(book(1, 1))
	testenv.Await(t, "the append waits", func() bool { return looks.Load() > 2 })
	l.schedule(firn.CancelSchedule("earlier"))
	l.want(answer, nil)
}

func TestWaitingAppendsKeepTheirOrderAndShareEntries(t *testing.T) {
	l := newLeader(t, 0)
	funding := book(1, 1)
	l.want(l.start(funding), nil)
	l.applying.Lock()
	var answers []<-chan error
	for i := range 300 { // each debit needs the credit before it, and each retry sends the rest around again
		if i%100 == 50 {
			answers = append(answers, l.start(funding))
		}
		answers = append(answers, l.start(book(1, -1)), l.start(book(1, 1)))
	}
	last := l.start(book(1, -2))
	l.applying.Unlock()
	for _, answer := range answers {
		l.want(answer, nil)
	}
	l.want(last, firn.ErrInvalid)
	if n := l.entries.Load(); n > 300 || l.loads.Load() != 1 {
		t.Errorf("600 appends took %d entries and %d loads", n, l.loads.Load())
	}
}

func TestLoadHoldsUpOnlyItsStream(t *testing.T) {
	l := newLeader(t, 0)
	ending := l.stallLoads()
	transfer, overdraft := l.start(book(1, -5), book(2, 5)), l.start(book(1, -1))
	l.want(l.start(book(2, 1)), nil)
	ending <- nil
	l.want(transfer, nil)
	l.want(overdraft, firn.ErrInvalid)
	l.want(l.start(book(2, -6)), nil)
}

func TestFailedLoadIsNoVerdict(t *testing.T) {
	l := newLeader(t, 0)
	ending := l.stallLoads()
	go func() {
		for {
			select {
			case ending <- firn.Errorf(firn.ErrUnavailable, "the bucket is unreachable"):
			case <-t.Context().Done():
				return
			}
		}
	}()
	l.want(l.start(book(1, -1)), firn.ErrUnavailable)
	if !l.Stalls(l.item(book(2, 1), book(1, 1)).Writes) || l.Stalls(l.item(book(2, 1)).Writes) {
		t.Error("exactly the schedules of account-1 must be passed over")
	}
}

func TestFiringDoesNotWaitForASlowLoad(t *testing.T) {
	l := newLeader(t, 0)
	l.stallLoads()
	l.want(l.start(firn.ScheduleAt("fee", time.Unix(1, 0), book(1, -1)), firn.ScheduleAt("gift", time.Unix(2, 0), book(2, 1))), nil)
	fire := func() (command.Result, error) {
		item, err := enginetest.DueExcept(l.store.Engine(), time.Now(), l.Stalls, func(*engine.DueSchedule) *firn.Error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		return l.Checker.Propose(t.Context(), item)
	}
	if _, err := fire(); !errors.Is(err, constraints.ErrPickAgain) || l.Pace(l.item(book(1, 1)).Writes) == engine.FiringQuick {
		t.Errorf("the first attempt has ended with %v", err)
	}
	result, err := fire()
	for errors.Is(err, constraints.ErrPickAgain) || errors.Is(err, firn.ErrBusy) {
		result, err = fire()
	}
	if err != nil || len(result.Appended.Schedules) != 1 || result.Appended.Schedules[0].Key != "gift" {
		t.Errorf("the last attempt has the result %+v, %v", result, err)
	}
}

func (l *leader) Stalls(writes []command.Write) bool { return l.Pace(writes) == engine.FiringStalled }

func TestCallerWhoGivesUpLeavesNothing(t *testing.T) {
	l := newLeader(t, 0)
	ending := l.stallLoads()
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, err := l.Checker.Propose(ctx, l.item(book(1, -5))); !errors.Is(err, firn.ErrTimeout) {
		t.Errorf("the caller has got %v", err)
	}
	ending <- nil
	l.want(l.start(book(1, -5)), nil)
}

func TestCloseAnswersWaitingAppends(t *testing.T) {
	l := newLeader(t, 0)
	l.stallLoads()
	waiting := l.start(book(1, -1))
	l.Close()
	l.want(waiting, firn.ErrUnavailable)
	l.want(l.start(book(2, 1)), firn.ErrUnavailable)
}

func TestWaitingAppendFollowsTheDefinitions(t *testing.T) {
	l := newLeader(t, 0)
	ending := l.stallLoads()
	loads := l.loads.Load()
	waiting := l.start(book(1, -99))
	testenv.Await(t, "the load has begun", func() bool { return l.loads.Load() > loads })
	l.define(`{}`)
	close(ending)
	l.want(waiting, command.ErrUnchecked)
	l.want(l.start(book(1, -99)), nil)
}

func TestStatesAreDroppedAndLoadedAgain(t *testing.T) {
	l := newLeader(t, 2<<10) // too little to pack states
	for account := range 50 {
		l.want(l.start(book(account, 1)), nil)
	}
	l.want(l.start(book(49, -1)), nil)
	if n := l.loads.Load(); n != 50 {
		t.Errorf("%d loads, although the last state is in memory", n)
	}
	l.want(l.start(book(0, -1)), nil)
	l.ForgetErased(&command.Erase{Events: []command.Replacement{{Stream: []byte("account-49")}}})
	l.want(l.start(book(49, -1)), firn.ErrInvalid)
	if n := l.loads.Load(); n != 52 {
		t.Errorf("%d loads, want one more for the oldest state, and one for the erased one", n)
	}
	var tooMany []firn.Write
	for account := range 50 {
		tooMany = append(tooMany, book(account, 1))
	}
	l.want(l.start(tooMany...), firn.ErrBusy)
}

func TestPackedStatesNeedNoLoadUntilTheyAreOutdated(t *testing.T) {
	const accounts = 200 // five times as many as fit unpacked
	l := newLeader(t, 16<<10)
	bookAll := func(amount int, want error, wantLoads int) {
		t.Helper()
		l.loads.Store(0)
		for account := range accounts {
			l.want(l.start(book(account, amount)), want)
		}
		if n := int(l.loads.Load()); n != wantLoads {
			t.Errorf("%d loads, want %d", n, wantLoads)
		}
	}
	bookAll(5, nil, accounts)
	bookAll(-6, firn.ErrInvalid, 0)
	bookAll(-1, nil, 0)
	l.ForgetErased(&command.Erase{Events: []command.Replacement{{Stream: []byte("account-7")}}})
	bookAll(-1, nil, 1)
	l.ForgetAll()
	bookAll(-1, nil, accounts)
	l.define(`{"category":"account","constrained":true,"permanent":true}`)
	bookAll(-1, nil, 0)
	l.ruleChanges.Add(1)
	l.define(`{"category":"account","constrained":true}`)
	bookAll(-1, nil, accounts)
	bookAll(-1, firn.ErrInvalid, 0)
}

// The verdict of the second firing builds on the first, whose schedule is cancelled before it is applied.
func TestACancelledFiringDoesNotHoldItsStreams(t *testing.T) {
	l := newLeader(t, 0)
	l.want(l.start(book(1, 0)), nil) // so that no Fire waits for a load
	l.store.Apply(l.item(firn.ScheduleIn("a", 0, book(1, 1))), l.item(firn.ScheduleIn("b", 0, book(1, 2))))
	l.beforeApply = sync.OnceFunc(func() { l.store.Apply(l.item(firn.CancelSchedule("a"))) })
	fire := func() []firn.ScheduleResult {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_, now := l.store.Engine().Head()
		due, err := enginetest.Due(l.store.Engine(), now, func(*engine.DueSchedule) *firn.Error { return nil })
		if err != nil || due == nil {
			t.Fatalf("nothing is due: %v", err)
		}
		result, err := l.Checker.Propose(ctx, due)
		if err != nil {
			t.Fatalf("after %d rounds: %v", l.entries.Load(), err)
		}
		return result.Appended.Schedules
	}
	if ended := fire(); len(ended) > 0 {
		t.Fatalf("the outdated firings have ended %v", ended)
	}
	if ended := fire(); len(ended) != 1 || ended[0].Key != "b" || ended[0].State != firn.ScheduleFired {
		t.Errorf("the next firing has ended %v", ended)
	}
}

func TestOnlyStoredStatesAreOffered(t *testing.T) {
	l := newLeader(t, 0)
	credits := func(n int) (all []firn.Write) {
		for range n {
			all = append(all, book(1, 2))
		}
		return all
	}
	first := credits(150)
	l.want(l.start(first...), nil)
	l.want(l.start(first...), nil) // a retry
	l.want(l.start(append(credits(100), book(1, -999))...), firn.ErrInvalid)
	l.want(l.start(append(credits(100), firn.Check("other-1", firn.Exists))...), firn.ErrConflict)
	l.want(l.start(credits(160)...), nil)
	if got, want := fmt.Sprint(l.offered), "[account-1@99=200 account-1@199=400 account-1@299=600]"; got != want {
		t.Errorf("offered %s, want %s", got, want)
	}
}

func TestAppendsDoNotWaitForASlowBucket(t *testing.T) {
	l := newLeader(t, 0)
	ending := l.stallLoads()
	stalled := l.beforeLoad
	l.beforeLoad = func(ctx context.Context, stream string) error {
		end, err := archivewait.Begin(ctx)
		if err != nil {
			return err
		}
		defer end()
		return stalled(ctx, stream)
	}
	for range 2 {
		if err := <-l.start(book(1, -1)); !errors.Is(err, firn.ErrUnavailable) || !engine.FromArchive(err) {
			t.Errorf("got %v, want the archive to be unavailable", err)
		}
	}
	if !l.LacksBucket() || !l.Stalls(l.item(book(1, 1)).Writes) {
		t.Error("the status must warn, and schedules must be passed over")
	}
	ending <- nil
	testenv.Await(t, "the load has ended", func() bool { return !l.LacksBucket() })
	l.want(l.start(book(1, -5)), nil)
	if n := l.loads.Load(); n != 2 {
		t.Errorf("%d loads, want one before the bucket was slow, and one that outlasts the appends", n)
	}
}
