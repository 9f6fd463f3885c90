//go:build integration && linux

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/bench/aged"
)

func TestBenchAged(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	run := func(flags string) (out, said string, err error) {
		flags += " --keep --events 50000 --duration 1ms --runs 1"
		cmd := command(t, append([]string{"bench", "aged", "--dir", dir}, strings.Fields(flags)...)...)
		var stderr strings.Builder
		cmd.Stderr = &stderr
		stdout, err := cmd.Output()
		if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
			t.Errorf("it left %v (error: %v); want only the kept stores", left, err)
		}
		return string(stdout), stderr.String(), err
	}

	out, said, err := run("--stores small-young,small-worn")
	if err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	workloads := map[bool][]string{}
	for line := range strings.Lines(out) {
		var r aged.Result
		if err := json.Unmarshal([]byte(line), &r); err != nil || r.Units == 0 || r.Events != 5000 || r.ElapsedMicros == 0 {
			t.Errorf("%s is no result (error: %v)", line, err)
		}
		if r.Workload == "build-orders" && min(r.WrittenBytes, r.CPUMicros) == 0 {
			t.Errorf("%s has cost nothing", line)
		}
		workloads[r.Worn] = append(workloads[r.Worn], r.Workload)
	}
	if !slices.Equal(workloads[false], workloads[true]) || !slices.Contains(workloads[true], "build-orders") {
		t.Errorf("the workloads are %v", workloads)
	}

	// A store that still shows the deleted events fails the checks of a worn one.
	kept := filepath.Join(dir, "aged-5000")
	if err := os.RemoveAll(filepath.Join(kept, "worn")); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("young", filepath.Join(kept, "worn")); err != nil {
		t.Fatal(err)
	}
	for _, part := range []string{"reads", "conditions", "admin", "build"} {
		_, said, err := run("--stores small-worn --cold --parts " + part)
		if err == nil || !strings.Contains(said, "wrong answer") || strings.Contains(said, "preparing") {
			t.Errorf("%s: %v: %s", part, err, said)
		}
	}

	if err := os.Chtimes(filepath.Join(kept, "token"), time.Time{}, time.Now().AddDate(0, -2, 0)); err != nil {
		t.Fatal(err)
	}
	if _, said, err := run("--stores small-young"); err == nil || !strings.Contains(said, "delete that directory") {
		t.Errorf("stores from two months ago: %v: %s", err, said)
	}
}

func TestBenchAgedRefuses(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--parts rows":       `there is no part "rows"`,
		"--stores worn":      `there is no store "worn"`,
		"--runs 0":           "0 runs is out of range",
		"--duration 0s":      "use a positive duration",
		"--events 999":       "--events 999 is out of range",
		"--addr 127.0.0.1:1": "leave out --addr",
	} {
		var r benchRun
		err := r.run(t, append([]string{"aged", "--dir", t.TempDir()}, strings.Fields(flags)...)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", flags, err, want)
		}
	}
}
