//go:build integration

package bucket_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

func TestMemory(t *testing.T) {
	conform(t, func(t *testing.T, keyFile string) bucket.Bucket {
		return withKey(t, buckettest.NewMemory(time.Now), keyFile)
	})
}

func TestDirectory(t *testing.T) {
	conform(t, func(t *testing.T, keyFile string) bucket.Bucket {
		return open(t, bucket.Options{URL: "file://" + filepath.Join(t.TempDir(), "my backups"), KeyFile: keyFile})
	})
}

func TestFakeS3(t *testing.T) {
	buckettest.UseTestKeys(t)
	conformS3(t, buckettest.Serve(t, buckettest.FakeS3(t)))
}

func conformS3(t *testing.T, endpoint string) {
	// Each prefix begins with the next one, whose listings must not have its objects.
	length := 30
	conform(t, func(t *testing.T, keyFile string) bucket.Bucket {
		length--
		return open(t, bucket.Options{URL: "s3://firn/a shop/" + strings.Repeat("x", length), Endpoint: endpoint, KeyFile: keyFile})
	})
	t.Run("missing bucket", func(t *testing.T) {
		b := open(t, bucket.Options{URL: "s3://absent/shop", Endpoint: endpoint})
		_, err := list(t.Context(), b, "", "")
		wantError(t, err, firn.ErrInvalid, "absent does not exist")
		_, err = get(t.Context(), b, "a")
		wantError(t, err, firn.ErrInvalid, "absent does not exist")
	})
}

// conform checks what every Bucket promises, with and without a key.
func conform(t *testing.T, empty func(t *testing.T, keyFile string) bucket.Bucket) {
	for sort, keyFile := range map[string]string{"plain": "", "encrypted": buckettest.KeyFile(t)} {
		for name, check := range map[string]func(*testing.T, bucket.Bucket){
			"sizes": checkSizes, "listing": checkListing, "many": checkMany, "delete": checkDelete,
			"short body": checkShortBody, "names": checkNames, "context": checkContext, "ranges": checkRanges,
		} {
			t.Run(sort+"/"+name, func(t *testing.T) { check(t, empty(t, keyFile)) })
		}
	}
}

func checkSizes(t *testing.T, b bucket.Bucket) {
	for _, size := range []int{0, 1, 65535, 65536, 65537, 2 * 65536, 5<<20 + 3} {
		name, data := fmt.Sprintf("sizes/%d", size), random(size+1)
		must(t, b.Put(t.Context(), name, bytes.NewReader(data), int64(size))) // the body is longer
		wantObject(t, b, name, data[:size])
	}
	put(t, b, "sizes/1", []byte("again"))
	wantObject(t, b, "sizes/1", []byte("again"))
	for o, err := range b.List(t.Context(), "sizes/", "sizes/65536") {
		must(t, err)
		if o.Name != "sizes/65537" || o.Bytes < 65537 || o.Bytes > 66000 || time.Since(o.Modified).Abs() > time.Hour {
			t.Errorf("listed %+v", o)
		}
	}
	rules, err := b.Rules(t.Context())
	if err != nil || rules.Expiry != "" || rules.Versioned {
		t.Errorf("rules %+v, %v", rules, err)
	}
}

func checkRanges(t *testing.T, b bucket.Bucket) {
	const chunk = 65536
	for _, size := range []int{0, 5, chunk, 3*chunk + 7} { // under one name, so that what is cached of it is outdated
		data := random(size + 1)[1:]
		put(t, b, "ranges", data)
		for _, offset := range []int{2 * chunk, 0, 1, chunk - 1, chunk, max(size, 1) - 1, size, 9 * chunk} {
			for _, length := range []int{1, chunk, 4 * chunk} {
				got, err := getRange(t.Context(), b, "ranges", offset, length)
				if want := data[min(offset, size):min(offset+length, size)]; err != nil || !bytes.Equal(got, want) {
					t.Errorf("%d bytes from %d of %d: got %d bytes, %v", length, offset, size, len(got), err)
				}
			}
		}
	}
	for _, offset := range []int{0, 2 * chunk} {
		_, err := getRange(t.Context(), b, "none", offset, 1)
		wantError(t, err, firn.ErrNotFound, "none")
	}
	for _, bad := range [][2]int{{-1, 1}, {0, 0}} {
		_, err := getRange(t.Context(), b, "ranges", bad[0], bad[1])
		wantError(t, err, firn.ErrInvalid)
	}
}

func checkListing(t *testing.T, b bucket.Bucket) {
	wantNames(t, b, "", "")
	names := []string{"h/bases/n1/000001.sst", "h/bases/n2/manifest", "h/log/01-02", "h/log/03-04", "h/log/ä +%20&<x>", "h/logs", "i/log/01", "top"}
	for _, name := range slices.Backward(names) {
		put(t, b, name, []byte(name))
		wantObject(t, b, name, []byte(name))
	}
	for _, prefix := range []string{"", "h/", "h/log/", "h/bases/", "h/lo/", "top/", "none/"} {
		for _, after := range append([]string{"", "a", "h/", "h/log/", "h/log/02", "h/c", "z"}, names...) {
			wantNames(t, b, prefix, after, slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return !strings.HasPrefix(name, prefix) || name <= after
			})...)
		}
	}
	for _, err := range b.List(t.Context(), "", "") {
		must(t, err)
		break // the runtime panics if the listing continues
	}
}

