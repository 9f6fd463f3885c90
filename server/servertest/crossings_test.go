//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// TestCrossings looks for faults where two features meet. It takes random steps on a cluster of
// three nodes, each as some user, through some door of some node. It compares what readers,
// subscribers, consumers, conditions and schedules get with a model (crossings_model_test.go).
//
// The users are an admin and users with limited rights; one has the token of an identity provider.
// Steps change the store: appends, deletes, tombstones, erasures of streams, truncations, limits,
// renames, rules for tags, and changes of rights. Others change the cluster: scavenges, purges, a new
// leader, a restart, and a backup with its restore.
//
// A step begins when the previous one was acknowledged, and a schedule fires when a step moves it to
// now, so no check depends on how long something takes. A failure prints the steps so far.
// FIRN_CROSSINGS is the number of clusters, which get consecutive seeds.
func TestCrossings(t *testing.T) {
	t.Parallel()
	first := testenv.Seed(t)
	for i := range testenv.Count(t, "FIRN_CROSSINGS", testenv.Rounds(1, 10)) {
		seed := first + uint64(i)
		if !t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { cross(t, seed) }) {
			return
		}
	}
}

// crossingSteps are the kinds of steps, and how many of each a run takes. To add a feature, add
// its state to the model, and a step that calls the cluster and then updates or asks the model.
var crossingSteps = []struct {
	times int
	take  func(*crossing)
}{
	{70, (*crossing).appendEvents},
	{25, (*crossing).appendOnCondition},
	{10, (*crossing).deleteStream},
	{3, (*crossing).tombstoneStream},
	{3, (*crossing).eraseStream},
	{8, (*crossing).truncateStream},
	{12, (*crossing).setLimits},
	{4, (*crossing).setKurrentMetadata},
	{8, (*crossing).changeRenames},
	{6, (*crossing).changeTagRule},
	{8, (*crossing).changeRights},

	{50, (*crossing).read},
	{30, (*crossing).advanceSubscriber},
	{20, (*crossing).askSQL},

	{10, (*crossing).createGroup},
	{30, (*crossing).consume},
	{5, (*crossing).replayParked},
	{5, (*crossing).redeliver},
	{2, (*crossing).rewindGroup},

	{35, (*crossing).setSchedule},
	{6, (*crossing).postponeSchedule},
	{2, (*crossing).cancelSchedule},
	{30, (*crossing).fireSchedule},
	{4, (*crossing).listSchedules},

	{5, (*crossing).scavenge},
	{1, (*crossing).transferLeadership},
	{1, (*crossing).restartNode},
	{2, (*crossing).backUpOrRestore},
}

// crossing is one run of TestCrossings.
type crossing struct {
	t     *testing.T
	nodes *crossingNodes
	model *storeModel

	ctx    context.Context // of the current step
	random *rand.Rand      // of the current step
	story  []string        // the steps so far
	serial int             // the last number given to an event or a group

	subscribers [4]*modelSubscriber // nil: none yet
	backup      *crossingBackup     // nil: none
}

func cross(t *testing.T, seed uint64) {
	x := &crossing{t: t, nodes: startCrossingNodes(t), model: newStoreModel()}
	defer x.nodes.stop()
	defer x.closeSubscribers()
	defer func() {
		if t.Failed() {
			t.Logf("FIRN_SEED=%d repeats these steps:\n%s", seed, strings.Join(x.story, "\n"))
		}
	}()

	var steps []func(*crossing)
	for _, kind := range crossingSteps {
		for range kind.times {
			steps = append(steps, kind.take)
		}
	}
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	steps = slices.Insert(steps, 0, (*crossing).addUsers, (*crossing).protectSentinels, (*crossing).defineViews)

	for i, take := range steps {
		ctx, cancel := context.WithTimeout(t.Context(), hangs)
		// Each step has its own generator, so that a race in one changes no choice of the next.
		x.ctx, x.random = ctx, rand.New(rand.NewPCG(seed, uint64(i+1)))
		func() {
			defer cancel()
			take(x)
		}()
		x.model.observe()
	}
}

// say adds a line to the story that is printed after a failure.
func (x *crossing) say(format string, args ...any) {
	x.story = append(x.story, fmt.Sprintf(format, args...))
}

func (x *crossing) fail(format string, args ...any) {
	x.t.Helper()
	x.t.Fatalf("%s\nin the step: %s", fmt.Sprintf(format, args...), x.story[len(x.story)-1])
}

