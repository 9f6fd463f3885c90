//go:build integration

package bucket_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"
	"golang.org/x/text/encoding/unicode"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

func TestWrongKeys(t *testing.T) {
	stored := buckettest.NewMemory(time.Now)
	plain, first, second := withKey(t, stored, ""), withKey(t, stored, buckettest.KeyFile(t)), withKey(t, stored, buckettest.KeyFile(t))
	put(t, plain, "plain", []byte("an order"))
	put(t, first, "encrypted", []byte("an order"))
	_, err := get(t.Context(), first, "plain")
	wantError(t, err, firn.ErrInvalid, "plain is not encrypted")
	_, err = get(t.Context(), plain, "encrypted")
	wantError(t, err, firn.ErrInvalid, "pass its key")
	_, err = get(t.Context(), second, "encrypted")
	wantError(t, err, firn.ErrInvalid, "another key")
	_, err = getRange(t.Context(), first, "plain", 1, 1)
	wantError(t, err, firn.ErrInvalid, "plain is not encrypted")
	_, err = getRange(t.Context(), second, "encrypted", 1, 1)
	wantError(t, err, firn.ErrInvalid, "another key")
	if object, err := get(t.Context(), stored, "encrypted"); err != nil || bytes.Contains(object, []byte("order")) {
		t.Errorf("stored is %q, %v", object, err)
	}
}

func TestDamagedObjects(t *testing.T) {
	stored := buckettest.NewMemory(time.Now)
	keyFile := buckettest.KeyFile(t)
	b := withKey(t, stored, keyFile)
	put(t, b, "a", random(2*65536))
	whole, err := get(t.Context(), stored, "a")
	must(t, err)
	read := func(object []byte) error {
		put(t, stored, "a", object)
		_, err := get(t.Context(), b, "a")
		if part, rangeErr := getRange(t.Context(), withKey(t, stored, keyFile), "a", 1, 3*65536); rangeErr == nil {
			t.Errorf("a range of %d damaged bytes has %d bytes", len(object), len(part))
		}
		return err
	}
	places := []int{len(whole) - 1, len(whole) - 16, len(whole) - 65552, 40000} // the third is between two pages
	for at := range 200 {
		places = append(places, at)
	}
	for _, at := range places {
		wantError(t, read(whole[:at]), firn.ErrDamaged, "/a is corrupt")
		flipped := slices.Clone(whole)
		flipped[at] ^= 1
		inWrappedKey := at > bytes.IndexByte(whole, '\n') && at < bytes.Index(whole, []byte("\n---"))
		if err := read(flipped); inWrappedKey && errors.Is(err, firn.ErrInvalid) {
			wantError(t, err, firn.ErrInvalid, "header is corrupt") // no reader can tell this from another key
		} else {
			wantError(t, err, firn.ErrDamaged)
		}
	}
	put(t, stored, "a", append(whole, 0))
	_, err = get(t.Context(), b, "a")
	wantError(t, err, firn.ErrDamaged)
}

func TestAnEncryptedRangeTakesOneRoundTrip(t *testing.T) {
	hybrid, err := age.GenerateHybridIdentity() // which has the longest header
	must(t, err)
	synctest.Test(t, func(t *testing.T) {
		stored, data := buckettest.NewMemory(time.Now), random(5*65536)
		b := withKey(t, stored, write(t, hybrid.String()))
		put(t, b, "a", data)
		stored.SetFault(func(_, _ string) error { time.Sleep(time.Second); return nil })
		for _, requests := range []int{2, 1} {
			begun, calls := time.Now(), stored.Calls()
			got, err := getRange(t.Context(), b, "a", 100_000, 100_000)
			if took, calls := time.Since(begun), stored.Calls()-calls; err != nil || !bytes.Equal(got, data[100_000:200_000]) || took != time.Second || calls != requests {
				t.Errorf("%d bytes in %d requests and %v of virtual time, %v", len(got), calls, took, err)
			}
		}
	})
}

func TestKeyFiles(t *testing.T) {
	//lint:ignore SA1019 users have such keys
	old, err := age.GenerateX25519Identity() //nolint:staticcheck // as above
	must(t, err)
	hybrid, err := age.GenerateHybridIdentity()
	must(t, err)
	key, stored := old.String(), buckettest.NewMemory(time.Now)
	put(t, withKey(t, stored, write(t, key)), "old", []byte("1"))

	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("# key\r\n" + key + "\r\n")
	must(t, err)
	for _, text := range []string{"# created: today\n# public key: age1\n" + key + "\n", "\ufeff" + key + "\r\n\r\n", "# a\r  " + key + "\t# shop", utf16} {
		wantObject(t, withKey(t, stored, write(t, text)), "old", []byte("1"))
	}

	rotated := withKey(t, stored, write(t, hybrid.String()+"\n"+key))
	put(t, rotated, "new", []byte("2"))
	wantObject(t, rotated, "old", []byte("1"))
	wantObject(t, withKey(t, stored, write(t, hybrid.String())), "new", []byte("2"))

	for file, words := range map[string]string{
		write(t, ""): "holds no key", write(t, old.Recipient().String()): "public key", write(t, key+"\n"+key[:50]): "line 2",
		write(t, "-----BEGIN AGE ENCRYPTED FILE-----"): "age -d", write(t, buckettest.SecretKey): "age-keygen",
		t.TempDir(): "cannot read", t.TempDir() + "/none": "cannot read", key: "path of a key file",
	} {
		_, err := bucket.WithKey(stored, file)
		wantError(t, err, firn.ErrInvalid, words)
	}
}

// sink reads what is put, and keeps nothing.
type sink struct{ bucket.Bucket }

func (sink) Put(_ context.Context, _ string, body io.ReaderAt, size int64) error {
	_, err := io.CopyN(io.Discard, io.NewSectionReader(body, 0, size), size)
	return err
}

func TestEncryptingAFileTakesLittleMemory(t *testing.T) {
	const size = 32 << 20
	b := withKey(t, sink{}, buckettest.KeyFile(t))
	body, err := os.Open(write(t, strings.Repeat("x", size)))
	must(t, err)
	defer body.Close()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	must(t, b.Put(t.Context(), "a", body, size))
	runtime.ReadMemStats(&after)
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 1<<20 {
		t.Errorf("%d bytes were allocated", allocated)
	}
}
