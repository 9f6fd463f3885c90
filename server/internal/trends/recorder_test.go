package trends

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/task"
)

// node is a recorder whose clock and readings a test sets.
type node struct {
	*Recorder
	clock   time.Time
	reading Reading
}

func newNode(t *testing.T) *node {
	n := &node{clock: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
	n.Recorder = NewRecorder(func() time.Time { return n.clock }, func(context.Context) Reading { return n.reading })
	n.record(t.Context())
	return n
}

// after records a reading after some time, and returns the newest sample.
func (n *node) after(t *testing.T, pause time.Duration, reading Reading) Sample {
	n.clock, n.reading = n.clock.Add(pause), reading
	n.record(t.Context())
	samples := n.Samples()
	return samples[len(samples)-1]
}

func shown(rate *float64) string {
	if rate == nil {
		return "unknown"
	}
	return fmt.Sprint(*rate)
}

func TestRatesAreUnknownRatherThanWrong(t *testing.T) {
	n := newNode(t)
	for _, step := range []struct {
		why           string
		pause         time.Duration
		reading       Reading
		events, reads string
	}{
		{"the node has just caught up", Interval, Reading{Events: new(uint64(1000)), Reads: 5}, "unknown", "1"},
		{"it works", Interval, Reading{Events: new(uint64(1010)), Reads: 20}, "2", "3"},
		{"it is idle", Interval, Reading{Events: new(uint64(1010)), Reads: 20}, "0", "0"},
		{"it is cut off", Interval, Reading{Reads: 25}, "unknown", "1"},
		{"it is back", Interval, Reading{Events: new(uint64(5000)), Reads: 25}, "unknown", "0"},
		{"it was suspended", time.Minute, Reading{Events: new(uint64(6000)), Reads: 30}, "unknown", "unknown"},
		{"its timer is late", Interval + time.Second, Reading{Events: new(uint64(6012)), Reads: 36}, "2", "1"},
	} {
		s := n.after(t, step.pause, step.reading)
		if shown(s.EventsPerSecond) != step.events || shown(s.ReadsPerSecond) != step.reads {
			t.Errorf("%s: %s events and %s reads, want %s and %s", step.why, shown(s.EventsPerSecond), shown(s.ReadsPerSecond), step.events, step.reads)
		}
	}
}

func TestLatencyIsThatOfOneInterval(t *testing.T) {
	n := newNode(t)
	appends := func(count uint64, atMost ...uint64) Reading {
		return Reading{Appends: Histogram{Bounds: []float64{0.001, 0.002, 1}, AtMost: atMost, Count: count}}
	}
	n.after(t, Interval, appends(1000, 0, 0, 1000)) // slow ones, which must not count later
	if got, want := *n.after(t, Interval, appends(1100, 0, 100, 1100)).Latency, (Latency{100, 1500 * time.Microsecond, 1990 * time.Microsecond}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if got := n.after(t, Interval, appends(1100, 0, 100, 1100)).Latency; got != nil {
		t.Errorf("without appends: %+v", got)
	}
	if got, want := *n.after(t, Interval, appends(1104, 2, 102, 1102)).Latency, (Latency{4, time.Millisecond, time.Second}); got != want {
		t.Errorf("beyond the last bucket: %+v, want %+v", got, want)
	}
}

func TestClockThatIsSetBack(t *testing.T) {
	n := newNode(t)
	for range 10 {
		n.after(t, Interval, Reading{})
	}
	newest := n.after(t, -6*Interval, Reading{})
	if len(n.Samples()) != 4 || !newest.Time.Equal(n.clock) || newest.ReadsPerSecond != nil {
		t.Errorf("%+v", n.Samples())
	}
}

func TestTaskKeepsOneHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(1234 * time.Millisecond)
		readings := 0
		r := NewRecorder(time.Now, func(context.Context) Reading {
			readings++
			return Reading{}
		})
		ctx, cancel := context.WithTimeout(t.Context(), 2*Span)
		defer cancel()
		task.NewRunner(slog.New(slog.DiscardHandler)).Run(ctx, task.Node, r.Task())
		samples := r.Samples()
		if len(samples) != 720 || readings != 2*720+1 {
			t.Fatalf("%d samples of %d readings", len(samples), readings)
		}
		for i, s := range samples {
			if want := time.Now().Truncate(Interval).Add(time.Duration(i-719) * Interval); !s.Time.Equal(want) {
				t.Fatalf("sample %d is of %v, want %v", i, s.Time, want)
			}
		}
	})
}

func TestLagsKeepThoseFurthestBehind(t *testing.T) {
	var lags Lags
	for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(5000) {
		behind := map[int]uint64{7: 3, 4000: 90, 4999: 3}[i]
		lags.Add(fmt.Sprintf("g%04d", i), behind)
	}
	want := Lags{{"g4000", 90}, {"g0007", 3}, {"g4999", 3}, {"g0000", 0}, {"g0001", 0}, {"g0002", 0}, {"g0003", 0}, {"g0004", 0}}
	if !slices.Equal(lags, want) {
		t.Errorf("%v, want %v", lags, want)
	}
}
