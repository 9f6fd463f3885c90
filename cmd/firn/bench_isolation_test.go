//go:build integration && linux

package main

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/cmd/firn/internal/isolation"
)

func TestBenchIsolation(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cmd := command(t, "bench", "isolation", "--dir", dir, "--scale", "0.005", "--duration", "50ms")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &stderr)
	}
	var floods []string
	for line := range strings.Lines(string(out)) {
		var r isolation.Result
		if err := json.Unmarshal([]byte(line), &r); err != nil || r.Calls == 0 || r.MemoryBytes == 0 {
			t.Errorf("%s is no result (error: %v)", line, err)
		}
		if r.Errors > 0 || r.FloodErrors > 0 {
			t.Errorf("calls have failed: %s", line)
		}
		if r.Unit != "" && r.Rate == 0 {
			t.Errorf("the flood has done nothing: %s", line)
		}
		floods = append(floods, r.Flood)
	}
	if !slices.Equal(floods, isolation.Floods()) {
		t.Errorf("the floods are %v", floods)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("it left %v (error: %v)", left, err)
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
