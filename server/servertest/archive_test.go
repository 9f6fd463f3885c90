//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

const sumsView = "view: orders\ncategory: order\non: {'*': .sum += $event.data.Number}\ncolumns: {sum: integer}"

// doors returns the doors of a node.
func (a *archived) doors(node int) map[doorKind]crossingDoor {
	conn, err := grpc.NewClient("passthrough:///"+a.kurrent[node], grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(servertest.Network(a.t).Dial))
	a.check(err)
	a.t.Cleanup(func() { _ = conn.Close() })
	return map[doorKind]crossingDoor{
		byTCP:     tcpDoor{servertest.Dial(a.t, a.Address(node), client.Options{})},
		byHTTP:    httpDoor{servertest.HTTPClient(a.t), "http://" + a.HTTP(node), ""},
		byKurrent: kurrentDoor{conn, ""},
	}
}

// readAndSubscribe returns the events of a read, and then those of a subscription. It retries
// while the node is unavailable, because only the TCP client waits for an election by itself.
func (a *archived) readAndSubscribe(door crossingDoor, s eventSelection) (events []givenEvent) {
	a.t.Helper()
	testenv.AwaitSuccess(a.t, "the node is available", func() (err error) {
		events, err = door.read(a.t.Context(), s)
		if err == nil {
			err = door.subscribe(a.t.Context(), s, doorCheckpoint{}, func(e givenEvent) bool {
				events = append(events, e)
				return !e.caughtUp
			})
		}
		if !errors.Is(err, firn.ErrUnavailable) {
			a.check(err)
		}
		return err
	})
	return events
}

// answers returns what a node says about the orders, through each door. middle is one of them.
func (a *archived) answers(node int, middle firn.Event) (all []string) {
	a.t.Helper()
	ctx := a.t.Context()
	add := func(answer any, err error) {
		a.t.Helper()
		a.check(err)
		all = append(all, fmt.Sprintf("%+v", answer))
	}
	doors := a.doors(node)
	for _, kind := range []doorKind{byTCP, byHTTP, byKurrent} {
		for _, s := range []eventSelection{{stream: "order-1"}, {category: "order"}, {prefix: "order-2"}, {typ: "Paid", typeFilter: typeByPrefix}} {
			read := a.readAndSubscribe(doors[kind], s)
			if len(read) < 2 {
				a.t.Fatalf("%s has no events for %+v", kind, s)
			}
			for _, e := range read {
				add(fmt.Sprint(kind, s, e.number, e.typ), nil)
			}
		}
	}
	db := doors[byTCP].(tcpDoor).db
	for _, q := range []firn.Query{
		{Category: "order", Backwards: true}, {Stream: "order-3", From: firn.RevisionPoint(7), Limit: 9}, {Stream: "order-4", Bound: firn.MomentPoint(middle.Time)},
		{Match: firn.Match{{Tags: []string{"third:1"}, Types: []string{"Paid"}}}}, {ID: middle.ID}, {Correlation: "c3"},
	} {
		for e, err := range db.Read(ctx, q) {
			add(e, err)
		}
	}
	for info, err := range db.Streams(ctx, firn.StreamQuery{Category: "order", Bytes: true}) {
		add(info, err)
	}
	state, err := db.State(ctx, firn.StateQuery{Stream: "order-1", At: firn.PositionPoint(middle.Position)})
	add(state, err)
	blame, err := db.Blame(ctx, firn.BlameQuery{StateQuery: firn.StateQuery{Stream: "order-2", At: firn.PositionPoint(middle.Position)}})
	a.check(err)
	for _, field := range blame.Fields {
		add(fmt.Sprint(field.Path, *field.Event), nil)
	}
	add(askNode(a.t, a.Address(node), firn.SQLQuery{SQL: "SELECT _key, sum FROM orders UNION ALL SELECT type, count(*) FROM events WHERE category = 'order' GROUP BY 1"}).Rows, nil)
	return all
}

func (a *archived) wantAnswers(when string, node int, middle firn.Event, want []string) {
	a.t.Helper()
	got := a.answers(node, middle)
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			a.t.Fatalf("%s node %d answers\n%s\ninstead of\n%s", when, node, got[i], want[i])
		}
	}
	if len(got) != len(want) {
		a.t.Fatalf("%s node %d gives %d answers instead of %d", when, node, len(got), len(want))
	}
}

