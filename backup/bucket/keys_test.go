//go:build integration

package bucket_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

func TestSizeFits(t *testing.T) {
	hybrid, err := age.GenerateHybridIdentity()
	must(t, err)
	stored, hybridFile := buckettest.NewMemory(time.Now), filepath.Join(t.TempDir(), "key")
	must(t, os.WriteFile(hybridFile, []byte(hybrid.String()), 0o600))
	for _, keyFile := range []string{"", buckettest.KeyFile(t), hybridFile} {
		for _, size := range []int64{0, 1, 65536, 65537} {
			put(t, withKey(t, stored, keyFile), "a", random(int(size)))
			object, err := get(t.Context(), stored, "a")
			must(t, err)
			if listed := int64(len(object)); !bucket.SizeFits(size, listed) || bucket.SizeFits(size, listed-1) {
				t.Errorf("with the key %q, %d bytes are stored as %d", keyFile, size, listed)
			}
		}
	}
}
