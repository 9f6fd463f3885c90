//go:build integration

package servertest_test

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// BenchmarkCare measures what the care of a store costs, and prints each figure beside
// its goal: how long a node takes to start after SIGKILL, what a scavenge gives
// back and takes from writers, and what they notice of a node that was away. The
// times are the machine's as much as Firn's, so they are not asserted.
//
// FIRN_CARE says how many events the smaller store has; the larger one has ten
// times as many. FIRN_CARE_DIR keeps both for the next run.
func BenchmarkCare(b *testing.B) {
	events := testenv.Count(b, "FIRN_CARE", 100)
	careStart(b, events)
	careScavenge(b, events)
	careRejoin(b, events)
}

const careWriters = 16

// careStart kills a node, and starts it again: with nothing in its Raft log that is
// not in its store, and with what was appended in the last second.
func careStart(t testing.TB, events int) {
	var took [2]time.Duration // without a tail, by store
	for i, n := range []int{events, 10 * events} {
		p := servertest.Spawn(t, 1)
		p.Kill(0)
		lay(t, keptStore(t, n), p.Dir(0))
		p.Run(0)
		size := statsOf(t, p.Dial()).DiskBytes
		var bare, behind []time.Duration
		for range careRounds() {
			p.Dial()
			p.Stop(0) // what is in its memory is in its store then
			p.Run(0)
			p.Dial()
			bare = append(bare, killAndStart(t, p))
			appendFor(t, p.Dial, min(carePhase(), time.Second), nil)
			behind = append(behind, killAndStart(t, p))
		}
		took[i] = median(bare)
		t.Logf("care: start after SIGKILL, %s: %v; wanted < 2 s. After a second of appends: %v", inGB(size), took[i], median(behind))
		p.Kill(0)
	}
	t.Logf("care: start after SIGKILL, the larger store against the smaller one: %.2f times; wanted < 1.5 times", float64(took[1])/float64(took[0]))
}

func killAndStart(t testing.TB, p *servertest.Processes) time.Duration {
	p.Kill(0)
	began := time.Now()
	p.Run(0)
	awaitReady(t, p, 0, time.Minute)
	return time.Since(began).Round(time.Millisecond)
}

// awaitReady returns once a node itself can answer all that its cluster has
// acknowledged. A client would not tell: it asks another node meanwhile.
func awaitReady(t testing.TB, p *servertest.Processes, node int, atMost time.Duration) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(2 * time.Millisecond) {
		answer, err := http.Get("http://" + p.HTTP(node) + "/health/ready")
		if err == nil {
			answer.Body.Close()
			if answer.StatusCode == http.StatusOK {
				return
			}
		}
		if time.Since(began) > atMost {
			t.Fatalf("node %d does not come up again: %v", node, err)
		}
	}
}

// careScavenge deletes every other stream, and scavenges while clients append.
func careScavenge(t testing.TB, events int) {
	p := servertest.Spawn(t, 1, "--scavenge", "off")
	p.Kill(0)
	lay(t, keptStore(t, events), p.Dir(0))
	again := func() *client.Client { // all is in the store's files then, and none of it in two
		p.Stop(0)
		p.Run(0, "--scavenge", "off")
		return p.Dial()
	}
	p.Run(0, "--scavenge", "off")
	db := p.Dial()
	var deleting sync.WaitGroup
	for part := range careWriters {
		deleting.Go(func() {
			for s := 2 * part; s < events/keptEvents; s += 2 * careWriters {
				if _, err := db.Change(t.Context(), keptName(s), firn.Exists, firn.Delete{}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	deleting.Wait()
	db = again()
	before := statsOf(t, db)
	alone := appendFor(t, p.Dial, carePhase(), nil)
	with := appendFor(t, p.Dial, 0, func() {
		if _, err := db.Scavenge(t.Context(), firn.NewID(), nil); err != nil {
			t.Error(err)
		}
	})
	after := statsOf(t, again())
	// What the writers have added takes as much of the disk as what was there.
	added := float64(after.Bytes-before.Bytes) / float64(before.Bytes) * float64(before.DiskBytes)
	t.Logf("care: scavenging %s, half of it deleted, gives back %.1f %%; wanted ≥ 45 %%",
		inGB(before.DiskBytes), 100*(1-(float64(after.DiskBytes)-added)/float64(before.DiskBytes)))
	t.Logf("care: meanwhile, for %v, writers keep %.0f %% of %.0f appends/s, p99 %v instead of %v; wanted ≥ 70 %%",
		with.lasted.Round(time.Millisecond), 100*with.rate/alone.rate, alone.rate, with.p99, alone.p99)
}

// careRejoin has one of three nodes miss as much as the smaller store holds.
func careRejoin(t testing.TB, events int) {
	p := servertest.Spawn(t, 3)
	db := p.Dial()
	away := (p.Leader(t.Context(), db) + 1) % 3
	p.Kill(away)
	fillStore(t, db, events)
	missed := statsOf(t, db).Bytes
	alone := appendFor(t, p.Dial, carePhase(), nil)
	with := appendFor(t, p.Dial, 0, func() {
		p.Run(away)
		awaitReady(t, p, away, time.Hour)
	})
	t.Logf("care: a node that has missed %s is back after %v; meanwhile the writers' p99 is %v instead of %v, %.1f times; wanted < 2 times; appends/s %.0f instead of %.0f",
		inGB(missed), with.lasted.Round(time.Millisecond), with.p99, alone.p99, float64(with.p99)/float64(alone.p99), with.rate, alone.rate)
}

// careRounds and carePhase are what it takes for a figure that says something, and
// without FIRN_CARE what it takes to see that the test works.
func careRounds() int {
	if os.Getenv("FIRN_CARE") != "" {
		return 5
	}
	return 1
}

func carePhase() time.Duration {
	if os.Getenv("FIRN_CARE") != "" {
		return 8 * time.Second
	}
	return 50 * time.Millisecond
}

func inGB(bytes uint64) string { return fmt.Sprintf("%.2f GB", float64(bytes)/1e9) }

func median[T cmp.Ordered](all []T) T {
	slices.Sort(all)
	return all[len(all)/2]
}