// TestArchiveAnswersTheSame follows events into the archive, to a node that joins, and back.
func TestArchiveAnswersTheSame(t *testing.T) {
	t.Parallel()
	a, ctx := startArchived(t, 2), t.Context()
	a.orders(120)
	_, err := a.db.Change(ctx, "order-0", firn.Any, firn.Truncate{Before: 10})
	a.check(err)
	_, err = a.db.Define(ctx, firn.ViewDefinition, "orders", []byte(sumsView), firn.None)
	a.check(err)
	var middle firn.Event
	for middle, err = range a.db.Read(ctx, firn.Query{Stream: "order-1", From: firn.RevisionPoint(12), Limit: 1}) {
		a.check(err)
	}
	head := a.pushOut()
	want := a.answers(0, middle)

	a.archive(head)
	a.restart()
	a.wantAnswers("from the archive", 1, middle, want)
	if s := a.status(1); s.Bytes == 0 || s.CachedBytes == 0 || a.figure(1, "archive_requests") == 0 {
		t.Errorf("the answers did not come from the archive: %+v", s)
	}

	joined := a.Join() // which builds the view from the archive
	a.nodes++
	awaitRole(t, a.db, "n3", "voter")
	a.archive(head)
	a.wantAnswers("after it has joined", joined, middle, want)
	if report, err := a.db.VerifyArchive(ctx, a.Address(joined), nil); err != nil || len(report.Faults) > 0 || report.Events < uint64(head) {
		t.Errorf("verifying the archive: %+v, %v", report, err)
	}

	a.settings = server.Archive{Off: true}
	a.restart()
	for node := range a.nodes {
		testenv.Await(t, "the layers to return", func() bool { s := a.status(node); return s.Layers == 0 && s.LocalLayers == a.figure(node, "layers") })
	}
	a.away()
	a.wantAnswers("after the archive was switched off", joined, middle, want)
	servertest.Agree(t, a.db, a.Address(0), a.Address(1), a.Address(2))
}

func TestArchiveWithoutTheBucket(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testArchiveWithoutTheBucket)
}

func testArchiveWithoutTheBucket(t *testing.T) {
	a, ctx := startArchived(t, 3), t.Context()
	first := firn.To("first-1", firn.None, firn.Draft{ID: firn.NewID(), Type: "Begun", CorrelationID: "request 7"})
	stored := a.append(first)
	a.orders(100)
	a.archive(a.pushOut())
	a.away()
	a.restart()

	old := a.append(firn.To("order-1", firn.At(19), firn.Draft{Type: "Paid", Data: []byte(`{"Number":101}`)}))
	a.append(firn.To("order-9", firn.None, firn.Draft{Type: "Placed", Tags: []string{"n:999"}}), firn.Unless(firn.Match{{Tags: []string{"n:999"}}}))
	if got, err := numbersOf(ctx, a.db, firn.Query{Stream: "order-1", From: firn.RevisionPoint(20)}); err != nil || !slices.Equal(got, []int{101}) {
		t.Errorf("the recent event of an old stream: %v, %v", got, err)
	}
	if info, err := a.db.Stream(ctx, "order-1", firn.Point{}); err != nil || info.Events != 21 {
		t.Errorf("an old stream: %+v, %v", info, err)
	}
	if got, err := numbersOf(ctx, a.db, firn.Query{All: true, From: firn.PositionPoint(old.Position)}); err != nil || len(got) != 2 {
		t.Errorf("the recent events: %v, %v", got, err)
	}

	taken := []firn.Write{firn.To("order-9", firn.Any, firn.Draft{Type: "Placed"}), firn.Unless(firn.Match{{Tags: []string{"n:7"}}})}
	a.wantCold("a condition with an archived candidate", func(db server.Store) error { _, err := db.Append(ctx, taken...); return err })
	a.wantCold("the retry of an archived append", func(db server.Store) error { _, err := db.Append(ctx, first); return err })
	for _, q := range []firn.Query{{Stream: "order-1"}, {Stream: "order-1", Backwards: true}, {All: true}, {Match: firn.Match{{Tags: []string{"third:1"}}}}, {Correlation: "c3"}} {
		a.wantCold(fmt.Sprintf("%+v", q), func(db server.Store) error { _, err := numbersOf(ctx, db, q); return err })
	}
	for kind, door := range a.doors(0) {
		if kind == byTCP {
			door = tcpDoor{servertest.Dial(t, a.Address(0), client.Options{Timeout: 300 * time.Millisecond})}
		}
		for _, s := range []eventSelection{{stream: "order-1"}, {category: "order"}} {
			_, err := door.read(ctx, s)
			ended := door.subscribe(ctx, s, doorCheckpoint{}, func(e givenEvent) bool { return false })
			if !errors.Is(err, firn.ErrUnavailable) || !errors.Is(ended, firn.ErrUnavailable) {
				t.Errorf("%+v by %s without the bucket: the read ends with %v, the subscription with %v", s, kind, err, ended)
			}
		}
	}
	for node := range a.nodes {
		if report, err := a.db.Verify(ctx, a.Address(node), nil); err != nil || len(report.Faults) > 0 || a.Node(node).Damage() != nil {
			t.Errorf("node %d without the bucket: %+v, %v, %v", node, report, err, a.Node(node).Damage())
		}
	}

	a.bucket.SetFault(nil)
	if _, err := a.db.Append(ctx, taken...); !errors.As(err, new(*firn.ConditionError)) {
		t.Errorf("a condition that an archived event fails: %v", err)
	}
	if again, err := a.db.Append(ctx, first); err != nil || !again.Repeated || again.Position != stored.Position {
		t.Errorf("the retry of an archived append: %+v, %v", again, err)
	}
	first.Drafts[0].CorrelationID = ""
	if again, err := a.db.Append(ctx, first); err != nil || !again.Repeated {
		t.Errorf("a retry that leaves out the correlation id: %+v, %v", again, err)
	}
	first.Drafts[0].Type = "Other"
	if _, err := a.db.Append(ctx, first); !errors.Is(err, firn.ErrIDReused) {
		t.Errorf("other content under an archived id: %v", err)
	}
}

