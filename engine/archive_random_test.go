//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/testenv"
)

// replica is an engine with an archive, on a disk that can crash.
type replica struct {
	*engine.Engine
	t        *testing.T
	fs       *vfs.MemFS
	bucket   *enginetest.Bucket
	settings engine.Settings
}

func (r *replica) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *replica) options() engine.Options {
	return engine.Options{FS: r.fs, CacheBytes: 1 << 20, Settings: r.settings, Archive: r.bucket, ArchiveCacheBytes: 1 << 20}
}

func openReplica(t *testing.T, bucket *enginetest.Bucket, settings engine.Settings) *replica {
	r := &replica{t: t, fs: vfs.NewCrashableMem(), bucket: bucket, settings: settings}
	r.open()
	t.Cleanup(func() { r.must(r.Close()) })
	return r
}

func (r *replica) open() {
	var err error
	r.Engine, err = engine.Open("e", r.options())
	r.must(err)
}

func (r *replica) crash(rng *rand.Rand) {
	after := r.fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * rng.IntN(3), RNG: rng})
	r.must(r.Close())
	r.fs = after
	r.open()
}

func (r *replica) move(ctx context.Context) error {
	_, err := r.IndexTags(ctx)
	return errors.Join(err, r.MoveLayers(ctx))
}

// logged is the log of an engine that leads.
type logged struct {
	*replica
	log     []engine.Entry
	answers []string
	chains  []uint64
}

func (l *logged) apply(now time.Time, item command.Item) command.Result {
	index := uint64(len(l.log) + 1)
	l.log = append(l.log, engine.Entry{Index: index, Term: 1, Data: command.AppendEntry(nil, record.Micros(now), command.AppendItem(nil, item))})
	results, err := l.Apply(l.log[index-1:])
	l.must(err)
	_, chain := l.Chain()
	l.answers, l.chains = append(l.answers, resultLines(results[0])), append(l.chains, chain)
	return results[0][0]
}

// propose applies an item, and the review that follows from it. first is an earlier search for it, or nil.
func (l *logged) propose(now time.Time, item, first command.Item) (result command.Result) {
	var refusal error
	for attempt := 0; attempt == 0 || engine.IsStale(refusal); attempt++ {
		searched, err := l.SearchArchive(l.t.Context(), item, now, refusal)
		if l.must(err); attempt > 3 {
			l.t.Fatalf("%T stays stale", item)
		}
		if attempt == 0 && first != nil {
			searched = first
		}
		result = l.apply(now, searched)
		refusal = result.Err
	}
	if l.ReviewingSchedules() {
		l.propose(now, new(command.ReviewSchedules), nil)
	}
	return result
}

// archiveRun gives the same items to an engine that archives and to one that does not.
type archiveRun struct {
	*erasingLeader // makes items from what plain has
	plain, leader  *logged
	now            time.Time
	views          map[int]string   // by the length of the leader's log
	uploaded       *command.Archive // to be proposed later
	waiting, found command.Item     // an item that was searched for, to be proposed later
}

func (r *archiveRun) both(item, first command.Item) {
	want, got := r.plain.propose(r.now, item, nil), r.leader.propose(r.now, item, first)
	if w, g := resultLines([]command.Result{want}), resultLines([]command.Result{got}); w != g {
		r.t.Fatalf("entry %d, %T, is answered with\n%sand without an archive with\n%s", len(r.leader.log), item, g, w)
	}
}

func (r *archiveRun) condition() firn.Write {
	head, _ := r.plain.Head()
	n := r.IntN(12)
	w := firn.Unless(firn.Match{{Tags: []string{[]string{fmt.Sprint("mail:", n), fmt.Sprint("name:", n), "rare:1"}[r.IntN(3)]}}})
	if r.IntN(2) == 0 {
		w.Condition.After = firn.Position(r.Uint64N(uint64(head) + 1))
	}
	if r.IntN(2) == 0 {
		w.Condition.Stream = fmt.Sprint("s-", r.IntN(len(r.log)/30+6))
	}
	return w
}

