//go:build integration

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// TestHealth asks a node with TLS and one without, by address and by setting.
func TestHealth(t *testing.T) {
	t.Parallel()
	answer := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/health/live":
			fmt.Fprintln(w, "live")
		case "/health/ready":
			http.Error(w, "not ready: there is no leader", http.StatusServiceUnavailable)
		}
	})
	plain, secure := httptest.NewServer(answer), httptest.NewTLSServer(answer)
	defer plain.Close()
	defer secure.Close()
	c := newCLI(t)
	for _, node := range []*httptest.Server{plain, secure} {
		addr := node.Listener.Addr().String()
		if out := c.ok("health", addr); out != `{"health":"live","warnings":[]}`+"\n" {
			t.Errorf("%s: %s", node.URL, out)
		}
		c.fails(exitUnavailable, "not ready: there is no leader", "health", addr, "--ready")
		c.env["FIRN_SERVE_HTTP"] = addr
		c.ok("health")
	}
	for _, addr := range []string{"here", "127.0.0.1:", "127.0.0.1:http:", "http://127.0.0.1:7420", "127.0.0.1:7420/metrics"} {
		c.fails(exitUsage, fmt.Sprintf("%q is not a valid address", addr), "health", addr)
	}

	other := httptest.NewServer(http.NotFoundHandler())
	defer other.Close()
	c.fails(exitOther, "is the --http address of a node", "health", strings.TrimPrefix(other.URL, "http://"))
	other.Close()
	r := c.fails(exitUnavailable, "does not respond", "health", strings.TrimPrefix(other.URL, "http://"))
	if strings.Contains(r.err, "https://") {
		t.Errorf("the node has no TLS: %s", r.err)
	}
}
