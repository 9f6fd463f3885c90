//go:build integration

package engine_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/testenv"
)

// erasingLeader makes a log in which erasures meet everything else. Its engine never purges.
type erasingLeader struct {
	*rand.Rand
	t       *testing.T
	e       *engine.Engine
	log     []engine.Entry
	answers []string // to each entry
	chains  []uint64
	views   map[int]string // what reads show after so many entries
	late    []command.Item // to be proposed again, or after the store has changed
}

func (l *erasingLeader) apply(items ...command.Item) {
	var encoded [][]byte
	for _, item := range items {
		encoded = append(encoded, command.AppendItem(nil, item))
	}
	index := uint64(len(l.log) + 1)
	l.log = append(l.log, engine.Entry{Index: index, Term: 1, Data: command.AppendEntry(nil, int64(index), encoded...)})
	results, err := l.e.Apply(l.log[index-1:])
	if err != nil {
		l.t.Fatal(err)
	}
	_, chain := l.e.Chain()
	l.answers, l.chains = append(l.answers, resultLines(results[0])), append(l.chains, chain)
}

func (l *erasingLeader) item() command.Item {
	stream, n := fmt.Appendf(nil, "s-%d", len(l.log)/30+l.IntN(6)), l.IntN(12)
	head, _ := l.e.Head()
	switch k := l.IntN(40); {
	case k < 14:
		d := firn.Draft{ID: randomID(l.Rand), Type: "Named", Data: fmt.Appendf(nil, `{"name":"%d","pad":"%*s"}`, n, l.IntN(50), ""), Tags: []string{fmt.Sprint("mail:", n)}, CorrelationID: fmt.Sprint(n)}
		return &command.Append{Writes: []command.Write{{Stream: stream, Records: [][]byte{record.AppendDraft(nil, &d)}}}}
	case k < 20:
		tag := []string{fmt.Sprint("mail:", n), fmt.Sprint("name:", n), "name:nobody"}[l.IntN(3)]
		return &command.Append{Writes: []command.Write{{Condition: &firn.Condition{FailIfEventsMatch: firn.Match{{Tags: []string{tag}}}, After: firn.Position(l.Uint64N(uint64(head) + 1))}}}}
	case k < 25 && len(l.late) > 0:
		return l.late[l.IntN(len(l.late))]
	case k < 28:
		return &command.Snapshot{Stream: stream, Fold: []byte("f"), Revision: firn.Revision(n), State: []byte("1"), ReadAt: head}
	case k < 30:
		life := []firn.Life{firn.Delete{}, firn.Truncate{Before: firn.Revision(n)}, firn.Limits{MaxCount: uint64(n)}}[l.IntN(3)]
		return &command.Change{ID: randomID(l.Rand), Stream: stream, Life: life}
	case k < 31:
		return &command.ScavengeAt{Micros: int64(len(l.log)), Scavenge: command.Scavenge{ID: randomID(l.Rand)}, Salt: randomID(l.Rand)}
	case k < 34: // another content under a stored id
		for _, e := range l.some() {
			d := firn.Draft{ID: e.ID, Type: "Guess"}
			return &command.Append{Writes: []command.Write{{Stream: []byte(e.Stream), Records: [][]byte{record.AppendDraft(nil, &d)}}}}
		}
	}
	return l.erasure()
}

// some returns a few events, hidden ones included.
func (l *erasingLeader) some() (events []firn.Event) {
	var decoder record.Decoder
	for stored, err := range l.e.RecordsWithHidden(l.t.Context(), firn.Query{All: true}) {
		if err == nil && l.IntN(25) == 0 {
			var e firn.Event
			stored.Bytes = slices.Clone(stored.Bytes)
			e, err = decoder.Stored(&stored)
			events = append(events, e)
		}
		if err != nil {
			l.t.Fatal(err)
		}
	}
	return events
}

func (l *erasingLeader) erasure() command.Item {
	events, whole := l.some(), ""
	if len(events) > 0 && l.IntN(8) == 0 {
		whole = events[0].Stream
	}
	for i := range events {
		switch e := &events[i]; {
		case e.Stream == whole:
			e.Blank()
		case l.IntN(2) == 0:
			e.Tags = nil
		case len(l.e.TagRules().Derivations) == 0: // with the rule, the event would gain a tag
			e.Data = fmt.Appendf(nil, `{"name":"nobody","pad":"%*s"}`, l.IntN(200), "")
		default:
			e.Data = []byte("{}")
		}
	}
	step := eraseStep(l.t, l.e, events...)
	step.Tombstone = []byte(whole)
	if step.ID, step.Erasure = randomID(l.Rand), randomID(l.Rand); l.IntN(4) == 0 {
		step.Salt = randomID(l.Rand)
	}
	return step
}

