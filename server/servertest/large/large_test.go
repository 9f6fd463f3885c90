//go:build integration && large

package large

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

const memoryBytes = 1536 << 20

var flags = []string{"--memory", "1536MiB", "--cache", "384MiB", "--scavenge", "off"}

type run struct {
	*load
	program string
	nodes   *servertest.Processes
	backups string
}

// TestLarge prints a table. Times are reported, and not judged.
func TestLarge(t *testing.T) {
	events, rate := int64(testenv.Count(t, "FIRN_LARGE_EVENTS", 20_000_000)), testenv.Count(t, "FIRN_LARGE_RATE", 20_000)
	r := &run{program: os.Getenv("FIRN_BINARY"), backups: t.TempDir()}
	r.nodes = servertest.SpawnRelease(t, r.program, 1, flags...)
	r.load = &load{t: t, db: r.nodes.Dial()}
	wait := func() string { time.Sleep(min(time.Duration(events)*time.Microsecond, 20*time.Second)); return "" }

	fmt.Println("| step | took | events/s | single appends, p50 / p99 | elections | load average | result |\n|---|---|---|---|---|---|---|")
	for _, size := range []int64{events / 10, events} {
		r.row(fmt.Sprint("fill to ", size), func() string { r.fill(size); return "" })
		r.row("the index catches up", r.awaitIndex)
		r.row("find by correlation id", r.search)
	}
	r.stop(0)
	r.nodes.Run(0, flags...)
	r.nodes.AwaitServing(0)
	r.appendBatch()
	stopProbe := r.probe()
	r.row("single appends alone", wait)
	r.row("a fifth of a copy, then kill -9", r.beginJoin)
	stopLoad := r.steady(rate)
	r.row("steady appends alone", wait)
	r.row("the second node joins", r.finishJoin)
	r.row("backup", func() string { return r.backup(false, "--addr", r.nodes.Address(0), "--rate", "0") })
	r.row("backup again", func() string { return r.backup(true, "--addr", strings.Join(r.nodes.Nodes(), ",")) })
	r.row("delete a tenth of the streams", func() string { return r.delete(events / writeEvents / streamWrites) })
	r.row("scavenge", func() string { return r.command("scavenge", "--addr", r.nodes.Address(0)) })
	r.row("verify", func() string { return r.command("verify", "--addr", r.nodes.Address(0)) })
	stopLoad()
	stopProbe()
	r.stop(1)
	r.stop(0)
}

func (r *run) row(name string, step func() string) {
	began, events, term := time.Now(), r.events(), r.status().Term
	r.percentiles()
	result := step()
	took := time.Since(began)
	p50, p99 := r.percentiles()
	loads, _ := os.ReadFile("/proc/loadavg") // only Linux has it
	lastMinute, _, _ := bytes.Cut(loads, []byte(" "))
	fmt.Printf("| %s | %v | %.0f | %v / %v | %d | %s | %s |\n", name, took.Round(time.Second), float64(r.events()-events)/took.Seconds(), p50, p99, r.status().Term-term, lastMinute, result)
}

func (r *run) status() wire.ClusterStatus {
	status, err := r.db.Status(r.t.Context(), r.nodes.Address(0))
	if err != nil {
		r.t.Errorf("status: %v", err)
	}
	return status
}

// command runs a command line, which must say how far it is if it takes long.
func (r *run) command(args ...string) string {
	cmd, progress, began := exec.Command(r.program, args...), new(bytes.Buffer), time.Now()
	cmd.Stderr = progress
	out, err := cmd.Output()
	if err != nil || time.Since(began) > time.Minute && progress.Len() == 0 {
		r.t.Errorf("firn %v took %v, ended with %v, and said %q", args, time.Since(began), err, progress)
	}
	return strings.TrimSpace(string(out))
}

func (r *run) figure(name string) uint64 {
	stats, err := r.db.Stats(r.t.Context(), r.nodes.Address(0))
	for _, f := range stats.Figures {
		if f.Name == name {
			return f.Value
		}
	}
	r.t.Errorf("the statistics have no %s: %v", name, err)
	return 0
}

