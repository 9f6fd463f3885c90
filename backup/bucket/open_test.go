//go:build integration

package bucket_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

func TestURLs(t *testing.T) {
	buckettest.UseTestKeys(t)
	const endpoint, secret = "http://127.0.0.1:1", buckettest.SecretKey
	for url, want := range map[string]string{
		"s3://firn": "s3://firn", "s3://firn/": "s3://firn", "S3://firn/a/b/": "s3://firn/a/b",
		"file:///a/b/": "file:///a/b", "file:///home/a@b/100%": "file:///home/a@b/100%",
	} {
		if got := open(t, bucket.Options{URL: url}).String(); got != want || !bucket.IsURL(url) {
			t.Errorf("%s is %s, want %s", url, got, want)
		}
	}
	for _, c := range []struct{ url, endpoint, words string }{
		{"gs://firn", "", "S3 API"},
		{"s3:/firn", "", "s3://BUCKET/PREFIX"},
		{"s3://", endpoint, "bucket name"},
		{"s3://localhost:9000/firn", endpoint, "--bucket-endpoint"},
		{"s3://firn/a/../b", endpoint, "prefix"},
		{"s3://id:" + secret + "/x@firn/shop", endpoint, "must not include credentials"},
		{"https://id:" + secret + "@host/firn", "", "must not include credentials"},
		{"s3://firn/shop?secret=" + secret, endpoint, "parameters"},
		{"s3://firn", "http://id:" + secret + "@127.0.0.1:1", "must not include credentials"},
		{"s3://firn", "127.0.0.1:1", "http://HOST:PORT"},
		{"s3://firn", endpoint + "/firn", "without the bucket name"},
		{"file://backups", "", "three slashes"},
		{"file:///backups", endpoint, "no endpoint"},
	} {
		_, err := bucket.Open(bucket.Options{URL: c.url, Endpoint: c.endpoint})
		wantError(t, err, firn.ErrInvalid, c.words)
		if !bucket.IsURL(c.url) {
			t.Errorf("%s would be a path", c.url)
		}
	}
	for _, path := range []string{"", "backups", "/a/b", "./s3://x", `C:\backups`, "C://backups"} {
		if bucket.IsURL(path) {
			t.Errorf("%q is no URL", path)
		}
	}
}

func write(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	must(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}
