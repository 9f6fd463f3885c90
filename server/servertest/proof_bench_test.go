//go:build integration

package servertest_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// BenchmarkProofs seals and checks a store of FIRN_PROOF_EVENTS events, in turns with two ways to read
// them all. The node and each command are processes of their own.
func BenchmarkProofs(b *testing.B) {
	events := testenv.Count(b, "FIRN_PROOF_EVENTS", 300_000)
	node := servertest.Spawn(b, 1)
	db := servertest.Dial(b, node.Addresses, client.Options{})
	fillInterleaved(b, db, events)

	seconds, peakMiB := map[string]float64{}, map[string]float64{}
	run := func(name string, args ...string) {
		began := time.Now()
		peak := runForPeak(b, append(args, "--addr", node.Addresses))
		seconds[name] += time.Since(began).Seconds()
		peakMiB[name] = max(peakMiB[name], float64(peak)/(1<<20))
	}
	for b.Loop() {
		began := time.Now()
		for _, err := range db.Read(b.Context(), firn.Query{All: true, System: true, Raw: true}) {
			if err != nil {
				b.Fatal(err)
			}
		}
		seconds["client"] += time.Since(began).Seconds()
		dir := filepath.Join(b.TempDir(), "audit")
		run("read", "read", "--all", "--system", "--raw")
		run("create", "proof", "create", dir, "--name", "bench")
		run("seal", "proof", "seal", dir)
		run("check", "proof", "check", dir)
	}
	for _, name := range []string{"client", "read", "seal", "check"} {
		b.ReportMetric(float64(events*b.N)/seconds[name], name+"-events/s")
	}
	b.ReportMetric(peakMiB["seal"], "seal-MiB")
	b.ReportMetric(peakMiB["check"], "check-MiB")
}

// runForPeak runs a command, and returns the most memory that it held. The kernel's account of a
// finished process would include that of its parent.
func runForPeak(b *testing.B, args []string) (peak uint64) {
	cmd, ended := exec.Command(servertest.Binary(b), args...), make(chan error)
	if err := cmd.Start(); err != nil {
		b.Fatal(err)
	}
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case err := <-ended:
			if err != nil {
				b.Fatalf("firn %v: %v", args, err)
			}
			return peak
		case <-time.After(50 * time.Millisecond):
			peak = max(peak, servertest.MemoryOf(cmd.Process).Peak)
		}
	}
}

// fillInterleaved appends events of about 180 bytes with a tag, to streams that get 20 each.
func fillInterleaved(b *testing.B, db firn.Store, events int) {
	rng := rand.New(rand.NewPCG(1, 1))
	for left := events; left > 0; left -= 1000 {
		writes := make([]firn.Write, min(left, 1000))
		for i := range writes {
			order := rng.IntN(events/20 + 1)
			data := fmt.Appendf(nil, `{"name":"Customer %d","cents":%d,"note":"`, order, rng.IntN(100_000))
			for range 8 {
				data = fmt.Appendf(data, "%016x", rng.Uint64())
			}
			draft := firn.Draft{Type: "OrderPlaced", Tags: []string{fmt.Sprint("customer:", order%1000)}, Data: append(data, `"}`...)}
			writes[i] = firn.To(fmt.Sprint("order-", order), firn.Any, draft)
		}
		if _, err := db.Append(b.Context(), writes...); err != nil {
			b.Fatal(err)
		}
	}
}