// expect fails unless a call was refused for one of the reasons or, without any, has succeeded. It
// reports whether the call has succeeded.
func (x *crossing) expect(err error, reasons ...firn.Kind) bool {
	x.t.Helper()
	switch {
	case len(reasons) == 0 && err != nil:
		x.fail("the call failed: %v", err)
	case len(reasons) > 0 && !isOneOf(err, reasons...):
		x.fail("the call must be refused as %q, but its error is: %v", reasons, err)
	}
	return err == nil
}

func isOneOf(err error, kinds ...firn.Kind) bool {
	return slices.ContainsFunc(kinds, func(kind firn.Kind) bool { return errors.Is(err, kind) })
}

// isPassing reports whether an error may be due to an election or a restart.
func isPassing(err error) bool {
	return isOneOf(err, firn.ErrUnavailable, firn.ErrNotLeader, firn.ErrUnknown, firn.ErrTimeout, firn.ErrBusy)
}

// call makes a call by a route, and repeats it on the next node after a passing error. For a
// repeated call, the errors in doneBefore mean that an earlier attempt has succeeded.
func (x *crossing) call(r crossingRoute, do func(crossingDoor) error, doneBefore ...firn.Kind) error {
	for attempt := 0; ; attempt++ {
		door, err := x.nodes.open(x.ctx, r)
		if err == nil {
			err = do(door)
		}
		if attempt > 0 && isOneOf(err, doneBefore...) {
			return nil
		}
		if !isPassing(err) || x.ctx.Err() != nil {
			return err
		}
		r.node = (r.node + 1) % crossingNodeCount
		time.Sleep(time.Duration(min(attempt, 20)) * time.Millisecond)
	}
}

// await polls until a condition holds.
func (x *crossing) await(what string, holds func() bool) {
	x.t.Helper()
	for !holds() {
		if x.ctx.Err() != nil {
			x.fail("it never happened that %s", what)
		}
		time.Sleep(time.Millisecond)
	}
}

func oneOf[T any](x *crossing, choices ...T) T { return choices[x.random.IntN(len(choices))] }

func (x *crossing) oneIn(n int) bool { return x.random.IntN(n) == 0 }

// route chooses a node, and one of the doors or, without any, of all three.
func (x *crossing) route(user string, doors ...doorKind) crossingRoute {
	if len(doors) == 0 {
		doors = []doorKind{byTCP, byHTTP, byKurrent}
	}
	return crossingRoute{user: user, door: oneOf(x, doors...), node: x.random.IntN(crossingNodeCount)}
}

// userFor chooses a user, mostly one whose rights cover the streams with a prefix.
func (x *crossing) userFor(prefix string) string {
	users := slices.Clone(crossingUsers)
	if !x.oneIn(6) {
		users = slices.DeleteFunc(users, func(name string) bool { return x.model.users[name].refusalsForAll(prefix) != nil })
	}
	return oneOf(x, users...)
}

// stream chooses a stream that is not tombstoned.
func (x *crossing) stream() string {
	return oneOf(x, x.model.streamsWhere(func(s modelStream) bool { return !s.tombstoned })...)
}

// anyStream is like stream, but now and then chooses among all.
func (x *crossing) anyStream() string {
	if x.oneIn(5) {
		return oneOf(x, x.model.streamsWhere(func(modelStream) bool { return true })...)
	}
	return x.stream()
}

// selection chooses events in a way that a door can express.
func (x *crossing) selection(door doorKind) eventSelection {
	var s eventSelection
	switch x.random.IntN(6) {
	case 0:
		s.stream = x.anyStream()
	case 1:
		s.category = oneOf(x, crossingTeams...)
	case 2:
		s.prefix = oneOf(x, crossingTeams...)[:2]
	}
	if door == byKurrent {
		if s == (eventSelection{}) && !x.oneIn(5) {
			s.typ, s.typeFilter = oneOf(x, crossingTypes...), oneOf(x, typeByView, typeByPrefix, typeByRegex, typeByPattern, typeExcluded)
		}
		return s
	}
	if x.oneIn(2) {
		s.typ = oneOf(x, crossingTypes...)
	}
	if x.oneIn(3) {
		s.tag = oneOf(x, crossingTags...)
	}
	return s
}

// repeat makes a call that may be made twice, until its outcome is known. It must succeed.
func (x *crossing) repeat(do func() error) {
	x.t.Helper()
	x.expect(x.call(crossingRoute{user: "admin", door: byHTTP}, func(crossingDoor) error { return do() }))
}
