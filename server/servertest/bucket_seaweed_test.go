//go:build integration && buckets

package servertest_test

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func TestAllNodesLostWithSeaweed(t *testing.T) {
	buckettest.UseTestKeys(t)
	endpoint, _ := buckettest.Seaweed(t)
	loseAllNodes(t, endpoint, testenv.Long(), "--bucket-key", buckettest.KeyFile(t))
}

// BenchmarkBucket measures what the continuous backup costs. Run it with -benchtime 1x.
func BenchmarkBucket(b *testing.B) {
	buckettest.UseTestKeys(b)
	endpoint, _ := buckettest.Seaweed(b)
	keyFile := buckettest.KeyFile(b)
	spawn := func(b *testing.B, endpoint string) *servertest.Processes {
		if endpoint == "" {
			return servertest.Spawn(b, 3)
		}
		return servertest.Spawn(b, 3, "--bucket", fmt.Sprint("s3://firn/", firn.NewID()), "--bucket-endpoint", endpoint, "--bucket-key", keyFile)
	}
	b.Run("rate", func(b *testing.B) {
		var without, with, ratios []float64
		for range 5 {
			off, on := appendRate(b, spawn(b, "")), appendRate(b, spawn(b, endpoint))
			b.Logf("%.0f events a second without the bucket, %.0f with it", off, on)
			without, with, ratios = append(without, off), append(with, on), append(ratios, on/off)
		}
		b.ReportMetric(median(without), "events/s-without")
		b.ReportMetric(median(with), "events/s-with")
		b.ReportMetric(100*median(ratios), "%-kept")
	})
	b.Run("lag", func(b *testing.B) {
		front := newBucketFront(b, endpoint)
		reportLags(b, front, steadyLoad(b, spawn(b, front.endpoint)))
	})
	b.Run("memory-without", func(b *testing.B) { steadyLoad(b, spawn(b, "")) })
}

// appendRate returns how many single appends a second a cluster takes from 256 clients, and kills it.
func appendRate(b *testing.B, p *servertest.Processes) float64 {
	defer p.KillAll()
	w := startWriters(b, p.Dial(), 256, 1, 0)
	defer w.stop()
	time.Sleep(time.Second)
	before, began := len(w.all()), time.Now()
	time.Sleep(4 * time.Second)
	return float64(len(w.all())-before) / time.Since(began).Seconds()
}

// steadyLoad appends 20,000 events a second for a minute, and reports the leader's memory meanwhile.
func steadyLoad(b *testing.B, p *servertest.Processes) []acknowledgement {
	db := p.Dial()
	leader := p.Leader(b.Context(), db)
	w, began := startWriters(b, db, 32, 10, 20000), time.Now()
	for third := 1; third <= 3; third++ {
		most := 0.0
		for ; time.Since(began) < time.Duration(third)*20*time.Second; time.Sleep(time.Second) {
			most = max(most, residentBytes(b, p.HTTP(leader)))
		}
		b.ReportMetric(most/(1<<20), fmt.Sprintf("MiB-by-%ds", third*20))
	}
	w.stop()
	b.ReportMetric(float64(10*len(w.all()))/time.Since(began).Seconds(), "events/s")
	return w.all()
}

// reportLags reports the times from an append's acknowledgement until the bucket has stored it.
func reportLags(b *testing.B, front *bucketFront, appends []acknowledgement) {
	lags := make([]time.Duration, len(appends))
	for i, a := range appends {
		stored, ok := front.storedAt(a.position)
		for ; !ok; stored, ok = front.storedAt(a.position) {
			if time.Since(a.at) > 3*time.Minute {
				b.Fatalf("position %d is not uploaded", a.position)
			}
			time.Sleep(10 * time.Millisecond)
		}
		lags[i] = stored.Sub(a.at)
	}
	b.ReportMetric(median(lags).Seconds(), "s-lag-p50") // which sorts them
	b.ReportMetric(lags[len(lags)*99/100].Seconds(), "s-lag-p99")
	b.ReportMetric(slices.Max(lags).Seconds(), "s-lag-max")
}

var residentMetric = regexp.MustCompile(`(?m)^process_resident_memory_bytes (\S+)$`)

func residentBytes(b *testing.B, address string) float64 {
	answer, err := http.Get("http://" + address + "/metrics")
	if err != nil {
		b.Fatal(err)
	}
	defer answer.Body.Close()
	page, err := io.ReadAll(answer.Body)
	found := residentMetric.FindSubmatch(page)
	if found == nil {
		b.Fatalf("the metrics do not have the node's memory (%v)", err)
	}
	bytes, err := strconv.ParseFloat(string(found[1]), 64)
	if err != nil {
		b.Fatal(err)
	}
	return bytes
}
