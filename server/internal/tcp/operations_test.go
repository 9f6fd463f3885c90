//go:build integration

package tcp_test

import (
	"context"
	"errors"
	"iter"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
	"github.com/firndb/firn/server/wire"
)

// TestEachOperationHasAHandler: the door parses exactly the kinds that are operations.
func TestEachOperationHasAHandler(t *testing.T) {
	r := connected(t, memoryDoor(t, tcp.Options{}))
	for _, k := range wire.Kinds() {
		switch k {
		case wire.KindPing, wire.KindPong, wire.KindCancel, wire.KindCredit:
			continue
		}
		want := firn.ErrUnsupported
		if k.Operation().Answer != 0 {
			want = firn.ErrInvalid
		}
		frame := wire.AppendFrame(nil, uint64(k), &wire.Plain{Is: k})
		frame[wire.HeaderBytes] = 0xc1 // no value of MessagePack begins with this byte
		r.write(frame)
		r.refused(uint64(k), want)
	}
}

// interrupted is a node whose changes end as its OnAdmin says.
type interrupted struct{ *tcptest.Backend }

func (b interrupted) Define(context.Context, firn.ID, firn.DefinitionClass, string, []byte, firn.Expectation, firn.DefineOptions) (firn.Definition, error) {
	return firn.Definition{}, b.OnAdmin("define", "", "")
}

func (b interrupted) SaveSnapshot(context.Context, firn.Snapshot) error {
	return b.OnAdmin("save a snapshot", "", "")
}

func (b interrupted) RemoveSnapshots(context.Context, wire.RemoveSnapshots) (uint64, error) {
	return 0, b.OnAdmin("remove snapshots", "", "")
}

func (b interrupted) Scavenge(context.Context, firn.ID, bool, func(done, total uint64)) (wire.Scavenged, error) {
	return wire.Scavenged{}, b.OnAdmin("scavenge", "", "")
}

func (b interrupted) Stats(context.Context) (wire.Stats, error) {
	return wire.Stats{}, b.OnAdmin("count", "", "")
}

// TestInterruptedChanges: the outcome of a change is unknown, whether the node says that it has
// stopped working on it, or says nothing. A call that only reads is unavailable.
func TestInterruptedChanges(t *testing.T) {
	for name, work := range map[string]func(ctx context.Context) error{
		"the node gives up":  func(context.Context) error { return context.DeadlineExceeded },
		"the node is silent": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, network, b := t.Context(), newPipes(), tcptest.New(firn.Memory())
			b.OnAdmin = func(_, _, _ string) error { return work(ctx) }
			tcptest.ServeOn(t, network, interrupted{b}, tcp.Options{})
			db := dial(t, network.Addr().String(), client.Options{Dial: network.dial, Timeout: time.Second})
			second := func(_ any, err error) error { return err }
			for call, err := range map[string]error{
				"Define":          second(db.Define(ctx, firn.FoldDefinition, "order", []byte("{}"), firn.Any)),
				"SaveSnapshot":    db.SaveSnapshot(ctx, firn.Snapshot{Stream: "s", Fold: "order", Version: firn.FoldVersion{1}, State: []byte("{}")}),
				"RemoveSnapshots": second(db.RemoveSnapshots(ctx, wire.RemoveSnapshots{Stream: "s"})),
				"Scavenge":        second(db.Scavenge(ctx, firn.NewID(), nil)),
				"AddNode":         db.AddNode(ctx, "n2", "127.0.0.1:7411"),
				"RemoveNode":      db.RemoveNode(ctx, "n2"),
				"PromoteNode":     db.PromoteNode(ctx, "n2"),
				"Transfer":        db.Transfer(ctx, "n2"),
			} {
				if !errors.Is(err, firn.ErrUnknown) {
					t.Errorf("%s, %s: got %v, want %v", name, call, err, firn.ErrUnknown)
				}
			}
			if _, err := db.Stats(ctx, ""); !errors.Is(err, firn.ErrUnavailable) {
				t.Errorf("%s, Stats: got %v, want %v", name, err, firn.ErrUnavailable)
			}
		})
	}
}

// brokenNode ends every list of streams or schedules with an error after two items.
type brokenNode struct{ *tcptest.Backend }

func (b brokenNode) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	return breakAfterTwo(b.Backend.Streams(ctx, q))
}

func (b brokenNode) Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error] {
	return breakAfterTwo(b.Backend.Schedules(ctx, q))
}

// TestLocalListsStayAtOneNode: a node that lags would end the list early, without an error.
func TestLocalListsStayAtOneNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const first, second = "ahead:7400", "behind:7400"
		ahead, behind := tcptest.New(firn.Memory()), tcptest.New(firn.Memory())
		behind.Is.History = ahead.Is.History
		network := map[string]*pipes{first: newPipes(), second: newPipes()}
		tcptest.ServeOn(t, network[first], brokenNode{ahead}, tcp.Options{})
		tcptest.ServeOn(t, network[second], behind, tcp.Options{})
		for _, name := range []string{"a", "b", "c", "d", "e"} {
			write := firn.To(name, firn.Any, firn.Draft{Type: "T"})
			if _, err := ahead.Store.Append(t.Context(), write, firn.ScheduleIn(name, time.Hour, write)); err != nil {
				t.Fatal(err)
			}
		}
		db := dial(t, first+","+second, client.Options{
			Dial: func(ctx context.Context, address string) (net.Conn, error) {
				return network[address].dial(ctx, address)
			},
		})
		local := firn.Consistency{Local: true}
		if n := countItems(t, db.Streams(t.Context(), firn.StreamQuery{Consistency: local})); n != 5 {
			t.Errorf("%d of 5 streams", n)
		}
		if n := countItems(t, db.Schedules(t.Context(), firn.ScheduleQuery{Consistency: local})); n != 5 {
			t.Errorf("%d of 5 schedules", n)
		}
	})
}

func countItems[T any](t *testing.T, list iter.Seq2[T, error]) (n int) {
	t.Helper()
	for _, err := range list {
		if err != nil {
			t.Fatal(err)
		}
		n++
	}
	return n
}

func breakAfterTwo[T any](list iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		n := 0
		for item, err := range list {
			if n++; n > 2 {
				err = firn.Errorf(firn.ErrUnavailable, "the node stops")
			}
			if !yield(item, err) {
				return
			}
		}
	}
}
