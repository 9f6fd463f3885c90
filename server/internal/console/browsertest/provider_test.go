package browsertest

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

var ann = issuerstest.Claims{"sub": "9a1c0a52-7be1-4a0e-9d55-0c6f3f0b8a11", "org": "acme"}

var bob = issuerstest.Claims{"sub": "bob", "org": "globex"}

// company is a tab at a node that trusts a provider.
type company struct {
	tab
	provider *issuerstest.Provider
	login    *issuerstest.Login
}

// startCompany has the console on localhost and the provider on 127.0.0.1. These are two sites, so
// the browser applies SameSite.
func startCompany(t *testing.T) company {
	first, err := strconv.Atoi(*port)
	must(t, err)
	address := func(offset int) string { return fmt.Sprint("127.0.0.1:", first+offset) }
	nodes := &cluster{direct: "http://" + address(20) + "/console/"}
	nodes.startProxy(t)
	nodes.proxied = strings.Replace(nodes.proxied, "127.0.0.1", "localhost", 1)

	provider := issuerstest.Start(t)
	login := provider.ServeLogin(nodes.proxied, "")
	file := issuerstest.File(t, provider.Entry("[{user: customer, tenant: /org}]")+login.Entry("name: Acme"))
	adminToken := issuerstest.File(t, rand.Text()+rand.Text())
	serve := exec.CommandContext(t.Context(), *binary, "serve", "--id", "n1", "--dir", t.TempDir(), "--listen", address(0), "--peer", address(10),
		"--http", address(20), "--bootstrap", "n1="+address(10), "--issuers", file, "--admin-token-file", adminToken)
	serve.Cancel, serve.Stderr = func() error { return serve.Process.Signal(os.Interrupt) }, t.Output()
	must(t, serve.Start())
	t.Cleanup(func() { serve.Wait() })
	shell(t, `export FIRN_TOKEN_FILE="$1"
		for try in $(seq 600); do firn whoami 2>&1 && break; sleep 0.1; done
		firn user create boss --role admin
		firn user create customer --no-token --allow 'read,append:order-{tenant}/'`, adminToken)
	return company{tab{t, nodes, startBrowser(t)}, provider, login}
}

// endToken gives the browser a token that has ended, so that the test need not wait.
func (c company) endToken() { c.setToken(c.provider.Token(-time.Second, ann)) }

func (c company) setToken(token string) {
	c.Helper()
	directory, err := url.Parse(strings.TrimSuffix(c.proxied, "/"))
	must(c.T, err)
	_, err = chromedp.Call(c.ctx, network.DeleteCookies, network.DeleteCookiesParams{Name: "firn_fresh", Domain: "localhost", Path: directory.Path})
	must(c.T, err)
	_, err = chromedp.Call(c.ctx, network.SetCookie, network.SetCookieParams{
		Name: "firn_token", Value: token, URL: c.proxied, Path: directory.Path,
	})
	must(c.T, err)
}

func testProvider(t *testing.T) {
	c := startCompany(t)
	c.use(desktop)
	signInElsewhere(c)
	c.login.Set(issuerstest.Outcome{Access: ann})
	keepForm(c)
	keepQuery(c)
	keepFilter(c)
	keepActorsApart(c)

	c.open("./") // a page that polls, with nothing to lose
	eval[bool](c.tab, "window.old = true")
	c.endToken()
	c.until(`!window.old && location == %q && failure.hidden`, c.proxied)

	c.activate("#sign-out")
	c.sees(".provider", "Sign in with Acme")
}

// signInElsewhere begins under another name than the provider knows, and is refused at first.
func signInElsewhere(c company) {
	c.login.Set(issuerstest.Outcome{Callback: url.Values{"error": {"access_denied"}, "error_description": {markup}}})
	if r := run(c.tab, chromedp.NavigateResponse(c.direct+"append?stream=order-acme/1")); r.Status != http.StatusOK {
		c.Fatalf("status %d", r.Status)
	}
	c.activate(".provider")
	c.sees("form [role=alert]", "access_denied")
	c.wantNoMarkup()
	c.audit("provider-refused")
	c.login.Set(issuerstest.Outcome{Access: ann, Asks: true})
	c.activate(".provider")
	c.activate("#allow")
	c.sees(".viewer", "customer:acme:9a1c0a52…")
	c.until(`location == %q && document.cookie == ""`, c.proxied+"append?stream=order-acme/1")
}

func keepForm(c company) {
	c.press("#type", "Typed")
	c.rewrite(`{"note": "kept"}`)
	c.endToken()
	c.activate("#send")
	c.activate("#interrupted summary")
	c.sees("#interrupted dl", "kept")
	c.audit("provider-interrupted")
	c.activate(".provider")
	c.until(`document.querySelector(".after-signed-in").checkVisibility()`)
	c.activate("#again")
	c.activate("#confirm")
	c.sees("#state", "kept")
	c.audit("provider-actor")
}

func keepQuery(c company) {
	c.openQuery("SELECT 1", "")
	c.endToken()
	c.ask("SELECT 2") // the address takes it through the provider

	c.openQuery("SELECT count(*) FROM events", "&live=1")
	c.rewrite("SELECT 'unsent'")
	c.endToken()
	// This ends a poll that began with the old token.
	shell(c.T, `firn --token "$1" append order-acme/2 --type Noted --data {}`, c.provider.Token(time.Hour, ann))
	c.sees("#failure", "your sign-in has ended")
	c.activate("#failure a")
	c.until(`failure.hidden && editor.value == "SELECT 'unsent'"`)
	c.sees("#grid td", "2")
}

func keepFilter(c company) {
	c.open("streams")
	eval[bool](c.tab, "window.old = true")
	c.endToken()
	c.press("#name", "o")
	c.sees("#failure", "your sign-in has ended")
	run(c.tab, chromedp.KeyEvent("rder-acme/2"))
	c.activate("#failure a")
	c.until(`window.old && failure.hidden && document.querySelectorAll("tbody tr").length == 1`)
	c.sees("tbody", "order-acme/2")
}

// keepActorsApart changes the token as a sign-in in another tab does.
func keepActorsApart(c company) {
	annToken, bobToken := c.provider.Token(time.Hour, ann), c.provider.Token(time.Hour, bob)
	c.openQuery("SELECT min(stream) FROM events", "&live=1")
	c.rewrite("SELECT 'unsent'")
	c.setToken(bobToken)
	// The second event ends a poll that began with the old token.
	shell(c.T, `firn --token "$1" append order-globex/1 --type Noted; firn --token "$2" append order-acme/3 --type Noted`, bobToken, annToken)
	c.sees("#failure", "signed in as customer:globex:bob")
	c.until(`editor.value == "SELECT 'unsent'" && grid.textContent.includes("order-acme/1")`)
	c.audit("provider-other-actor-page")

	c.open("append?stream=order-globex/2")
	c.press("#type", "Typed")
	c.setToken(annToken)
	c.activate("#send")
	c.sees("#interrupted", "opened as customer:globex:bob")
	c.audit("provider-other-actor-form")

	c.open("./") // nothing to lose
	c.setToken(bobToken)
	c.sees(".viewer", "customer:globex:bob")
}
