package browsertest

import (
	"encoding/pem"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/security"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"golang.org/x/net/html"

	"github.com/firndb/firn/internal/testing/testenv"
)

// testProxyOverTLS signs in as a tenant. The proxy sends no X-Forwarded headers, and not even its own host.
func testProxyOverTLS(b tab, token string) {
	node, err := url.Parse(strings.TrimSuffix(b.direct, "/console/"))
	must(b.T, err)
	proxy := httptest.NewUnstartedServer(http.StripPrefix(pathPrefix, testenv.BufferRequests(&httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(node) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})))
	proxy.Config.ErrorLog = log.New(b.Output(), "", 0) // Chromium refuses the certificate once on each connection
	proxy.StartTLS()
	defer proxy.Close()
	defer proxy.CloseClientConnections()
	_, err = chromedp.Call(b.ctx, security.SetIgnoreCertificateErrors, security.SetIgnoreCertificateErrorsParams{Ignore: true})
	must(b.T, err)
	b.cluster = &cluster{proxied: proxy.URL + pathPrefix + "/console/"}
	isAt := func(address string) { b.until(`location.href.startsWith(%q)`, b.proxied+address) }

	b.open("../console")
	isAt("sign-in")
	b.open("append?stream=order-9000")
	b.press("#token", token+kb.Enter)
	isAt("append?stream=order-9000")
	kept, err := chromedp.Call(b.ctx, network.GetCookies, network.GetCookiesParams{})
	must(b.T, err)
	isToken := func(c *network.Cookie) bool {
		return c.Value == token && c.Secure && c.HTTPOnly && c.Path == pathPrefix+"/console"
	}
	if !slices.ContainsFunc(kept.Cookies, isToken) {
		b.Errorf("none of %d cookies has the token, is secure, and is limited to the console", len(kept.Cookies))
	}

	b.open("group?name=shipping")
	b.activate("#pause")
	b.sees("#progress", "This group is paused")
	isAt("group?name=shipping")

	b.open("erase")
	b.activate("#example")
	b.until(`document.getElementById("plan") && prefix.value == "customer-"`)

	b.open("stream?name=order-7&at=1s")
	isAt("stream?at=2")
	b.sees("[data-base]", proxy.URL+pathPrefix)
	b.picture("stream-commands")
	authority := filepath.Join(b.TempDir(), "proxy.crt")
	must(b.T, os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw}), 0o600))
	for _, command := range b.commands() {
		if got := paste(b.T, command, "FIRN_TOKEN="+token, "CURL_CA_BUNDLE="+authority); !strings.Contains(got, "order-7") {
			b.Errorf("%s printed %.300s", command, got)
		}
	}

	b.activate("#sign-out")
	isAt("sign-in")
}

// testCommandsOverTLS reads a page with a client certificate, from a node that has TLS itself.
func testCommandsOverTLS(t *testing.T) {
	dir, address := t.TempDir(), testenv.Address(t)
	shell(t, `cd "$1"; firn cert create ca --dir .; firn cert create node n1 --host 127.0.0.1 --dir .; firn cert create user ada --dir .`, dir)
	peer := testenv.Address(t)
	serve := exec.CommandContext(t.Context(), *binary, "serve", "--id", "n1", "--dir", filepath.Join(dir, "n1"), "--tls", dir,
		"--listen", "127.0.0.1:"+*port, "--peer", peer, "--http", address, "--bootstrap", "n1="+peer)
	serve.Cancel = func() error { return serve.Process.Signal(os.Interrupt) }
	must(t, serve.Start())
	t.Cleanup(func() { _ = serve.Wait() }) // it reports the cancellation

	authority, cert, key := filepath.Join(dir, "ca.crt"), filepath.Join(dir, "user-ada.crt"), filepath.Join(dir, "user-ada.key")
	shell(t, `export FIRN_TLS_CA="$1" FIRN_TLS_CERT="$2" FIRN_TLS_KEY="$3"
		for try in $(seq 600); do firn append order-1 --type Placed --data '{"total":7041}' && exit; sleep 0.1; done; exit 1`, authority, cert, key)
	page, err := html.Parse(strings.NewReader(shell(t, `curl --cacert "$1" --cert "$2" --key "$3" "$4"`,
		authority, cert, key, "https://"+address+"/console/stream?name=order-1")))
	must(t, err)
	pasted := 0
	for n := range page.Descendants() {
		if n.Data != "code" || !has(n.Parent, "class", "command") {
			continue
		}
		pasted++
		// The CA is either in the current directory, or where the environment says.
		for _, before := range []string{"cd '" + dir + "'; ", "export FIRN_TLS_CA='" + authority + "'; "} {
			if got := paste(t, before+textOf(n), "FIRN_TLS_CERT="+cert, "FIRN_TLS_KEY="+key); !strings.Contains(got, "7041") {
				t.Errorf("%s printed %.300s", textOf(n), got)
			}
		}
	}
	if pasted != 3 {
		t.Errorf("the page offers %d commands; want 3", pasted)
	}
}
