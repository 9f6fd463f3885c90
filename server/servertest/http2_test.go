//go:build integration

package servertest_test

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestWatchesShareAConnection(t *testing.T) {
	t.Parallel()
	c, a, _ := secured(t, 1)
	ctx, cancel := context.WithTimeout(t.Context(), hangs)
	defer cancel()
	oneConnection := func(config *tls.Config) *http.Transport {
		transport := &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true, MaxConnsPerHost: 1}
		t.Cleanup(transport.CloseIdleConnections)
		return transport
	}
	send := func(by *http.Transport, method, path, body string, status int) io.Reader {
		t.Helper()
		request := succeeds(http.NewRequestWithContext(ctx, method, "https://"+c.HTTP(0)+path, strings.NewReader(body)))(t)
		request.Header.Set("Content-Type", firn.JSON)
		answer := succeeds(by.RoundTrip(request))(t)
		if answer.ProtoMajor != 2 || answer.StatusCode != status {
			t.Fatalf("%s: got %s %s, want %d over HTTP/2", path, answer.Proto, answer.Status, status)
		}
		return answer.Body
	}
	config := a.User("ann")
	ann := oneConnection(config)
	for range 10 {
		send(ann, "POST", "/v1/sql/watch", `{"sql":"SELECT 1"}`, 200)
	}
	send(ann, "POST", "/streams/order-1?type=Placed", "{}", 201)
	if text := succeeds(io.ReadAll(send(ann, "GET", "/streams/order-1", "", 200)))(t); !strings.Contains(string(text), `"actor":"ann"`) {
		t.Errorf("the certificate has not named the actor: %s", text)
	}
	send(oneConnection(&tls.Config{RootCAs: config.RootCAs}), "GET", "/streams/order-1", "", 401)
}
