//go:build integration

package bucket_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
)

var patient = bucket.Retry{For: time.Minute}

func TestEveryCallSurvivesABadNetwork(t *testing.T) {
	data := random(300000)
	for _, keyFile := range []string{"", buckettest.KeyFile(t)} {
		o := mock(t, flaky(buckettest.FakeS3(t)).ServeHTTP)
		o.KeyFile, o.Retry = keyFile, patient
		b := open(t, o)
		put(t, b, "a", data)
		wantObject(t, b, "a", data)
		for _, offset := range []int{1, 250000} {
			got, err := getRange(t.Context(), b, "a", offset, 100000)
			if err != nil || !bytes.Equal(got, data[offset:min(offset+100000, len(data))]) {
				t.Errorf("from %d: %d bytes, %v", offset, len(got), err)
			}
		}
		wantNames(t, b, "", "", "a")
		must(t, b.Delete(t.Context(), "a"))
		wantNames(t, b, "", "")
	}
}

func TestStalledDownloadResumes(t *testing.T) {
	data := random(200000)
	for _, then := range []string{"ranges", "no ranges", "replaced"} {
		o := mock(t, func(w http.ResponseWriter, r *http.Request) {
			resumes := r.Header.Get("Range") != ""
			w.Header().Set("ETag", `"1"`)
			switch {
			case !resumes:
				w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
				w.Header().Set("Content-Length", fmt.Sprint(len(data)))
				_, _ = w.Write(data[:100000])
				<-r.Context().Done()
				return
			case then == "no ranges":
				r.Header.Del("Range")
			case then == "replaced":
				w.Header().Set("ETag", `"2"`)
			}
			http.ServeContent(w, r, "", time.Now(), bytes.NewReader(data))
		})
		b, err := bucket.OpenS3("firn", o.Endpoint, 200*time.Millisecond, patient)
		must(t, err)
		if then == "replaced" {
			_, err := get(t.Context(), b, "a")
			wantError(t, err, firn.ErrUnavailable, "replaced")
		} else {
			wantObject(t, b, "a", data)
		}
	}
}

// A proxy answers with a 404 of its own while it has no route to the server.
func TestAProxysNotFoundIsRetried(t *testing.T) {
	var failures atomic.Int32
	server := buckettest.FakeS3(t)
	o := mock(t, func(w http.ResponseWriter, r *http.Request) {
		if failures.Add(-1) >= 0 || r.URL.Path == "/firn/shop/absent" {
			http.NotFound(w, r)
			return
		}
		server.ServeHTTP(w, r)
	})
	o.Retry = patient
	b, data := open(t, o), random(10)
	wantNames(t, b, "", "")
	for _, n := range []int32{1, 2} {
		failures.Store(n)
		put(t, b, "a", data)
		failures.Store(n)
		wantObject(t, b, "a", data)
		failures.Store(n)
		wantNames(t, b, "", "", "a")
	}
	if _, err := b.Get(t.Context(), "absent"); !errors.Is(err, firn.ErrNotFound) {
		t.Errorf("an object that is not listed either: %v", err)
	}
}
