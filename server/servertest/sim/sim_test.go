//go:build integration

package sim_test

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest/sim"
)

// TestSim runs clusters one after the other, on each of the machine's cores, each
// with the next seed, until there was enough: FIRN_SIM_HOURS that count,
// FIRN_SIM_HISTORIES, and FIRN_SIM_RETRIED ambiguous results that were retried.
// Once only hours are missing, runs are long, and their clients call less often,
// whatever FIRN_SIM_FOR and FIRN_SIM_THINK say.
// Without these it is one short run, or the whole run of FIRN_SEED.
func TestSim(t *testing.T) {
	c := campaign{
		hours: number(t, "FIRN_SIM_HOURS"), histories: number(t, "FIRN_SIM_HISTORIES"), retried: number(t, "FIRN_SIM_RETRIED"),
		options: options(t), seed: testenv.Seed(t),
	}
	began, cores := time.Now(), runtime.GOMAXPROCS(0)
	if c.hours == 0 && c.histories == 0 && c.retried == 0 {
		c.runs = 1
		if os.Getenv("FIRN_SEED") == "" {
			c.options.For = cmp.Or(c.options.For, 15*time.Second)
		}
	}
	t.Run("core", func(t *testing.T) {
		for i := range cores {
			t.Run(fmt.Sprint(i), func(t *testing.T) {
				t.Parallel()
				c.work(t)
			})
		}
	})
	t.Logf("in all: %v\n%v of wall time on %d cores", &c.report, time.Since(began).Round(time.Second), cores)
}

// options are what the environment says of each run.
func options(t *testing.T) (o sim.Options) {
	t.Helper()
	if os.Getenv("FIRN_SIM_TRACE") != "" {
		o.Trace = os.Stderr
	}
	o.TCP = os.Getenv("FIRN_SIM_TCP") != ""
	o.Archive = os.Getenv("FIRN_SIM_ARCHIVE") != ""
	o.Sparse = os.Getenv("FIRN_SIM_SPARSE") != ""
	o.For = testenv.Duration(t, "FIRN_SIM_FOR", 0)
	o.Think = testenv.Duration(t, "FIRN_SIM_THINK", 0)
	if text := os.Getenv("FIRN_SIM_FAULTS"); text != "" {
		for kind := range strings.SplitSeq(text, ",") {
			if !slices.Contains(sim.Kinds(), sim.Kind(kind)) {
				t.Fatalf("FIRN_SIM_FAULTS=%s: there is no %q; there are %q", text, kind, sim.Kinds())
			}
			o.Faults = append(o.Faults, sim.Kind(kind))
		}
	}
	return o
}

// number returns what an environment variable says, 0 where it is not set.
func number(t *testing.T, name string) float64 {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return 0
	}
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		t.Fatalf("%s=%s: %v", name, text, err)
	}
	return n
}

// campaign is many runs.
type campaign struct {
	hours, histories, retried float64 // that are wanted, or
	runs                      int
	options                   sim.Options

	mu     sync.Mutex
	begun  int
	seed   uint64 // of the next run
	report sim.Report
	failed bool
}

// next returns another run's seed and options, false where there was enough.
func (c *campaign) next() (seed uint64, o sim.Options, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	seed, o = c.seed, c.options
	c.seed++
	c.begun++
	r := &c.report
	switch {
	case c.failed:
		return seed, o, false
	case c.begun <= c.runs, float64(r.Histories) < c.histories, float64(r.Ambiguous) < c.retried:
		return seed, o, true
	}
	o.Sparse, o.For, o.Think = true, 0, 0
	return seed, o, r.Counted.Hours() < c.hours
}

// work makes one run after the other.
func (c *campaign) work(t *testing.T) {
	const report = 50 // runs
	for {
		seed, o, more := c.next()
		if !more {
			return
		}
		r, err := sim.Run(t, seed, o)
		c.mu.Lock()
		c.report.Add(r)
		c.failed = c.failed || err != nil
		if c.report.Runs%report == 0 {
			t.Logf("so far: %v", &c.report)
		}
		c.mu.Unlock()
		if err != nil {
			how := fmt.Sprintf("FIRN_SIM_FOR=%v FIRN_SIM_THINK=%v", o.For, o.Think)
			if o.Sparse {
				how = "FIRN_SIM_SPARSE=1"
			}
			if o.Archive {
				how += " FIRN_SIM_ARCHIVE=1"
			}
			t.Errorf("seed %d: %v\n%v\nrun it again: FIRN_SEED=%d %s go test -tags integration -count=1 -run '^TestSim$' ./server/servertest/sim", seed, err, &r, seed, how)
		}
	}
}