func (r *archiveRun) next() command.Item {
	encode := func(writes ...firn.Write) command.Item {
		encoded, err := command.EncodeWrites(r.t.Context(), writes)
		r.plain.must(err)
		return &command.Append{Writes: encoded}
	}
	old := fmt.Sprint("s-", r.IntN(len(r.log)/30+6))
	switch r.IntN(16) {
	case 0, 1:
		return encode(r.condition(), firn.To(old, firn.Any, firn.Draft{ID: randomID(r.Rand), Type: "Guarded"}))
	case 2, 3:
		due := firn.To("due-1", firn.Any, firn.Draft{ID: randomID(r.Rand), Type: "Due"})
		return encode(firn.ScheduleIn(fmt.Sprint("k", r.IntN(30)), time.Duration(r.IntN(80))*time.Second, due, r.condition()))
	case 4:
		limits := []firn.Limits{{}, {MaxAge: time.Duration(1+r.IntN(90)) * time.Second}, {MaxCount: 1 + r.Uint64N(4)}}
		return &command.Change{ID: randomID(r.Rand), Stream: []byte(old), Life: limits[r.IntN(3)]}
	case 5: // the retry of an old append, with its own content or another
		if events := r.some(); len(events) > 0 {
			e := &events[0]
			d := firn.Draft{ID: e.ID, Type: e.Type, Data: e.Data, Tags: e.Tags, CorrelationID: []string{e.CorrelationID, "other"}[r.IntN(2)]}
			if e.Revision > 0 {
				return encode(firn.To(e.Stream, firn.At(e.Revision-1), d))
			}
			return encode(r.condition(), firn.To(e.Stream, firn.Any, d))
		}
	}
	item := r.item()
	if scavenge, ok := item.(*command.ScavengeAt); ok {
		scavenge.Micros = record.Micros(r.now)
	}
	return item
}

// work does one step of what a leader does for its archive. Other items come between the steps.
func (r *archiveRun) work() {
	l := r.leader
	switch next, ok := l.NextToArchive(); {
	case r.uploaded != nil:
		l.apply(r.now, r.uploaded)
		r.uploaded = nil
	case r.IntN(70) == 0:
		l.apply(r.now, new(command.ReleaseArchive))
	case r.IntN(4) == 0:
		l.must(l.move(r.t.Context()))
	case r.IntN(12) == 0:
		swept(r.t, l.Engine)
		l.must(l.Purge(r.t.Context()))
	default:
		swept(r.t, l.Engine)
		layer, stale, err := l.StaleLayer()
		if l.must(err); ok && (!stale || r.IntN(2) == 0) {
			layer, stale = next.Number, true
		}
		if stale {
			r.uploaded, err = l.bucket.Upload(r.t.Context(), l.Engine, layer)
			l.must(err)
		}
	}
}

func (r *archiveRun) step() {
	r.now = r.now.Add(time.Second)
	r.log = append(r.log, engine.Entry{}) // erasingLeader goes by its length
	item := r.next()
	if r.late = append(r.late, item); r.waiting == nil && r.IntN(3) == 0 {
		var err error
		r.found, err = r.leader.SearchArchive(r.t.Context(), item, r.now, nil)
		r.leader.must(err)
		r.waiting = item
	} else {
		r.both(item, nil)
	}
	if r.waiting != nil && r.IntN(6) == 0 {
		r.both(r.waiting, r.found)
		r.waiting = nil
	}
	fire, err := enginetest.Due(r.plain.Engine, r.now, func(*engine.DueSchedule) *firn.Error { return nil })
	if r.plain.must(err); fire != nil {
		r.both(fire, nil)
	}
	for range 2 {
		r.work()
	}
	if r.IntN(8) == 0 {
		r.views[len(r.leader.log)] = wideViewOf(r.t, r.plain.Engine)
		r.compare(r.leader.Engine, len(r.leader.log))
	}
}

