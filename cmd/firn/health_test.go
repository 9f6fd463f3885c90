//go:build integration

package main

import (
	"bytes"
	"fmt"
	"maps"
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
		c.fails(exitUsage, "names a client port", "health", "--addr", addr)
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

// TestHealthAnswersForNoOtherNode does not run the check, which would reach the default port.
func TestHealthAnswersForNoOtherNode(t *testing.T) {
	t.Parallel()
	c := withContexts(t)
	base := c.env
	for _, test := range []struct{ variable, value, addr, refusal string }{
		{"FIRN_ADDR", "db1:7400", healthAddrDefault, "not db1:7400, which FIRN_ADDR names"},
		{"FIRN_CONTEXT", "", healthAddrDefault, "not p1:1,p2:1, which the context production names"},
		{"FIRN_ADDR", "localhost:7400", healthAddrDefault, ""},
		{"FIRN_CONFIG_DIR", t.TempDir(), healthAddrDefault, ""},
		{"FIRN_SERVE_HTTP", "own:1", "own:1", ""},
	} {
		c.env = maps.Clone(base)
		c.env[test.variable] = test.value
		console := c.console("", new(bytes.Buffer), new(bytes.Buffer))
		addr, err := console.healthAddr(newHealthCommand(console), "")
		if test.refusal == "" && (addr != test.addr || err != nil) || !strings.Contains(fmt.Sprint(err), test.refusal) {
			t.Errorf("%+v: got %s, %v", test, addr, err)
		}
		if addr, err := console.healthAddr(newHealthCommand(console), "self"); addr != test.addr || err != nil {
			t.Errorf("%+v: self is %s, %v", test, addr, err)
		}
	}
}
