//go:build integration

package bench

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestMedian(t *testing.T) {
	for _, test := range []struct {
		values []float64
		want   float64
	}{
		{nil, 0},
		{[]float64{3}, 3},
		{[]float64{9, 1, 5}, 5},
		{[]float64{4, 1, 2, 9}, 3},
	} {
		if got := median(test.values); got != test.want {
			t.Errorf("median of %v: %v, want %v", test.values, got, test.want)
		}
	}
}

// Each run is held against its own floor, and all latencies count.
func TestSummarize(t *testing.T) {
	oneRun := func(events int64, floor float64, latency time.Duration, errs int64) Measured {
		m := Measured{Units: events, Elapsed: time.Second, latencies: newLatencies(), Errors: errs, floor: floor}
		recordLatency(m.latencies, latency)
		return m
	}
	var r Result
	r.summarize(Series{
		oneRun(100, 200, time.Millisecond, 0), // ratio 0.5
		oneRun(300, 300, 2*time.Millisecond, 1),
		oneRun(200, 250, 3*time.Millisecond, 1), // ratio 0.8
	}, 0, nil)
	if r.EventsPerS != 200 || r.FloorPerS != 250 || r.Ratio != 0.8 || r.Errors != 2 || r.Spread != 1 {
		t.Errorf("got %+v; want 200 events/s, floor 250, ratio 0.8, 2 errors, spread 1", r)
	}
	near := func(got, want float64) bool { return got > want*0.999 && got < want*1.001 } // three digits
	if !near(r.P50us, 2000) || !near(r.MaxUs, 3000) {
		t.Errorf("p50 %v µs, max %v µs; want 2000 and 3000", r.P50us, r.MaxUs)
	}
}

func TestTable(t *testing.T) {
	var b strings.Builder
	table := &Table{W: &b}
	rows := []Result{
		{Workload: "append", Clients: 64, EventsPerS: 1234567, Spread: 0.034, P50us: 0.9, P90us: 45.24, P99us: 999, P999us: 1810, MaxUs: 2e6, FloorPerS: 108000, Ratio: 0.719, SyncUs: 161.5, CPU: 1.234, MemoryBytes: 312e6, WrittenPerStored: 2.44,
			Arrivals: 2000000, Unmade: 1234, Kinds: []Kind{{"history", 5, 1, 2, 3, 4, 5}}},
		{Workload: "scan", Clients: 1, EventsPerS: 999, FloorPerS: 1000, Ratio: 1, Unsteady: 1, Errors: 3},
		{Workload: "subscribe", Clients: 100, EventsPerS: 100000, P50us: 400, FloorUs: 250, Ratio: 1.6},
		{Workload: "group", Clients: 10, EventsPerS: 40000},
	}
	for _, r := range rows {
		if err := table.Add(r); err != nil {
			t.Fatal(err)
		}
	}
	want := `
workload      clients    events/s   spread       p50       p90       p99     p99.9       max       floor  ratio      sync   cpu   memory written  errors
append             64   1,234,567    3.4 %   0.90 µs   45.2 µs    999 µs   1.81 ms    2.00 s   108,000/s   0.72    162 µs  1.23   312 MB     2.4       0
  history                                    1.00 µs   2.00 µs   3.00 µs   4.00 µs   5.00 µs
  of 2,000,000 calls that were due each second, 1,234 in all were not begun in their run; what they had waited by then is in the percentiles
scan                1         999    0.0 %   0.00 µs   0.00 µs   0.00 µs   0.00 µs   0.00 µs     1,000/s  1.00*   0.00 µs                              3
subscribe         100     100,000    0.0 %    400 µs   0.00 µs   0.00 µs   0.00 µs   0.00 µs      250 µs   1.60   0.00 µs                              0
group              10      40,000    0.0 %   0.00 µs   0.00 µs   0.00 µs   0.00 µs   0.00 µs        none          0.00 µs                              0
`
	if got := "\n" + b.String(); got != want {
		t.Errorf("got%s\nwant%s", got, want)
	}
}