func (r *archiveRun) compare(e *engine.Engine, entries int) {
	r.t.Helper()
	got, want := strings.Split(wideViewOf(r.t, e), "\n"), strings.Split(r.views[entries], "\n")
	for i := range want {
		if i >= len(got) || got[i] != want[i] {
			r.t.Fatalf("after entry %d, line %d of the reads is\n%q\nand without an archive\n%s", entries, i, got[min(i, len(got)-1)], want[i])
		}
	}
}

// wideViewOf is viewOf with the streams, now and at an earlier moment.
func wideViewOf(t *testing.T, e *engine.Engine) string {
	var b strings.Builder
	_, now := e.Head()
	for _, bound := range []firn.Point{{}, firn.MomentPoint(now.Add(-50 * time.Second))} {
		for info, err := range e.Streams(t.Context(), firn.StreamQuery{Bound: bound, Bytes: true}, now) {
			fmt.Fprintf(&b, "%+v %v\n", info, err)
		}
	}
	return viewOf(t, e) + b.String()
}

// follow applies the leader's log to a replica that moves layers, sweeps, purges and crashes at random.
func (r *archiveRun) follow() {
	f, ctx := openReplica(r.t, r.leader.bucket, r.leader.settings), r.t.Context()
	for at, l := 0, r.leader; at < len(l.log); {
		end := at + 1
		for r.views[end] == "" && end < len(l.log) {
			end++
		}
		results, err := f.Apply(l.log[at:end])
		f.must(err)
		for i := range results {
			if got := resultLines(results[i]); got != l.answers[at+i] {
				r.t.Fatalf("entry %d is answered with\n%sand on the leader with\n%s", at+i+1, got, l.answers[at+i])
			}
		}
		if _, chain := f.Chain(); chain != l.chains[end-1] {
			r.t.Fatalf("the chains differ after entry %d", end)
		}
		stopping := endAfter(ctx, 1<<40)
		crashes := r.IntN(3) == 0
		if crashes {
			flushed(r.t, f.Engine)
			stopping.left.Store(r.Int64N(30))
		}
		switch r.IntN(5) {
		case 0:
			err = f.Purge(stopping)
		case 1:
			if !f.ReviewingSchedules() {
				_, err = f.Sweep(stopping, func(context.Context, engine.Swept, uint64) error { return nil })
			}
		case 2, 3:
			err = f.move(stopping)
		}
		if stopping.left.Load() >= 0 {
			f.must(err)
		}
		if crashes {
			f.crash(r.Rand)
		}
		applied, _ := f.Applied()
		if at = int(applied); at == end && r.views[end] != "" {
			r.compare(f.Engine, end)
			whole(r.t, f.Engine)
		}
	}
	f.checkArchive()
}

func (r *replica) checkArchive() {
	r.t.Helper()
	whole(r.t, r.Engine)
	if report, err := r.VerifyArchive(r.t.Context(), nil); err != nil || len(report.Faults) > 0 {
		r.t.Fatalf("the archive: %v, %v", err, report.Faults)
	}
}

// An archive changes no answer and no read, on its leader and on a follower.
func TestRandomArchive(t *testing.T) {
	t.Parallel()
	bucket, settings := new(enginetest.Bucket), engine.Settings{LayerEvents: 12, Window: 15}
	r := &archiveRun{
		plain: &logged{replica: openReplica(t, bucket, settings)}, leader: &logged{replica: openReplica(t, bucket, settings)},
		now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), views: map[int]string{},
	}
	r.erasingLeader = &erasingLeader{Rand: rand.New(rand.NewPCG(testenv.Seed(t), 47)), t: t, e: r.plain.Engine}
	r.both(&command.Version{To: command.VersionNow}, nil)
	steps, rule := testenv.Rounds(200, 400), nameRule(t)
	for i := range steps {
		switch i {
		case steps / 2:
			r.both(rule[0], nil)
			r.both(rule[1], nil)
		case steps * 7 / 8:
			r.both(&command.Define{ID: firn.ID{3}, Class: command.ClassUpcaster, Name: []byte("u")}, nil)
		}
		r.step()
	}
	r.leader.checkArchive()
	if r.leader.Archive().Requests == 0 {
		t.Error("nothing was read from the archive")
	}
	r.follow()
}
