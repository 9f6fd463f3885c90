//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/testenv"
)

// Gaps, repeated ids and truncations past a stream's end give the same store however
// entries are batched, and whenever a replica restarts, sweeps or mends.
func TestRandomCopies(t *testing.T) {
	t.Parallel()
	first, stride := testenv.Sample(t, 4)
	for seed := uint64(first); seed < 8; seed += uint64(stride) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { randomCopies(t, copyMaker{rand.New(rand.NewPCG(seed, 3))}) })
	}
}

func randomCopies(t *testing.T, m copyMaker) {
	ctx := t.Context()
	o := engine.Options{FS: vfs.NewMem(), Settings: engine.Settings{LayerEvents: 5 + m.IntN(60), Window: 8 + m.Uint64N(90)}}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	open := func(dir string) *engine.Engine {
		t.Helper()
		e, err := engine.Open(dir, o)
		check(err)
		t.Cleanup(func() { e.Close() })
		if report, err := e.Verify(ctx, nil); err != nil || len(report.Faults) > 0 {
			t.Fatal(err, report.Faults)
		}
		return e
	}
	single, batched := open("single"), open("batched")
	var entries []engine.Entry
	var want [][]command.Result
	for item := command.Item(&command.Version{To: command.Version3}); len(entries) < 80; item = m.item(single) {
		n := len(entries)
		entries = append(entries, engine.Entry{Index: uint64(n + 1), Term: 1, Data: command.AppendEntry(nil, int64(n+1), command.AppendItem(nil, item))})
		results, err := single.Apply(entries[n:])
		check(err)
		want = append(want, results...)
		if m.IntN(20) == 0 {
			_, err := single.Sweep(ctx, func(context.Context, engine.Swept, uint64) error { return nil })
			check(errors.Join(err, single.Close()))
			single = open("single")
		}
	}
	got, err := batched.Apply(entries)
	check(err)
	if !reflect.DeepEqual(got, want) || fmt.Sprint(single.Chain()) != fmt.Sprint(batched.Chain()) {
		t.Fatal("the replicas differ")
	}
	stats, err := single.Stats()
	check(err)
	for range min(stats.Layers, 3) {
		check(single.Mend(ctx, m.Uint32N(uint32(stats.Layers)), "mend", batched.Layer))
	}
	check(single.UpdateIndexes(ctx, func(int) error { return nil }))
	for range 200 {
		q := m.query(stats.Head)
		if got, want := positionsRead(t, single, q), positionsRead(t, batched, q); !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v: positions %v, want %v", q, got, want)
		}
	}
	check(errors.Join(single.Close(), batched.Close()))
	for _, dir := range []string{"single", "batched"} {
		if err := checkedCut(t, dir, o, 1+firn.Position(m.Uint64N(uint64(stats.Head))), nil); !errors.Is(err, firn.ErrInvalid) {
			check(err)
			open(dir)
		}
	}
}

func positionsRead(t *testing.T, e *engine.Engine, q firn.Query) (all []firn.Position) {
	for event, err := range e.Read(t.Context(), q, record.Time(90)) {
		gone := errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted) || errors.Is(err, firn.ErrTombstoned)
		if err != nil && !gone || event.Type == "$gap" {
			t.Fatalf("%+v: an event of type %q, %v", q, event.Type, err)
		}
		all = append(all, event.Position)
	}
	return all
}

// copyMaker makes random commands of cluster version 3, and queries for their events.
type copyMaker struct{ *rand.Rand }

func (m copyMaker) stream() string { return fmt.Sprint("c-", m.IntN(5)) }

func (m copyMaker) id() firn.ID { return firn.ID{1, byte(m.IntN(12))} }

func (m copyMaker) draft() []byte {
	return record.AppendDraft(nil, &firn.Draft{ID: m.id(), Type: "T", Data: []byte{byte(m.IntN(2))}})
}

func (m copyMaker) steps(next firn.Revision) (steps []command.Step) {
	lives := []firn.Life{
		firn.Delete{}, firn.Truncate{Before: firn.Revision(m.IntN(int(next) + 4))}, firn.Metadata{Data: []byte("{}")},
		firn.Limits{MaxCount: m.Uint64N(9)}, firn.Limits{MaxAge: time.Duration(m.IntN(30)) * time.Microsecond},
	}
	if m.IntN(5) == 0 {
		lives[0] = firn.Tombstone{}
	}
	for range 1 + m.IntN(3) {
		steps = append(steps, command.Step{ID: m.id(), Life: lives[m.IntN(len(lives))]})
	}
	return steps
}

func (m copyMaker) item(e *engine.Engine) command.Item {
	stream, next := []byte(m.stream()), firn.Revision(0)
	if info, err := e.Stream(context.Background(), string(stream), firn.Point{}, time.Time{}); err == nil {
		next = info.Revision + 1
	}
	some := firn.Revision(m.IntN(int(next) + 1))
	switch m.IntN(20) {
	case 0:
		return &command.Scavenge{ID: m.id()}
	case 1:
		return &command.Change{ID: m.id(), Stream: []byte(firn.AuditStream), Life: firn.Limits{MaxCount: 1}}
	case 2, 3:
		stream = []byte(firn.AuditStream)
	case 4:
		return &command.Snapshot{Stream: stream, Fold: []byte("f"), Revision: some, State: []byte("{}")}
	case 5:
		return &command.RemoveSnapshots{Stream: stream, From: some}
	case 6, 7:
		return &command.ChangeAll{Stream: stream, Steps: m.steps(next)}
	case 8, 9, 10, 11, 12:
		item := &command.Copy{}
		for range 1 + m.IntN(4) {
			p := command.Part{Stream: stream, Revision: next + []firn.Revision{0, 0, 0, 1, 3, 300}[m.IntN(6)]}
			switch m.IntN(8) {
			case 0:
				p.Steps = m.steps(next)
			case 1:
				next = p.Revision
			default:
				p.Record, next = m.draft(), p.Revision+1
			}
			item.Parts = append(item.Parts, p)
		}
		return item
	}
	expect := []firn.Expectation{firn.Any, firn.Any, firn.None, firn.At(some)}[m.IntN(4)]
	return &command.Append{Writes: []command.Write{{Stream: stream, Expect: expect, Records: [][]byte{m.draft()}, Lenient: m.IntN(2) == 0}}}
}

func (m copyMaker) query(head firn.Position) firn.Query {
	position := firn.PositionPoint(1 + firn.Position(m.Uint64N(uint64(head))))
	revision := firn.RevisionPoint(firn.Revision(m.IntN(3)*300 + m.IntN(12)))
	q := []firn.Query{
		{All: true, Bound: position}, {Category: "c", From: position}, {ID: m.id()},
		{Stream: m.stream(), From: revision, Bound: position}, {Stream: m.stream(), From: position, Bound: revision},
	}[m.IntN(5)]
	q.Backwards = m.IntN(2) == 0
	return q
}
