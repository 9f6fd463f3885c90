//go:build integration

package bench

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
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
		embedded, err := server.Embed(t.TempDir(), server.EmbedOptions{})
		if err != nil {
			t.Fatal(err)
		}
		store := misanswering{embedded, c.text}
		b := &viewBench{
			o:      ViewOptions{Permits: 11, Rows: 2, Arrivals: 1000, Events: 1000},
			Runner: &Runner{Plan: Plan{Duration: 5 * time.Millisecond, Runs: 1}, Table: &Table{W: io.Discard}},
			store:  store, systems: []system{firnViews{store}},
			usage:  func(context.Context) (Usage, error) { return Usage{}, nil },
			status: func(context.Context, string) (wire.ClusterStatus, error) { return wire.ClusterStatus{}, nil },
		}
		if c.text == "RECURSIVE" {
			b.Duration = 100 * time.Millisecond // for one of the queries to begin
		}
		err = Choose(new(Faults), "part", viewParts, []string{c.part})[0].run(b, t.Context())
		if err := embedded.Close(); err != nil {
			t.Error(err)
		}
		if !errors.Is(err, firn.ErrInternal) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with a wrong answer to %s: %v; want %q", c.part, c.text, err, c.want)
		}
	}
}

func TestViewRows(t *testing.T) {
	t.Parallel()
	var got strings.Builder
	table := &Table{W: &got}
	for _, r := range []ViewResult{
		{Workload: "build-jq", System: "firn", EventsPerS: 25_000, EventsPerCPUS: 20_000},
		{Workload: "append-beside", System: "firn", Calls: 5000, P50us: 400, P99us: 2500, Elections: new(uint64)},
		{Workload: "view-size", Events: 1000, Bytes: 2_500_000},
	} {
		if err := table.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	const want = `workload      system    events/s per CPU s    calls       p50       p99 elections
build-jq      firn        25,000    20,000
append-beside firn                            5,000    400 µs   2.50 ms         0

1,000 events            events/s per CPU s    calls       p50       p99        MB  ratio
view-size                                                                    2.50
`
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
}
