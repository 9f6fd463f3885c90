//go:build integration

package bucket_test

import (
	"bytes"
	"compress/zlib"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"time"

	agetest "c2sp.org/CCTV/age"
	"filippo.io/age"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

const (
	ageChunk       = 64 << 10
	ageSealedChunk = ageChunk + 16
)

// readAgeVector returns the fields of a test vector, and its encrypted file.
func readAgeVector(t *testing.T, name string) (fields map[string][]string, object []byte) {
	text, err := fs.ReadFile(agetest.Vectors, name)
	must(t, err)
	head, object, _ := bytes.Cut(text, []byte("\n\n"))
	fields = map[string][]string{}
	for line := range strings.SplitSeq(string(head), "\n") {
		key, value, _ := strings.Cut(line, ": ")
		fields[key] = append(fields[key], value)
	}
	if fields["compressed"] != nil {
		r, err := zlib.NewReader(bytes.NewReader(object))
		must(t, err)
		object, err = io.ReadAll(r)
		must(t, err)
	}
	return fields, object
}

func TestRangesPassTheVectorsOfAge(t *testing.T) {
	names, err := fs.Glob(agetest.Vectors, "*")
	must(t, err)
	tried := 0
	for _, name := range names {
		fields, object := readAgeVector(t, name)
		if fields["identity"] == nil || fields["armored"] != nil || fields["passphrase"] != nil {
			continue // Firn supports neither armor nor passphrases
		}
		tried++
		stored := buckettest.NewMemory(time.Now)
		put(t, stored, "a", object)
		keys := strings.Join(fields["identity"], "\n")
		b := withKey(t, stored, write(t, keys))
		isValid := fields["expect"][0] == "success"
		released, err := getRange(t.Context(), b, "a", 0, len(object)+1)
		if isRefused := errors.Is(err, firn.ErrDamaged) || errors.Is(err, firn.ErrInvalid); isRefused == isValid {
			t.Errorf("%s: got %v, want %s", name, err, fields["expect"])
		}
		if want := fields["payload"]; want != nil && fmt.Sprintf("%x", sha256.Sum256(released)) != want[0] {
			t.Errorf("%s: the %d bytes that were released are not the payload", name, len(released))
		}
		identities, err := age.ParseIdentities(strings.NewReader(keys))
		must(t, err)
		_, _, libraryErr := age.DecryptReaderAt(bytes.NewReader(object), int64(len(object)), identities...)
		_, err = getRange(t.Context(), b, "a", 1<<30, 1)
		if (err == nil && libraryErr != nil) || (err != nil && isValid) {
			t.Errorf("%s: after the end: got %v; the library says %v", name, err, libraryErr)
		}
	}
	if tried < 80 {
		t.Errorf("only %d vectors were tried", tried)
	}
}

// A range has the right bytes or fails, and it is short only if the library accepts the object's end.
func TestRangesAgreeWithTheLibrary(t *testing.T) {
	//lint:ignore SA1019 users have such keys
	key, err := age.GenerateX25519Identity() //nolint:staticcheck // as above
	must(t, err)
	stored, data := buckettest.NewMemory(time.Now), random(3*ageChunk)
	b := withKey(t, stored, write(t, key.String()))
	put(t, b, "a", data)
	whole, err := get(t.Context(), stored, "a")
	must(t, err)
	head := whole[:len(whole)-3*ageSealedChunk]
	chunks := slices.Collect(slices.Chunk(whole[len(head):], ageSealedChunk))
	for name, object := range map[string][]byte{
		"intact":              whole,
		"without a byte":      whole[:len(whole)-1],
		"without a chunk":     slices.Concat(head, chunks[0], chunks[1]),
		"without any chunk":   head,
		"with another byte":   slices.Concat(whole, []byte{0}),
		"with another chunk":  slices.Concat(whole, chunks[2]),
		"with swapped chunks": slices.Concat(head, chunks[0], chunks[2], chunks[1]),
	} {
		put(t, stored, "a", object)
		_, _, libraryErr := age.DecryptReaderAt(bytes.NewReader(object), int64(len(object)), key)
		for _, offset := range []int{0, ageChunk - 1, ageChunk, 2 * ageChunk, 3*ageChunk - 1, 3 * ageChunk, 9 * ageChunk} {
			for _, length := range []int{1, ageChunk + 1, 4 * ageChunk} {
				got, err := getRange(t.Context(), b, "a", offset, length)
				want := data[min(offset, len(data)):min(offset+length, len(data))]
				isRight := err == nil && bytes.Equal(got, want)
				if libraryErr != nil {
					isRefused := errors.Is(err, firn.ErrDamaged) && bytes.HasPrefix(want, got)
					isRight = isRefused || (isRight && len(got) == length)
				}
				if !isRight {
					t.Errorf("%s, %d bytes from %d: got %d bytes, %v; the library says %v", name, length, offset, len(got), err, libraryErr)
				}
			}
		}
	}
}

func TestTheLargestRangesDoNotOverflow(t *testing.T) {
	const largest = 1 << 60
	b := withKey(t, buckettest.NewMemory(time.Now), buckettest.KeyFile(t))
	put(t, b, "a", []byte("order"))
	for offset, want := range map[int64]string{1: "rder", largest: ""} {
		r, err := b.GetRange(t.Context(), "a", offset, largest)
		must(t, err)
		if got, err := io.ReadAll(r); err != nil || string(got) != want {
			t.Errorf("from %d: got %q, %v", offset, got, err)
		}
		must(t, r.Close())
	}
}
