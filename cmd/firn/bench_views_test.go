//go:build integration

package main

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/firndb/firn/bench"
)

// benchViews runs a tiny `firn bench views` on real processes, and names its figures.
func benchViews(t *testing.T, flags ...string) string {
	t.Helper()
	dir := t.TempDir()
	cmd := command(t, append([]string{"bench", "views", "--dir", dir, "--duration", "10ms", "--runs", "2", "--permits", "15", "--rows", "610", "--arrivals", "500"}, flags...)...)
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &said)
	}
	var figures []string
	for line := range strings.Lines(string(out)) {
		var r bench.ViewResult
		if err := json.Unmarshal([]byte(line), &r); err != nil || r.EventsPerS == 0 && r.Bytes == 0 && (r.Calls == 0 || r.P50us == 0) {
			t.Errorf("%s is no figure (error: %v)", line, err)
		}
		figures = append(figures, r.System+":"+r.Workload)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("it left %v (error: %v)", left, err)
	}
	return strings.Join(figures, " ")
}

func TestBenchViews(t *testing.T) {
	t.Parallel()
	const want = "firn:build-merge firn:build-jq firn:past firn:see firn:row firn:page firn:sum firn:append-alone firn:append-beside"
	if got := benchViews(t); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBenchViewsInterleaved(t *testing.T) {
	t.Parallel()
	const oneSize = "firn:build-suggested firn:build-written firn:view-size firn:sum-now firn:sum-past firn:page-now firn:page-past" +
		" firn:count-all firn:count-type firn:count-category firn:decide-alone firn:decide-beside firn:peak-memory"
	const want = oneSize + " " + oneSize
	if got := benchViews(t, "--parts", "interleaved", "--events", "15000"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBenchSearchAndTenants(t *testing.T) {
	t.Parallel()
	want := "firn:build-indexed firn:build-scanned firn:search-indexed firn:search-scanned"
	for _, workload := range []string{"row", "sum", "past", "rare", "common"} {
		want += " firn:" + workload + "-few-tenants firn:" + workload + "-many-tenants"
	}
	if got := benchViews(t, "--parts", "search,tenants"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBenchViewsRefuses(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--parts rows":                        `there is no part "rows"`,
		"--rows 0 --runs 0":                   "0 runs is out of range; use 1 or more; 0 rows",
		"--parts interleaved --events 999":    "999 events is out of range; use 1000 to",
		"--events 5000":                       "--events 5000 applies only to the interleaved part",
		"--nodes 2":                           "must be 1 or 3",
		"--addr 127.0.0.1:1":                  "leave out --addr",
		"--postgres postgres://u:secret@h:x/": "not a valid URL",
	} {
		var r benchRun
		err := r.run(t, append([]string{"views", "--dir", t.TempDir()}, strings.Fields(flags)...)...)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v; want %q", flags, err, want)
		}
	}
}
