//go:build integration

package main

import (
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/server"
)

func TestCommandsWaitForTheBucket(t *testing.T) {
	buckettest.UseTestKeys(t)
	var refusals atomic.Int32
	fake := buckettest.FakeS3(t)
	endpoint := buckettest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refusals.Add(-1) >= 0 {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		fake.ServeHTTP(w, r)
	}))
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: "file://" + t.TempDir()}, slog.DiscardHandler)
	o.want(0, "", "append", "a", "--type", "T")
	for _, command := range [][]string{
		{"backup", "create", "s3://firn/shop"},
		{"restore", "s3://firn/shop", "--to", filepath.Join(t.TempDir(), "n1")},
		{"bucket", "verify", "s3://firn/shop"},
		{"bucket", "status", "s3://firn/shop"},
		{"export", "-o", "parquet", "--into", "s3://firn/lake"},
	} {
		refusals.Store(2)
		if r := o.run("", append(command, "--bucket-endpoint", endpoint)...); r.status != 0 || !strings.Contains(r.err, "waiting for the bucket") {
			t.Errorf("%v: %+v", command, r)
		}
	}
	refusals.Store(1000)
	if r := o.run("", "backup", "list", "s3://firn/shop", "--bucket-endpoint", endpoint, "--timeout", "50ms"); r.status != 5 || !strings.Contains(r.err, "tried for 50ms") {
		t.Errorf("with --timeout: %+v", r)
	}
}
