//go:build integration

package servertest_test

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
)

// bucketFront is a proxy between nodes and an S3 server. It sees what is uploaded, and can fail.
type bucketFront struct {
	endpoint string
	proxy    *httputil.ReverseProxy

	away     atomic.Bool  // every connection is dropped
	holdFile atomic.Int32 // the upload of a base's file with this number is never answered
	files    atomic.Int32 // uploads of such files that have begun
	bases    atomic.Int32 // manifests that are stored

	mu      sync.Mutex
	uploads []reached // of the log
}

// reached says that an upload or an append had come to a position at some time.
type reached struct {
	position firn.Position
	at       time.Time
}

func newBucketFront(t testing.TB, endpoint string) *bucketFront {
	target, err := url.Parse(endpoint)
	if err != nil {
		t.Fatal(err)
	}
	f := &bucketFront{proxy: httputil.NewSingleHostReverseProxy(target)}
	f.proxy.ModifyResponse = f.note
	f.proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	f.endpoint = buckettest.Serve(t, testenv.BufferRequests(f))
	return f
}

func (f *bucketFront) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if f.away.Load() {
		panic(http.ErrAbortHandler)
	}
	if r.Method == http.MethodPut && strings.Contains(r.URL.Path, "/files/") && f.files.Add(1) == f.holdFile.Load() {
		<-r.Context().Done()
		panic(http.ErrAbortHandler)
	}
	f.proxy.ServeHTTP(w, r)
}

// note reads the names of stored objects, as docs/internals/formats/bucket.md has them.
func (f *bucketFront) note(answer *http.Response) error {
	if answer.Request.Method != http.MethodPut || answer.StatusCode != http.StatusOK {
		return nil
	}
	folder, name := path.Split(answer.Request.URL.Path)
	switch path.Base(folder) {
	case "bases":
		f.bases.Add(1)
	case "log":
		var last, first, position uint64
		if _, err := fmt.Sscanf(name, "%d-%d-%d-", &last, &first, &position); err == nil {
			f.mu.Lock()
			defer f.mu.Unlock()
			f.uploads = append(f.uploads, reached{firn.Position(position), time.Now()})
		}
	}
	return nil
}

// storedAt returns when the log in the bucket first reached a position.
func (f *bucketFront) storedAt(position firn.Position) (time.Time, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, upload := range f.uploads {
		if upload.position >= position {
			return upload.at, true
		}
	}
	return time.Time{}, false
}