// A deadline whose condition has an archived candidate waits for the bucket, and no other does.
func TestArchiveAndSchedules(t *testing.T) {
	t.Run("the bucket fails", func(t *testing.T) {
		testArchiveAndSchedules(t, func(a *archived) (awaitCall, mend func()) {
			a.away()
			return func() {}, func() { a.bucket.SetFault(nil) }
		})
	})
	t.Run("the bucket hangs", func(t *testing.T) {
		testArchiveAndSchedules(t, func(a *archived) (awaitCall, mend func()) {
			waiting, resume := a.hang()
			return func() { testenv.Await(t, "the search to hang", func() bool { return waiting.Load() > 0 }) }, resume
		})
	})
}

func testArchiveAndSchedules(t *testing.T, fault func(*archived) (awaitCall, mend func())) {
	t.Parallel()
	a, ctx := startArchived(t, 1), t.Context()
	late := firn.Draft{Type: "Late"}
	a.append(firn.ScheduleIn("paid", time.Hour, firn.To("late-1", firn.Any, late), firn.Unless(firn.Match{{Tags: []string{"n:7"}}})),
		firn.ScheduleIn("unpaid", time.Hour, firn.To("late-2", firn.Any, late), firn.Unless(firn.Match{{Tags: []string{"n:999"}}})))
	a.orders(60)
	a.archive(a.pushOut())
	a.restart()
	awaitCall, mend := fault(a)
	state := func(key string) firn.ScheduleState {
		s, err := a.db.Schedule(ctx, key)
		a.check(err)
		return s.State
	}
	a.append(firn.RescheduleIn("paid", 0))
	awaitCall()
	a.append(firn.RescheduleIn("unpaid", 0))
	testenv.Await(t, "the deadline that needs no bucket", func() bool { return state("unpaid") == firn.ScheduleFired })
	if got := state("paid"); got != firn.SchedulePending {
		t.Errorf("without the bucket the other deadline is %v", got)
	}
	mend()
	testenv.Await(t, "the deadline that has waited", func() bool { return state("paid") != firn.SchedulePending })
	if got := state("paid"); got != firn.ScheduleSkipped {
		t.Errorf("a deadline with an archived match is %v", got)
	}
}