// What counts of a delivery is its median latency.
func TestSummarizeByLatency(t *testing.T) {
	m := Measured{Units: 100, Elapsed: time.Second, floor: 1500, latencies: newLatencies()}
	recordLatency(m.latencies, 3*time.Millisecond)
	var r Result
	r.summarize(Series{m}, 50, nil)
	if r.FloorUs != 1500 || r.FloorPerS != 0 || r.Ratio < 1.99 || r.Ratio > 2.01 || r.EventsPerS != 100 {
		t.Errorf("got %+v; want a floor of 1500 µs, ratio 2, 100 events/s", r)
	}
}

// Every client of the file floor is answered, and what it handed in is in the
// file when it is.
func TestFileFloor(t *testing.T) {
	dir := t.TempDir()
	f, err := openFileFloor(dir, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	records := []byte("some records")
	m := drive(t.Context(), Load{Duration: 20 * time.Millisecond, Clients: 8}, func(int) call { return f.client(records, 5) })
	if m.Errors > 0 || m.Units == 0 || m.Units%5 != 0 {
		t.Errorf("%d events, %d errors (last: %v); want whole fives and no error", m.Units, m.Errors, m.LastError)
	}
	if written := m.Units / 5 * int64(len(records)); f.offset != written && written < f.size {
		t.Errorf("%d bytes were answered for, %d written", written, f.offset)
	}
	start := make([]byte, len(records))
	if _, err := f.file.ReadAt(start, 0); err != nil || string(start) != string(records) {
		t.Errorf("the file begins with %q (error: %v)", start, err)
	}
	f.offset = f.size - 1
	if err := f.store(records); err != nil || f.offset != int64(len(records)) {
		t.Errorf("at the file's end the next write ended at %d (error: %v), want %d", f.offset, err, len(records))
	}
	if info, err := f.file.Stat(); err != nil || info.Size() != f.size {
		t.Errorf("the file's size changed: %v (error: %v), want %d", info.Size(), err, f.size)
	}
	if d, err := f.syncTime(); err != nil || d <= 0 {
		t.Errorf("a sync took %v (error: %v)", d, err)
	}
	if err := f.close(); err != nil {
		t.Error(err)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

// A disk that fails is an error for all who wait, and nobody hangs.
func TestFileFloorFailure(t *testing.T) {
	f, err := openFileFloor(t.TempDir(), 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	f.file.Close()
	m := drive(t.Context(), Load{Duration: time.Millisecond, Clients: 4}, func(int) call { return f.client([]byte("x"), 1) })
	if m.Errors != 4 || !errors.Is(m.LastError, os.ErrClosed) {
		t.Errorf("%d errors, the last %v; want one for each of 4 clients", m.Errors, m.LastError)
	}
	if err := f.close(); !errors.Is(err, os.ErrClosed) {
		t.Errorf("close: %v", err)
	}
	if _, err := openFileFloor(t.TempDir()+"/missing", 1); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a directory that does not exist: %v", err)
	}
}

func TestEchoFloor(t *testing.T) {
	f, err := openEchoFloor([]byte("an answer of the records"))
	if err != nil {
		t.Fatal(err)
	}
	m := drive(t.Context(), Load{Duration: 10 * time.Millisecond, Clients: 3}, func(int) call { return f.client(9, 100) })
	if m.Errors > 0 || m.Units == 0 || m.Units%100 != 0 {
		t.Errorf("%d events, %d errors (last: %v)", m.Units, m.Errors, m.LastError)
	}
	orphan := f.client(9, 1)
	if err := f.close(); err != nil {
		t.Error(err)
	}
	if err := orphan(t.Context(), func(int) bool { return true }); err == nil {
		t.Error("a client of a closed echo was answered")
	}
}

// A call that hangs ends with the context, and a run does not outlive it.
func TestDriveEndsWithTheContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var waiting atomic.Int64
	m := drive(ctx, Load{Duration: time.Hour, Clients: 4}, func(int) call {
		return func(ctx context.Context, _ func(int) bool) error {
			if waiting.Add(1) == 4 {
				cancel()
			}
			<-ctx.Done()
			return ctx.Err()
		}
	})
	if m.Errors != 4 || m.Units != 0 {
		t.Errorf("%d errors, %d events; want 4 and 0", m.Errors, m.Units)
	}
}
