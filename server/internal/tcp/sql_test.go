//go:build integration

package tcp_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/ancestry"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
	"github.com/firndb/firn/server/wire"
)

// sqlNode is a node whose queries a test answers.
type sqlNode struct {
	*tcptest.Backend
	sql   func(firn.SQLQuery) (firn.SQLResult, error)
	watch func(ctx context.Context, q firn.SQLQuery, yield func(firn.SQLResult, error) bool)
}

func (n *sqlNode) SQL(_ context.Context, q firn.SQLQuery) (firn.SQLResult, error) { return n.sql(q) }

func (n *sqlNode) WatchSQL(ctx context.Context, q firn.SQLQuery, encoding service.SQLEncoding) iter.Seq2[io.Reader, error] {
	return func(yield func(io.Reader, error) bool) {
		n.watch(ctx, q, func(result firn.SQLResult, err error) bool {
			if err != nil || result.Columns == nil {
				return yield(nil, err)
			}
			encoded, err := encoding.Encode(&result)
			return yield(bytes.NewReader(encoded), err)
		})
	}
}

// dialSQL starts the nodes, and connects a client that knows them in this order.
func dialSQL(t *testing.T, o tcp.Options, nodes ...*sqlNode) *client.Client {
	store, network := firn.Memory(), map[string]*pipes{}
	var addresses []string
	for i, n := range nodes {
		if n.Backend == nil {
			n.Backend = tcptest.New(store)
		}
		addresses = append(addresses, string(rune('a'+i))+":7400")
		network[addresses[i]] = newPipes()
		tcptest.ServeOn(t, network[addresses[i]], n, o)
	}
	return dial(t, strings.Join(addresses, ","), client.Options{
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			return network[address].dial(ctx, address)
		},
	})
}

func answering(result firn.SQLResult, err error) *sqlNode {
	return &sqlNode{sql: func(firn.SQLQuery) (firn.SQLResult, error) { return result, err }}
}

func counting(n int64, at firn.Position) firn.SQLResult {
	return firn.SQLResult{Columns: []firn.Column{{Name: "n"}}, Rows: [][]any{{n}}, Position: at}
}

func TestLongAnswersArrive(t *testing.T) {
	many := counting(0, 7)
	for i := range int64(12_000) {
		many.Rows = append(many.Rows, []any{i, strings.Repeat("x", 1024)})
	}
	one := counting(0, 7)
	one.Rows[0][0] = strings.Repeat("x", firn.SQLAnswerBytesMax)
	for name, want := range map[string]firn.SQLResult{"many rows": many, "one row": one} {
		got, err := dialSQL(t, tcp.Options{}, answering(want, nil)).SQL(t.Context(), firn.SQLQuery{})
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %d rows of %d, or other ones: %v", name, len(got.Rows), len(want.Rows), err)
		}
	}

	db := dialSQL(t, tcp.Options{Limits: wire.Limits{FrameBytes: 4096}}, answering(one, nil))
	for _, q := range []firn.SQLQuery{{}, {Args: []any{make([]byte, 5000)}}} {
		if _, err := db.SQL(t.Context(), q); !errors.Is(err, firn.ErrTooLarge) {
			t.Errorf("with small frames and %d arguments: got %v, want %v", len(q.Args), err, firn.ErrTooLarge)
		}
	}
}

func TestSlowQueryRunsOnce(t *testing.T) {
	for takes, timeout := range map[time.Duration]time.Duration{time.Second: 0, firn.SQLTimeMax + time.Second: 0, 61 * time.Second: time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			var runs atomic.Int32
			slow := func(q firn.SQLQuery) (firn.SQLResult, error) {
				if runs.Add(1); q.Timeout != timeout {
					t.Errorf("the node got the timeout %v, want %v", q.Timeout, timeout)
				}
				time.Sleep(takes)
				return firn.SQLResult{}, firn.Errorf(firn.ErrTimeout, "the limit")
			}
			_, err := dialSQL(t, tcp.Options{}, &sqlNode{sql: slow}, &sqlNode{sql: slow}).SQL(t.Context(), firn.SQLQuery{Timeout: timeout})
			if !errors.Is(err, firn.ErrTimeout) || err.Error() != "the limit" || runs.Load() != 1 {
				t.Errorf("a query of %v ran %d times: %v", takes, runs.Load(), err)
			}
		})
	}
}