// viewOf returns what several kinds of reads show.
func viewOf(t *testing.T, e *engine.Engine) string {
	var b strings.Builder
	for _, q := range []firn.Query{
		{All: true, System: true}, {Stream: "s-5", Backwards: true}, {Category: "s", Backwards: true}, {Correlation: "3"},
		{Match: firn.Match{{Tags: []string{"mail:1"}}, {Tags: []string{"name:2"}}}}, {Match: firn.Match{{Tags: []string{"name:nobody"}}}},
	} {
		fmt.Fprintf(&b, "%+v\n", q)
		for event, err := range e.Read(t.Context(), q, record.Time(1)) {
			fmt.Fprintf(&b, "%d %s %q %q %t %v\n", event.Position, event.Data, event.Tags, event.CorrelationID, event.Erased, err)
		}
	}
	return b.String()
}

// stoppingContext is cancelled after it was asked a number of times.
type stoppingContext struct {
	context.Context
	left atomic.Int64
}

func (c *stoppingContext) Err() error {
	if c.left.Add(-1) < 0 {
		return context.Canceled
	}
	return nil
}

// A replica that purges, sweeps, indexes and crashes at random answers like one that does not.
func TestErasuresOnTwoReplicas(t *testing.T) {
	t.Parallel()
	seed, settings := testenv.Seed(t), engine.Settings{LayerEvents: 12, Window: 90}
	l := &erasingLeader{Rand: rand.New(rand.NewPCG(seed, 45)), t: t, e: openOn(t, vfs.NewMem(), settings), views: map[int]string{}}
	defer l.e.Close()
	l.apply(&command.Version{To: command.VersionNow})
	entries := testenv.Rounds(200, 400)
	for i := range entries {
		if i == entries/2 {
			l.apply(nameRule(t)[0])
			l.apply(nameRule(t)[1])
		}
		items := []command.Item{l.item(), l.item(), l.item()}[:1+l.IntN(3)]
		l.apply(items...)
		if l.late = append(l.late, items[0]); l.IntN(6) == 0 || i == entries-1 {
			l.views[len(l.log)] = viewOf(t, l.e)
		}
	}
	whole(t, l.e)

	fs := vfs.NewCrashableMem()
	e := openOn(t, fs, settings)
	defer func() { e.Close() }()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	crash := func() {
		after := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * l.IntN(3), RNG: l.Rand})
		e.Close()
		fs, e = after, openOn(t, after, settings)
	}
	for at := 0; at < len(l.log); {
		end := at + 1
		for l.views[end] == "" {
			end++
		}
		results, err := e.Apply(l.log[at:end])
		must(err)
		for i := range results {
			if got := resultLines(results[i]); got != l.answers[at+i] {
				t.Fatalf("entry %d is answered with\n%sand on the leader with\n%s", at+i+1, got, l.answers[at+i])
			}
		}
		if _, chain := e.Chain(); chain != l.chains[end-1] {
			t.Fatalf("the chains differ after entry %d", end)
		}
		switch l.IntN(8) {
		case 0, 1:
			must(e.Purge(t.Context()))
		case 2:
			swept(t, e)
		case 3:
			_, err := e.IndexTags(t.Context())
			must(err)
		case 4:
			stopping := &stoppingContext{Context: t.Context()}
			stopping.left.Store(l.Int64N(12))
			if err := e.Purge(stopping); stopping.left.Load() >= 0 {
				must(err)
			}
			crash()
		case 5:
			flushed(t, e)
			crash()
		}
		applied, _ := e.Applied()
		if at = int(applied); at == end {
			if got := viewOf(t, e); got != l.views[end] {
				t.Fatalf("after entry %d reads show\n%s\nand on the leader\n%s", end, got, l.views[end])
			}
			whole(t, e)
		}
	}
	swept(t, e)
	must(e.Purge(t.Context()))
	crash()
	whole(t, e)
	if _, err := e.Stream(t.Context(), firn.ErasuresStream, firn.Point{}, time.Time{}); err != nil {
		t.Errorf("nothing was erased: %v", err)
	}
}
