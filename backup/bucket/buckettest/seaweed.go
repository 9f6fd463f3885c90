package buckettest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/firndb/firn/internal/testing/testenv"
)

// ReaderKey may only read and list on SeaweedFS. Its secret is [SecretKey].
const ReaderKey = "test-reader-key"

const seaweedUsers = `{"identities": [
	{"name": "writer", "credentials": [{"accessKey": %[1]q, "secretKey": %[3]q}], "actions": ["Admin", "Read", "List", "Write"]},
	{"name": "reader", "credentials": [{"accessKey": %[2]q, "secretKey": %[3]q}], "actions": ["Read", "List"]}]}`

// Seaweed runs the weed command on loopback until the test ends, with the empty bucket [Name]. It
// returns the endpoint, and a client that may change the bucket's settings.
func Seaweed(t testing.TB) (string, *minio.Client) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	users := filepath.Join(dir, "users.json")
	must(os.WriteFile(users, fmt.Appendf(nil, seaweedUsers, AccessKey, ReaderKey, SecretKey), 0o600))
	args := []string{
		"-logtostderr", "server", "-dir=" + dir, "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
		"-master.volumeSizeLimitMB=1024", "-volume.max=100", "-s3", "-s3.config=" + users, "-s3.port.iceberg=0",
	}
	var address string // the last is that of S3
	for _, part := range []string{"master", "volume", "filer", "s3"} {
		for _, flag := range []string{".port.grpc", ".port"} {
			address = testenv.Address(t)
			args = append(args, "-"+part+flag+"="+strings.TrimPrefix(address, "127.0.0.1:"))
		}
	}
	log, err := os.Create(filepath.Join(dir, "weed.log"))
	must(err)
	defer log.Close()
	weed := exec.Command("weed", append(args, "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock")...)
	weed.Dir, weed.Stderr = dir, log
	must(weed.Start())
	t.Cleanup(func() {
		_ = weed.Process.Kill()
		_ = weed.Wait()
	})

	admin, err := minio.New(address, &minio.Options{Creds: credentials.NewStaticV4(AccessKey, SecretKey, ""), Region: "us-east-1", MaxRetries: 1})
	must(err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	// S3 answers before a volume takes data. And once the first object has made a volume, the master
	// of version 4.18 warms up: it holds or refuses the next objects for up to 20 seconds.
	for stored := 0; stored < 2; time.Sleep(100 * time.Millisecond) {
		_ = admin.MakeBucket(ctx, Name, minio.MakeBucketOptions{})
		if _, err = admin.PutObject(ctx, Name, "ready", strings.NewReader("ready"), 5, minio.PutObjectOptions{}); err == nil {
			stored++
		} else if ctx.Err() != nil {
			said, _ := os.ReadFile(log.Name())
			t.Fatalf("SeaweedFS does not take objects: %v\n%s", err, said)
		}
	}
	must(admin.RemoveObject(ctx, Name, "ready", minio.RemoveObjectOptions{}))
	return "http://" + address, admin
}