func TestUnavailableViews(t *testing.T) {
	building := func() *sqlNode { return answering(firn.SQLResult{}, firn.Errorf(firn.ErrUnavailable, "40 %% built")) }
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		_, err := dialSQL(t, tcp.Options{}, building(), building(), building()).SQL(t.Context(), firn.SQLQuery{})
		if took := time.Since(began); err == nil || err.Error() != "40 % built" || took > time.Second {
			t.Errorf("all nodes build: after %v: %v", took, err)
		}
		if _, err := dialSQL(t, tcp.Options{}, building(), building(), answering(counting(1, 1), nil)).SQL(t.Context(), firn.SQLQuery{}); err != nil {
			t.Errorf("the last node has the view: %v", err)
		}

		var asked atomic.Int32
		hesitating := func() *sqlNode {
			return &sqlNode{sql: func(q firn.SQLQuery) (firn.SQLResult, error) {
				asked.Add(1)
				time.Sleep(2 * time.Second)
				return building().sql(q)
			}}
		}
		if _, err := dialSQL(t, tcp.Options{}, hesitating(), hesitating(), hesitating()).SQL(t.Context(), firn.SQLQuery{}); asked.Load() != 2 {
			t.Errorf("%d nodes that wait for their builds were asked, want 2: %v", asked.Load(), err)
		}

		elected := time.Now().Add(3 * time.Second)
		leaderless := func() error {
			if time.Now().Before(elected) {
				return firn.Errorf(firn.ErrUnavailable, "no leader")
			}
			return nil
		}
		electing := &sqlNode{Backend: tcptest.New(firn.Memory()), sql: func(firn.SQLQuery) (firn.SQLResult, error) { return counting(1, 1), leaderless() }}
		electing.OnHead = func(context.Context, firn.Consistency) (firn.Position, time.Time, error) {
			return 1, time.Time{}, leaderless()
		}
		if _, err := dialSQL(t, tcp.Options{}, electing).SQL(t.Context(), firn.SQLQuery{}); err != nil {
			t.Errorf("during an election: %v", err)
		}
	})
}

// stopsAfter is a node that sends these answers, stays silent for long, and then stops.
func stopsAfter(answers ...firn.SQLResult) *sqlNode {
	return &sqlNode{watch: func(ctx context.Context, _ firn.SQLQuery, yield func(firn.SQLResult, error) bool) {
		for _, answer := range answers {
			if !yield(answer, nil) {
				return
			}
		}
		select {
		case <-time.After(time.Minute):
		case <-ctx.Done():
		}
		yield(firn.SQLResult{}, firn.Errorf(firn.ErrUnavailable, "the node stops"))
	}}
}

func TestWatchContinuesElsewhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		second := stopsAfter(counting(1, 5), counting(2, 9), counting(3, 10))
		send := second.watch
		second.watch = func(ctx context.Context, q firn.SQLQuery, yield func(firn.SQLResult, error) bool) {
			if q.Consistency.AtLeast != 8 {
				t.Errorf("the second node is asked for position %d, want 8", q.Consistency.AtLeast)
			}
			send(ctx, q, yield)
		}
		restored := stopsAfter(counting(4, 11))
		restored.Backend = tcptest.New(firn.Memory())
		restoredAt := time.Now().Add(90 * time.Second)
		restored.OnAuthenticate = func(context.Context) error {
			if time.Now().Before(restoredAt) {
				return firn.Errorf(firn.ErrUnavailable, "the node starts")
			}
			return nil
		}
		first := stopsAfter(counting(1, 5), counting(2, 8))
		first.Backend = tcptest.New(firn.Memory())
		second.Backend = tcptest.New(first.Store)
		restored.Is.History = ancestry.Next(first.Is.History)
		db := dialSQL(t, tcp.Options{}, first, second, restored)

		var got []firn.Position
		var last error
		for result, err := range db.WatchSQL(t.Context(), firn.SQLQuery{Consistency: firn.Consistency{Local: true}}) {
			if last = err; err == nil {
				got = append(got, result.Position)
				result.Rows[0][0] = nil // the answer belongs to the caller
			}
			if len(got) > 3 {
				break
			}
		}
		if want := []firn.Position{5, 8, 10}; !slices.Equal(got, want) || !errors.Is(last, firn.ErrOtherHistory) {
			t.Errorf("got answers at %v and %v, want %v and %v", got, last, want, firn.ErrOtherHistory)
		}
	})
}

