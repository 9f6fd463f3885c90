//go:build integration && buckets

package bucket_test

import (
	"bytes"
	"os/exec"
	"testing"
	"time"

	"github.com/minio/minio-go/v7/pkg/lifecycle"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

func TestSeaweed(t *testing.T) {
	buckettest.UseTestKeys(t)
	endpoint, admin := buckettest.Seaweed(t)
	conformS3(t, endpoint)
	shop := bucket.Options{URL: "s3://firn/shop", Endpoint: endpoint}

	for _, variable := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"} {
		t.Run("wrong "+variable, func(t *testing.T) {
			t.Setenv(variable, buckettest.SecretKey+"-wrong")
			for _, err := range everyCall(t.Context(), open(t, shop)) {
				wantError(t, err, firn.ErrUnauthenticated, variable)
			}
		})
	}
	t.Run("only reading", func(t *testing.T) {
		put(t, open(t, shop), "a", []byte("a"))
		t.Setenv("AWS_ACCESS_KEY_ID", buckettest.ReaderKey)
		b := open(t, shop)
		wantError(t, b.Put(t.Context(), "a", bytes.NewReader(random(100)), 100), firn.ErrForbidden, "s3:PutObject")
		wantError(t, b.Delete(t.Context(), "a"), firn.ErrForbidden, "s3:DeleteObject")
		wantObject(t, b, "a", []byte("a"))
	})
	t.Run("rules", func(t *testing.T) {
		rule := lifecycle.Rule{ID: "tidy", Status: "Enabled", RuleFilter: lifecycle.Filter{Prefix: "shop/"}, Expiration: lifecycle.Expiration{Days: 7}}
		must(t, admin.SetBucketLifecycle(t.Context(), buckettest.Name, &lifecycle.Configuration{Rules: []lifecycle.Rule{rule}}))
		must(t, admin.EnableVersioning(t.Context(), buckettest.Name))
		want := bucket.Rules{Expiry: `the lifecycle rule "tidy" deletes objects after 7 days`, Versioned: true}
		if rules, err := open(t, shop).Rules(t.Context()); err != nil || rules != want {
			t.Errorf("rules %+v, %v", rules, err)
		}
	})
}

func TestAgeCommandDecrypts(t *testing.T) {
	keyFile, stored, data := buckettest.KeyFile(t), buckettest.NewMemory(time.Now), random(200000)
	put(t, withKey(t, stored, keyFile), "a", data)
	object, err := get(t.Context(), stored, "a")
	must(t, err)
	age := exec.Command("age", "--decrypt", "--identity", keyFile)
	var said bytes.Buffer
	age.Stdin, age.Stderr = bytes.NewReader(object), &said
	if got, err := age.Output(); err != nil || !bytes.Equal(got, data) {
		t.Errorf("age gave %d bytes, %v\n%s", len(got), err, &said)
	}
}