func TestArchiveLosesAnObject(t *testing.T) {
	t.Parallel()
	a, ctx := startArchived(t, 1), t.Context()
	a.orders(100)
	a.archive(a.pushOut())
	a.settings.After = 0
	a.restart()
	objects := a.layers()
	a.bucket.Damage(objects[0])
	a.check(a.bucket.Delete(ctx, objects[1]))

	if _, err := numbersOf(ctx, a.db, firn.Query{All: true}); !errors.Is(err, firn.ErrDamaged) || !engine.FromArchive(err) {
		t.Errorf("reading a damaged object: %v", err)
	}
	report, err := a.db.VerifyArchive(ctx, "", nil)
	if err != nil || len(report.Faults) != 2 || !strings.Contains(report.Faults[1].Text, objects[1]) {
		t.Errorf("verifying a damaged and a missing object: %+v, %v", report, err)
	}
	status, err := a.db.Status(ctx, "")
	if a.check(err); !strings.Contains(fmt.Sprint(status.Warnings), "firn verify --archive") || a.Node(0).Damage() != nil {
		t.Errorf("the node warns of %q, and takes its own store for damaged: %v", status.Warnings, a.Node(0).Damage())
	}
	if _, page := ask(t, "GET", "http://"+a.HTTP(0)+"/metrics", "", ""); !strings.Contains(page, "\nfirn_archive_losses_total ") || strings.Contains(page, "firn_archive_losses_total 0\n") {
		t.Errorf("the metrics count no loss:\n%s", page)
	}
	if _, page := ask(t, "GET", "http://"+a.HTTP(0)+"/console/", "", ""); !strings.Contains(page, "Cached on n1") || !strings.Contains(page, "firn verify --archive") {
		t.Errorf("the console does not show the archive and its loss:\n%s", page)
	}
	a.append(firn.To("order-1", firn.Exists, firn.Draft{Type: "Paid"}))
}

// inBucket returns where the secrets were that the layers' objects hold.
func (a *archived) inBucket(p *customer) (where []string) {
	for _, name := range a.layers() {
		body, err := a.bucket.Get(a.t.Context(), name)
		if errors.Is(err, firn.ErrNotFound) {
			continue
		}
		a.check(err)
		object, err := io.ReadAll(body)
		a.check(err)
		where = append(where, p.found(object)...)
	}
	return where
}

func TestArchiveIsErased(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testArchiveIsErased)
}

func testArchiveIsErased(t *testing.T) {
	a, ctx := startArchived(t, 2), t.Context()
	a.settings.CacheBytes = 0
	p := newCustomer(t, a.db)
	a.archive(a.pushOut())
	a.away()
	a.restart()
	a.wantCold("an erasure", func(db server.Store) error {
		_, err := db.(firn.Eraser).Erase(ctx, firn.EraseRequest{Subject: "customer:78"})
		return err
	})

	a.back()
	if shown, stored := p.found(p.answers()), a.inBucket(p); len(shown) != len(p.secret) || !slices.Contains(stored, "an order") {
		t.Fatalf("of %d secrets, the answers had only %q, and the objects %q", len(p.secret), shown, stored)
	}
	if e := p.erase(firn.EraseRequest{Subject: "customer:78"}); e.Events != 2 {
		t.Errorf("the subject: %+v", e)
	}
	a.bucket.SetFault(func(call, name string) error { return failIf(call == "put" && isLayer(name)) })
	var purging sync.WaitGroup
	defer purging.Wait()
	purging.Go(func() {
		if _, err := a.db.Erase(ctx, firn.EraseRequest{Stream: "person-78", Purge: true}); err != nil {
			t.Error(err)
		}
	})
	testenv.Await(t, "the purge to meet the fault", func() bool { return a.status(0).Trouble != "" })
	for e, err := range a.db.Erasures(ctx, firn.Consistency{}) {
		if a.check(err); slices.ContainsFunc(e.Nodes, func(n firn.ErasureNode) bool { return !n.Purged.IsZero() }) {
			t.Errorf("a node has confirmed while no object can be written: %+v", e)
		}
	}
	a.bucket.SetFault(nil)
	p.awaitPurged()
	if answers := p.answers(); p.found(answers) != nil || !strings.Contains(string(answers), `"name":"Bo"`) {
		t.Errorf("the answers have the secrets of %q, or lack another person:\n%s", p.found(answers), answers)
	}
	for node := range a.nodes {
		a.Stop(node)
		if held := p.inFiles(a.Dir(node)); held != nil {
			t.Errorf("the files of node %d hold the secrets of %q", node, held)
		}
		a.Run(node)
	}
	if purged, err := a.db.PurgeAndDropBackups(ctx, firn.ID{}, nil); err != nil || !purged.Bucket.Dropped {
		t.Fatalf("dropping the backups: %+v, %v", purged.Bucket, err)
	}
	if stored := a.inBucket(p); stored != nil {
		t.Errorf("after the backups were dropped, the objects hold the secrets of %q", stored)
	}
	servertest.Agree(t, a.db, a.Address(0), a.Address(1))
}
