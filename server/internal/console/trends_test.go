//go:build integration

package console

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/trends"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// sampledUntilNoon gives samples their times.
func sampledUntilNoon(node string, samples ...jsonapi.TrendSample) jsonapi.Trends {
	for i := range samples {
		samples[i].Time = noon.Add(time.Duration(i+1-len(samples)) * trends.Interval)
	}
	return jsonapi.Trends{Node: node, Samples: samples}
}

func TestChartsJoinWhatEachNodeKnows(t *testing.T) {
	type sample = jsonapi.TrendSample
	type lag = map[string]uint64
	// n1 leads, there is an election, and n2 leads. n3 was restarted.
	joined := newClusterTrends([]jsonapi.Trends{
		sampledUntilNoon("n1",
			sample{
				Leader: true, EventsPerSecond: new(4.0), ReadsPerSecond: new(0.2), Appends: &jsonapi.Latency{MedianSeconds: 0.00152, P99Seconds: 0.04},
				GroupLag: lag{"mail": 7}, ViewLag: lag{"orders": 1}, NodeLag: lag{"n1": 0, "n2": 5, "n3": 900},
			},
			sample{}, sample{}, sample{}),
		sampledUntilNoon("n2",
			sample{EventsPerSecond: new(4.2), ViewLag: lag{"orders": 30}, NodeLag: lag{"n1": 8, "n2": 0}},
			sample{EventsPerSecond: new(3.0)}, sample{},
			sample{Leader: true, EventsPerSecond: new(0.0), GroupLag: lag{"mail": 1200}}),
		sampledUntilNoon("n3", sample{ReadsPerSecond: new(0.0)}),
	}, nil, noon)
	var got []string
	for _, c := range joined.Charts() {
		for _, line := range c.Lines {
			got = append(got, fmt.Sprintf("%s %s: %s", c.ID, line.Name, strings.TrimPrefix(line.Values, strings.Repeat("|", c.Unsampled))))
		}
	}
	want := []string{
		"events cluster: 4/s|3/s||0/s",
		"latency median: 1.5 ms|||", "latency p99: 40 ms|||",
		"reads n1: 0.2/s|||", "reads n3: |||0/s",
		"groups mail: 7|||1,200",
		"views orders: 30|||",
		"replication n1: 0|||", "replication n2: 0|||", "replication n3: 900|||",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if line := joined.Charts()[0].Lines[0]; line.Path != "M21,0 22,100" || line.Dots != "M24,400h0" {
		t.Errorf("the line does not stop at its gap: %+v", line)
	}
	if line := joined.Charts()[1].Lines[0]; line.Latest != noValue {
		t.Errorf("an old latency is shown as the latest: %s", line.Latest)
	}
	if s := joined.Sources(); len(s) != 2 || fmt.Sprint(s[0].Nodes, s[1].Nodes) != "[n1 n2] [n3]" || !s[1].Since.Equal(noon) {
		t.Errorf("the sources are %v", s)
	}
}

func TestChartShowsTheHighestLines(t *testing.T) {
	all := lines{}
	for i := range 20 {
		all.raise(fmt.Sprint("g", i), 3, float64(i))
	}
	c := chart{}.with(all, periodOf(noon, noon))
	if len(c.Lines) != chartLinesMax || c.Lines[0].Name != "g15" || !c.Omitted {
		t.Errorf("%+v", c)
	}
}

func TestAxes(t *testing.T) {
	for sampled, want := range map[time.Duration]string{
		0: "11:58:30 11:59:00 11:59:30", 3 * time.Minute: "11:56 11:57 11:58 11:59", 2 * time.Hour: "11:15 11:30 11:45",
	} {
		var labels []string
		for _, tick := range periodOf(noon.Add(-sampled), noon).ticks() {
			labels = append(labels, tick.Label)
		}
		if got := strings.Join(labels, " "); got != want {
			t.Errorf("after %v: %s, want %s", sampled, got, want)
		}
	}
	for want, s := range map[string]scale{
		"[2 1 0]": linearScale(0), "[4 2 0]": linearScale(3), "[3000 1500 0]": linearScale(2001),
		"[10 1]": logScale(1, 1), "[1000 100 10 1 0.1]": logScale(0.4, 350),
	} {
		if got := fmt.Sprint(s.marks); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