func (r *run) processorTime() time.Duration {
	return time.Duration(r.figure("process_cpu_us")) * time.Microsecond
}

func (r *run) awaitIndex() string {
	missing := r.figure("unindexed_layers")
	for r.figure("unindexed_layers") > 3 {
		time.Sleep(100 * time.Millisecond)
	}
	return fmt.Sprint(missing, " layers were missing")
}

func (r *run) search() string {
	times, before := make([]time.Duration, 1000), r.processorTime()
	for i := range times {
		began, found := time.Now(), 0
		q := firn.Query{Correlation: correlation(rand.Int64N(r.events() / writeEvents))}
		for _, err := range r.db.Read(r.t.Context(), q) {
			if found++; err != nil {
				r.t.Error(err)
			}
		}
		if times[i] = time.Since(began); found != writeEvents {
			r.t.Errorf("%d events have the correlation id %s, want %d", found, q.Correlation, writeEvents)
		}
	}
	return fmt.Sprintf("median %v; %v of the node's processor time each", percentile(times, 50), (r.processorTime()-before)/time.Duration(len(times)))
}

// awaitSecond waits until the second node votes, or done holds for it.
func (r *run) awaitSecond(done func(wire.NodeStatus) bool) wire.NodeStatus {
	for {
		if nodes := r.status().Nodes; len(nodes) == 2 && (done(nodes[1]) || nodes[1].Role == "voter") {
			return nodes[1]
		}
		select {
		case <-r.nodes.Exited(1):
			r.t.Fatal("the second node has ended")
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func (r *run) beginJoin() string {
	r.nodes.Join(flags...)
	second := r.awaitSecond(func(n wire.NodeStatus) bool { return n.Copied > n.CopyBytes/5 })
	if second.Role == "voter" {
		return "the store is too small to need a copy"
	}
	r.nodes.Kill(1)
	return fmt.Sprintf("%d of %d MB were sent", second.Copied/1e6, second.CopyBytes/1e6)
}

func (r *run) finishJoin() string {
	if len(r.nodes.Nodes()) == 1 {
		r.nodes.Rejoin(1, r.nodes.Address(0), flags...)
	}
	var size uint64
	r.awaitSecond(func(n wire.NodeStatus) bool {
		if n.Copied > 0 {
			size = n.CopyBytes
		}
		return false
	})
	copies := strings.Count(r.nodes.Log(1), `msg="reopening the replica"`)
	if copies > 1 {
		r.t.Errorf("the second node needed %d complete copies", copies)
	}
	return fmt.Sprintf("voter after %d copy of %d MB", copies, size/1e6)
}

func (r *run) backup(again bool, args ...string) string {
	const compactionBytes = 256 << 20 // one compaction may rewrite all of a small store
	var taken struct{ Copied, Shared int64 }
	out := r.command(append([]string{"backup", "create", r.backups}, args...)...)
	if err := json.Unmarshal([]byte(out), &taken); err != nil || again && taken.Copied > max(taken.Shared, compactionBytes) {
		r.t.Errorf("the backup printed %s (%v); a further one should share most of its files", out, err)
	}
	return fmt.Sprintf("%d MB copied, %d MB shared", taken.Copied/1e6, taken.Shared/1e6)
}

func (r *run) delete(streams int64) string {
	const deleters = 64
	parallel(deleters, func(i int) {
		for n := int64(10 * i); n < streams; n += 10 * deleters {
			if _, err := r.db.Change(r.t.Context(), streamName(n), firn.Exists, firn.Delete{}); err != nil {
				r.t.Errorf("delete: %v", err)
			}
		}
	})
	return fmt.Sprint(streams/10, " streams")
}

func (r *run) stop(node int) {
	memory, began := r.nodes.Memory(node), time.Now()
	status, log := r.nodes.Stop(node)
	fmt.Printf("| stop node %d | %v | | | | | memory %v |\n", node+1, time.Since(began).Round(time.Second), memory)
	if status != 0 || memory.Peak > memoryBytes {
		r.t.Errorf("node %d ended with status %d, and had %v of memory", node+1, status, memory)
	}
	if os.Getenv("FIRN_LARGE_LOGS") != "" {
		r.t.Log(log)
	}
}
