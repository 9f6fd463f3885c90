//go:build integration

package console

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

func TestReadsOutlastAnElection(t *testing.T) {
	for outage, answered := range map[time.Duration]bool{time.Second: true, time.Minute: false} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			api := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if time.Since(start) < outage {
					http.Error(w, `{"kind":"unavailable","detail":"no leader"}`, http.StatusServiceUnavailable)
					return
				}
				io.WriteString(w, "{}")
			})
			_, err := get[jsonapi.Head](&visit{api: api, r: httptest.NewRequest("GET", "/", nil)}, "/v1/head")
			if (err == nil) != answered {
				t.Errorf("after an outage of %v: %v", outage, err)
			}
		})
	}
}
