//go:build integration && linux

package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/bench/isolation"
)

// TestBenchIsolation runs each flood at its smallest size. Most of the time goes into waiting
// for the nodes to start.
func TestBenchIsolation(t *testing.T) {
	t.Parallel()
	for _, flood := range isolation.Floods() {
		t.Run(flood, func(t *testing.T) {
			t.Parallel()
			testFlood(t, flood)
		})
	}
}

func testFlood(t *testing.T, flood string) {
	t.Helper()
	dir := t.TempDir()
	cmd := command(t, "bench", "isolation", "--dir", dir, "--floods", flood, "--scale", "0.0001", "--duration", "1ms")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &stderr)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("it left %v (error: %v)", left, err)
	}
	var r isolation.Result
	if err := json.Unmarshal(out, &r); err != nil || r.Flood != flood || r.Calls == 0 || r.MemoryBytes == 0 {
		t.Fatalf("%s is no result (error: %v)", out, err)
	}
	if max(r.MaxMicros, r.ElapsedMicros) >= time.Second.Microseconds() {
		t.Logf("the machine is overloaded, so calls may have timed out: %s", out)
		return
	}
	if r.Errors > 0 || r.FloodErrors > 0 {
		t.Errorf("calls have failed: %s", out)
	}
	if r.Unit != "" && r.Rate == 0 {
		t.Errorf("the flood has done nothing: %s", out)
	}
}

func TestBenchIsolationRefuses(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--floods rain":      `there is no flood "rain"`,
		"--scale 0":          "--scale 0 is out of range",
		"--scale NaN":        "--scale NaN is out of range",
		"--duration 0s":      "use a positive duration",
		"--addr 127.0.0.1:1": "leave out --addr",
	} {
		var r benchRun
		err := r.run(t, append([]string{"isolation", "--dir", t.TempDir()}, strings.Fields(flags)...)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", flags, err, want)
		}
	}
}
