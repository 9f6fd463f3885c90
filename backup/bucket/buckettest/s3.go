package buckettest

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// The bucket and the keys of every S3 server in tests.
const (
	Name      = "firn"
	AccessKey = "test-access-key"
	SecretKey = "test-secret-key"
)

// UseTestKeys gives this process and its children the keys above, and hides the machine's own
// settings and roles of AWS.
func UseTestKeys(t testing.TB) {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	none := filepath.Join(t.TempDir(), "none")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", none)
	t.Setenv("AWS_CONFIG_FILE", none)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_ACCESS_KEY_ID", AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", SecretKey)
}

// FakeS3 returns gofakes3 with the empty bucket [Name]. It does not check signatures.
func FakeS3(t testing.TB) http.Handler {
	t.Helper()
	backend := s3mem.New()
	if err := backend.CreateBucket(Name); err != nil {
		t.Fatal(err)
	}
	return gofakes3.New(backend).Server()
}

// Serve serves a handler on loopback until the test ends, and returns its endpoint.
func Serve(t testing.TB, handler http.Handler) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

// KeyFile returns a file with a new key.
func KeyFile(t testing.TB) string {
	t.Helper()
	//lint:ignore SA1019 users have such keys
	key, err := age.GenerateX25519Identity() //nolint:staticcheck // as above
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "bucket.key")
	if err := os.WriteFile(file, []byte(key.String()+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
