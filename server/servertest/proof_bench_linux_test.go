package servertest_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testenv"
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
		cmd, began := exec.Command(servertest.Binary(b), append(args, "--addr", node.Addresses)...), time.Now()
		if err := cmd.Run(); err != nil {
			b.Fatalf("firn %v: %v", args, err)
		}
		seconds[name] += time.Since(began).Seconds()
		peakMiB[name] = max(peakMiB[name], float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024)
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