func TestWatchCopiesItsArguments(t *testing.T) {
	db := dialSQL(t, tcp.Options{}, &sqlNode{watch: func(_ context.Context, q firn.SQLQuery, yield func(firn.SQLResult, error) bool) {
		values := append(q.Args, q.Named["blob"], q.Named["n"])
		yield(firn.SQLResult{Columns: make([]firn.Column, len(values)), Rows: [][]any{values}}, nil)
	}})
	blob := []byte{1}
	args, named := []any{blob, int64(1)}, map[string]any{"blob": blob, "n": int64(1)}
	watches := map[string]iter.Seq2[firn.SQLResult, error]{
		"[[[1] 1 <nil> <nil>]]": db.WatchSQL(t.Context(), firn.SQLQuery{Args: args}),
		"[[[1] 1]]":             db.WatchSQL(t.Context(), firn.SQLQuery{Named: named}),
	}
	blob[0], args[1], named["n"] = 2, 2, 2
	for want, watch := range watches {
		for got, err := range watch {
			if fmt.Sprint(got.Rows) != want {
				t.Errorf("got %v (%v), want %s", got.Rows, err, want)
			}
			break
		}
	}
}

func TestWatchWaitsForItsReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var computed atomic.Int64
		db := dialSQL(t, tcp.Options{}, &sqlNode{watch: func(_ context.Context, _ firn.SQLQuery, yield func(firn.SQLResult, error) bool) {
			for more := true; more; {
				answer := counting(computed.Add(1), 1)
				answer.Rows = append(answer.Rows, []any{make([]byte, 3<<20)})
				more = yield(answer, nil)
			}
		}})
		var read int64
		for _, err := range db.WatchSQL(t.Context(), firn.SQLQuery{}) {
			time.Sleep(time.Second)
			if read++; err != nil || computed.Load() > read+2 {
				t.Fatalf("%d answers were computed, and %d read: %v", computed.Load(), read, err)
			}
			if read == 3 {
				break
			}
		}
	})
}

func TestWatchWaitsForItsFirstTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := dialSQL(t, tcp.Options{}, &sqlNode{watch: func(_ context.Context, _ firn.SQLQuery, yield func(firn.SQLResult, error) bool) {
			time.Sleep(firn.SQLTimeMax)
			for range 30 {
				if !yield(firn.SQLResult{}, nil) {
					return
				}
				time.Sleep(2 * time.Second)
			}
			yield(counting(1, 1), nil)
		}})
		for got, err := range db.WatchSQL(t.Context(), firn.SQLQuery{}) {
			if err != nil || !reflect.DeepEqual(got, counting(1, 1)) {
				t.Errorf("got %v, %v", got, err)
			}
			break
		}
	})
}

func TestLargeAnswersBeyondTheBudgetAreAskedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		large := counting(0, 7)
		for range 40 {
			large.Rows = append(large.Rows, []any{strings.Repeat("x", 100<<10)})
		}
		db := dialSQL(t, tcp.Options{MaxBytesSending: 1 << 20}, &sqlNode{sql: func(firn.SQLQuery) (firn.SQLResult, error) {
			time.Sleep(time.Millisecond) // so that all have begun before the first takes the memory
			return large, nil
		}})
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() {
				if got, err := db.SQL(t.Context(), firn.SQLQuery{}); err != nil || len(got.Rows) != len(large.Rows) {
					t.Errorf("got %d rows, %v", len(got.Rows), err)
				}
			})
		}
		all.Wait()
	})
}

func TestWatchBeyondTheLimitFailsAtOnce(t *testing.T) {
	full := func() *sqlNode {
		return &sqlNode{watch: func(_ context.Context, _ firn.SQLQuery, yield func(firn.SQLResult, error) bool) {
			yield(firn.SQLResult{}, firn.Errorf(firn.ErrBusy, "too many watches"))
		}}
	}
	synctest.Test(t, func(t *testing.T) {
		first := func(nodes ...*sqlNode) (err error) {
			for _, err = range dialSQL(t, tcp.Options{}, nodes...).WatchSQL(t.Context(), firn.SQLQuery{}) {
				break
			}
			return err
		}
		began := time.Now()
		if err := first(full(), full()); !errors.Is(err, firn.ErrBusy) || time.Since(began) > time.Second {
			t.Errorf("all nodes are full: after %v: %v", time.Since(began), err)
		}
		if err := first(stopsAfter(counting(1, 1)), full(), full()); err != nil {
			t.Errorf("one node has room: %v", err)
		}
	})
}
