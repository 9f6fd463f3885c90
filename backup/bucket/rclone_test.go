//go:build integration && buckets

package bucket_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
)

// rclone has its own ideas of start-after, and answers a request for lifecycle rules with a listing.
func TestRclone(t *testing.T) {
	buckettest.UseTestKeys(t)
	dir, address := t.TempDir(), testenv.Address(t)
	must(t, os.Mkdir(filepath.Join(dir, buckettest.Name), 0o700))
	rclone := exec.Command("rclone", "serve", "s3", dir, "--config=", "--addr="+address, "--auth-key="+buckettest.AccessKey+","+buckettest.SecretKey)
	must(t, rclone.Start())
	t.Cleanup(func() {
		_ = rclone.Process.Kill()
		_ = rclone.Wait()
	})
	b := open(t, bucket.Options{URL: "s3://firn", Endpoint: "http://" + address})
	testenv.Await(t, "rclone to answer", func() bool {
		_, err := list(t.Context(), b, "", "")
		return err == nil
	})
	conformS3(t, "http://"+address)
}
