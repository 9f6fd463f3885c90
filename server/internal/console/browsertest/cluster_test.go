package browsertest

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

// cluster is "firn up", behind a proxy with a path prefix that it does not know of.
type cluster struct {
	direct, proxied string // addresses of the console

	// While hold is set, the proxy answers nothing, and reports when a request
	// arrives and when it is cancelled.
	hold               atomic.Bool
	arrived, cancelled chan string

	// While cut is set, the proxy passes forms on, and drops the connection instead of answering.
	cut atomic.Bool
}

const pathPrefix = "/tools/firn"

func startCluster(t *testing.T, flags ...string) *cluster {
	up := exec.CommandContext(t.Context(), *binary, append([]string{"up", "--temp", "--nodes", "1", "--port", *port, "--kurrentdb-port", "0"}, flags...)...)
	up.Cancel = func() error { return up.Process.Signal(os.Interrupt) }
	output, err := up.StderrPipe()
	must(t, err)
	must(t, up.Start())
	t.Cleanup(func() { up.Wait() })

	c := &cluster{arrived: make(chan string, 100), cancelled: make(chan string, 100)}
	for lines := bufio.NewScanner(output); c.direct == ""; {
		if !lines.Scan() {
			t.Fatal("firn up ended without printing the address of the console")
		}
		t.Log(lines.Text())
		c.direct = regexp.MustCompile(`http://\S+/console/`).FindString(lines.Text())
	}
	go io.Copy(io.Discard, output)

	c.startProxy(t)
	return c
}

func (c *cluster) startProxy(t *testing.T) {
	node, err := url.Parse(strings.TrimSuffix(c.direct, "/console/"))
	must(t, err)
	forward := http.StripPrefix(pathPrefix, testenv.BufferRequests(&httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(node) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}))
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.cut.Load() && r.Method == http.MethodPost {
			forward.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		if !c.hold.Load() || strings.Contains(r.URL.Path, "/assets/") {
			forward.ServeHTTP(w, r)
			return
		}
		c.arrived <- r.URL.RawQuery
		<-r.Context().Done()
		c.cancelled <- r.URL.RawQuery
	}))
	t.Cleanup(proxy.Close)
	c.proxied = proxy.URL + pathPrefix + "/console/"
}

// shell runs commands in which firn is the binary under test, and returns their output.
func shell(t *testing.T, script string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-ec", `firn() { "$BINARY" "$@"; }; ` + script, "sh"}, args...)...)
	cmd.Env = append(os.Environ(), "BINARY="+*binary, "FIRN_ADDR=127.0.0.1:"+*port)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, &stderr)
	}
	return string(output)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
