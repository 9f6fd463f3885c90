//go:build integration

package web_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

func TestLimitsOverHTTP2(t *testing.T) {
	t.Parallel()
	const stall = time.Second
	certified := httptest.NewUnstartedServer(nil) // for its certificate, and a client that trusts it
	certified.EnableHTTP2 = true
	certified.StartTLS()
	defer certified.Close()
	client := certified.Client()
	client.Transport.(*http.Transport).HTTP2 = &http.HTTP2Config{MaxReceiveBufferPerStream: 64 << 10}
	d := newDoor(t, web.Options{TLS: certified.TLS, StallTimeout: stall})
	d.fillLarge("a-1", 100, 10_000)
	base := "https://" + d.serve()
	ctx, hangUp := context.WithCancel(t.Context())
	defer hangUp()
	send := func(method, path, accept string, body io.Reader, status int) io.Reader {
		t.Helper()
		request, _ := http.NewRequestWithContext(ctx, method, base+path, body)
		request.Header = http.Header{"Accept": {accept}, "Content-Type": {firn.JSON}}
		r, err := client.Do(request)
		if err != nil || r.ProtoMajor != 2 || r.StatusCode != status {
			t.Fatalf("%s %s: got %+v, %v; want %d over HTTP/2", method, path, r, err, status)
		}
		return r.Body
	}

	idle := send("GET", "/all?from=end", "text/event-stream", nil, 200)
	unread := send("GET", "/all", "*/*", nil, 200)
	d.awaitRequests(1)
	if _, err := io.ReadAll(unread); err == nil {
		t.Error("an answer that was cut off looks complete")
	}
	silent, _ := io.Pipe()
	defer silent.Close()
	send("POST", "/streams/b?type=T", "*/*", silent, 408)
	send("POST", "/streams/b?type=T", "*/*", strings.NewReader(strings.Repeat("1", 5<<20)), 413)

	// The subscription has been idle for longer than a write may take.
	send("POST", "/streams/b?type=Late", "*/*", strings.NewReader("{}"), 201)
	for seen := new(strings.Builder); !strings.Contains(seen.String(), "Late"); {
		if _, err := io.CopyN(seen, idle, 1); err != nil {
			t.Fatalf("an idle subscription has ended after %q: %v", seen, err)
		}
	}
	hangUp()
	d.awaitRequests(0)
}
