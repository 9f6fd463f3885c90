//go:build integration

package servertest_test

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/openfiles"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

func TestConnectionsAreLimitedByOpenFiles(t *testing.T) {
	t.Parallel()
	const openFiles = 300
	c := servertest.StartInMemory(t, 1, func(_ int, c *server.Config) { c.OpenFiles = openFiles })
	db := c.Dial()
	web := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	get := func(path string) (int, string) {
		response, err := web.Get("http://" + c.HTTP(0) + path)
		if err != nil {
			return 0, err.Error()
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		return response.StatusCode, string(body)
	}
	answers := func(path string, status int, part string) {
		t.Helper()
		testenv.Await(t, path+" says "+part, func() bool {
			got, text := get(path)
			return got == status && strings.Contains(text, part)
		})
	}
	shares := openfiles.Divide(openFiles)
	var streams []net.Conn
	for range shares.Clients + 2*shares.Excess {
		conn, err := net.Dial("tcp", c.HTTP(0))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if streams = append(streams, conn); len(streams) <= shares.Clients { // the others say nothing
			_, _ = io.WriteString(conn, "GET /all HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n")
		}
	}
	answers("/health/ready", http.StatusOK, "refuses new connections")
	answers("/v1/head", http.StatusServiceUnavailable, "open file limit")
	testenv.AwaitSuccess(t, "the status", func() error {
		status, err := client.Dial(t.Context(), c.Address(0), client.Options{Name: wire.StatusClient})
		if err != nil {
			return err
		}
		defer status.Close()
		_, err = status.Status(t.Context(), "")
		return err
	})
	testenv.Await(t, "another client is refused", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		refused, err := client.Dial(ctx, c.Address(0), client.Options{Timeout: 300 * time.Millisecond})
		if err == nil {
			t.Fatalf("it was admitted; closing it: %v", refused.Close())
		}
		return strings.Contains(err.Error(), "open file limit")
	})
	if _, err := db.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "T"})); err != nil {
		t.Errorf("a client that was there before: %v", err)
	}
	for _, conn := range streams {
		_ = conn.Close()
	}
	answers("/v1/head", http.StatusOK, "position")
}