// checkMany passes the 1,000 objects that S3 lists or deletes at once.
func checkMany(t *testing.T, b bucket.Bucket) {
	names := make([]string, 1030)
	for i := range names {
		names[i] = fmt.Sprintf("log/%05d", i)
	}
	var writers sync.WaitGroup
	for part := range slices.Chunk(names, 50) {
		writers.Go(func() {
			for _, name := range part {
				if err := b.Put(t.Context(), name, strings.NewReader("x"), 1); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	wantNames(t, b, "log/", names[9], names[10:]...)
	must(t, b.Delete(t.Context(), names[1:]...))
	wantNames(t, b, "", "", names[0])
}

func checkDelete(t *testing.T, b bucket.Bucket) {
	must(t, b.Delete(t.Context()))
	must(t, b.Delete(t.Context(), "never/there"))
	put(t, b, "a/b/1", []byte("1"))
	put(t, b, "a/2", []byte("2"))
	must(t, b.Delete(t.Context(), "a/b/1", "a/missing"))
	wantNames(t, b, "", "", "a/2")
	for _, name := range []string{"a/b/1", "a/2/3"} {
		_, err := get(t.Context(), b, name)
		wantError(t, err, firn.ErrNotFound, name)
	}
	put(t, b, "a/b/1", []byte("back"))
	wantObject(t, b, "a/b/1", []byte("back"))
}

func checkShortBody(t *testing.T, b bucket.Bucket) {
	wantError(t, b.Put(t.Context(), "short", bytes.NewReader(random(65536)), 100000), firn.ErrUnavailable)
	wantNames(t, b, "", "")
}

func checkNames(t *testing.T, b bucket.Bucket) {
	for _, name := range []string{"", "/a", "a/", "a//b", "../a", "a/../../b", ".uploads/a", `a\b`, "a\nb", "\xff"} {
		wantError(t, b.Put(t.Context(), name, strings.NewReader("x"), 1), firn.ErrInvalid)
		wantError(t, b.Delete(t.Context(), name), firn.ErrInvalid)
		_, err := b.Get(t.Context(), name)
		wantError(t, err, firn.ErrInvalid)
	}
	for _, prefix := range []string{"a", "/", "../"} {
		_, err := list(t.Context(), b, prefix, "")
		wantError(t, err, firn.ErrInvalid)
	}
}

func checkContext(t *testing.T, b bucket.Bucket) {
	put(t, b, "a", []byte("a"))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, err := range everyCall(ended, b) {
		wantError(t, err, firn.ErrUnavailable)
	}
	wantObject(t, b, "a", []byte("a"))
}

// everyCall returns the errors of Put, Get, GetRange, List, Delete and Rules.
func everyCall(ctx context.Context, b bucket.Bucket) []error {
	putErr := b.Put(ctx, "a", strings.NewReader("other"), 5)
	_, getErr := get(ctx, b, "a")
	_, listErr := list(ctx, b, "", "")
	_, rulesErr := b.Rules(ctx)
	_, rangeErr := getRange(ctx, b, "a", 1, 1)
	return []error{putErr, getErr, rangeErr, listErr, b.Delete(ctx, "a"), rulesErr}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, o bucket.Options) bucket.Bucket {
	t.Helper()
	b, err := bucket.Open(o)
	must(t, err)
	return b
}

func withKey(t *testing.T, b bucket.Bucket, keyFile string) bucket.Bucket {
	t.Helper()
	b, err := bucket.WithKey(b, keyFile)
	must(t, err)
	return b
}

func random(size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data)
	return data
}

func put(t *testing.T, b bucket.Bucket, name string, data []byte) {
	t.Helper()
	must(t, b.Put(t.Context(), name, bytes.NewReader(data), int64(len(data))))
}

func get(ctx context.Context, b bucket.Bucket, name string) ([]byte, error) {
	r, err := b.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}

func getRange(ctx context.Context, b bucket.Bucket, name string, offset, length int) ([]byte, error) {
	r, err := b.GetRange(ctx, name, int64(offset), int64(length))
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}

func list(ctx context.Context, b bucket.Bucket, prefix, after string) (names []string, _ error) {
	for o, err := range b.List(ctx, prefix, after) {
		if err != nil {
			return nil, err
		}
		names = append(names, o.Name)
	}
	return names, nil
}

func wantObject(t *testing.T, b bucket.Bucket, name string, want []byte) {
	t.Helper()
	if got, err := get(t.Context(), b, name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s has %d bytes, %v; want the %d that were put", name, len(got), err, len(want))
	}
}

func wantNames(t *testing.T, b bucket.Bucket, prefix, after string, want ...string) {
	t.Helper()
	if got, err := list(t.Context(), b, prefix, after); err != nil || !slices.Equal(got, want) {
		t.Errorf("under %q after %q: %q, %v; want %q", prefix, after, got, err, want)
	}
}

// wantError also checks that the message has no secret.
func wantError(t *testing.T, err error, kind firn.Kind, words ...string) {
	t.Helper()
	if e, ok := errors.AsType[*firn.Error](err); !ok || e.Kind != kind {
		t.Errorf("got %v, want an error of kind %v", err, kind)
		return
	}
	for _, word := range words {
		if !strings.Contains(err.Error(), word) {
			t.Errorf("%q lacks %q", err, word)
		}
	}
	if strings.Contains(err.Error(), buckettest.SecretKey) || strings.Contains(err.Error(), "AGE-SECRET-KEY-1") {
		t.Errorf("%q has a secret", err)
	}
}
