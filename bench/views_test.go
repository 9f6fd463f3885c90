//go:build integration

package bench

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

// misanswering spoils the answers to statements that have a text.
type misanswering struct {
	ViewStore
	text string
}

func (m misanswering) SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error) {
	if !strings.Contains(q.SQL, m.text) {
		return m.ViewStore.SQL(ctx, q)
	}
	return firn.SQLResult{Rows: [][]any{{int64(-1)}}}, nil
}

func TestViewsNoticeWrongAnswers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ part, text, want string }{
		{"build", "count(sent)", "with [[-1]]; want [[11 9 220]]"},
		{"see", "steps", "[permit-0] with [[-1]]; want [[1]]"},
		{"query", "sum(amount)", "with [[-1]]; want [[0 0] [6 7919]]"},
		{"interference", "sum(events)", "with [[-1]]"},
		{"interference", "RECURSIVE", "an endless query ended"},
		{"interleaved", "ORDER BY due", "with [[-1]]; want [[bench-"},
	} {
		o := ViewOptions{Parts: []string{c.part}, Duration: 5 * time.Millisecond, Runs: 1, Permits: 11, Rows: 2, Arrivals: 1000, Events: 10_000}
		if c.text == "RECURSIVE" {
			o.Duration = 100 * time.Millisecond // for one of the queries to begin
		}
		o.Start = func(context.Context) (ViewCluster, error) {
			store, err := server.Embed(t.TempDir(), server.EmbedOptions{})
			if err != nil {
				return ViewCluster{}, err
			}
			return ViewCluster{
				Store: misanswering{store, c.text},
				Usage: func(context.Context) (Usage, error) { return Usage{}, nil },
				Term:  func(context.Context) (uint64, error) { return 1, nil },
				Stop:  store.Close,
			}, nil
		}
		err := RunViews(t.Context(), o, func(ViewResult) error { return nil })
		if !errors.Is(err, firn.ErrInternal) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with a wrong answer to %s: %v; want %q", c.part, c.text, err, c.want)
		}
	}
}

func TestViewRows(t *testing.T) {
	t.Parallel()
	got := strings.Join([]string{
		ViewHeadings(),
		ViewResult{Workload: "build-jq", System: "firn", EventsPerS: 25_000, EventsPerCPUS: 20_000}.Row(),
		ViewResult{Workload: "append-beside", System: "firn", Calls: 5000, P50us: 400, P99us: 2500, Elections: new(uint64)}.Row(),
	}, "\n")
	const want = `workload      system    events/s per CPU s    calls       p50       p99 elections
build-jq      firn        25,000    20,000
append-beside firn                            5,000    400 µs   2.50 ms         0`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
