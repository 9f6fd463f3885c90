//go:build integration

package console_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

// TestProviderGuide gives a node each entry of docs/guides/identity-providers.md.
func TestProviderGuide(t *testing.T) {
	t.Parallel()
	n := startGuideNode(t)
	for name, test := range map[string]func(guideNode){
		"Entra": testEntra, "Entra tenants": testEntraTenants, "Entra overage": testEntraOverage, "Entra mistakes": testEntraMistakes,
		"Okta": testOkta, "Cognito": testCognito, "Google": testGoogle, "GitHub": testGitHub,
		"Kubernetes": func(n guideNode) { testKubernetes(n, issuerstest.StartKubernetes(n.T)) },
	} {
		n.run(name, test)
	}
}

type claims = issuerstest.Claims

const noEntry = "no entry of users"

// guideNode is a node with the guide's users.
type guideNode struct {
	user
	cluster *servertest.Cluster
	file    string // of issuers
}

func startGuideNode(t *testing.T) guideNode {
	n := guideNode{file: issuerstest.File(t, "[]")}
	token := firn.NewToken()
	n.cluster = servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.Issuers, c.AdminToken = n.file, token })
	n.user = user{
		T: t, transport: http.DefaultTransport, base: "http://" + n.cluster.HTTP(0) + "/console/",
		db: servertest.Dial(t, n.cluster.Addresses, client.Options{Token: token}),
	}
	n.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	for _, name := range []string{"dba", "checkout", "ci", "contractor"} {
		n.define(firn.UserDefinition, name, `{"role":"write"}`)
	}
	n.define(firn.UserDefinition, "customer", `{"allow":["read:order-{tenant}/"]}`)
	n.writeFile("console.secret", issuerstest.Secret)
	return n
}

// run is not parallel, because the tests share the issuers file.
func (n guideNode) run(name string, test func(guideNode)) {
	n.Run(name, func(t *testing.T) {
		n.T = t
		test(n)
	})
}

// writeFile writes beside the issuers file.
func (n guideNode) writeFile(name, text string) {
	n.must(nil, os.WriteFile(filepath.Join(filepath.Dir(n.file), name), []byte(text), 0o600))
}

// entry returns the first YAML after a heading, with pairs of placeholders and values filled in.
func (n guideNode) entry(heading string, values ...string) string {
	n.Helper()
	guide, err := os.ReadFile("../../../docs/guides/identity-providers.md")
	n.must(nil, err)
	found := regexp.MustCompile("(?s)# " + heading + "\n.*?```yaml\n(.*?)```").FindStringSubmatch(string(guide))
	if found == nil {
		n.Fatalf("the guide has no entry under %q", heading)
	}
	values = append(values, "CONSOLE_CLIENT_ID", issuerstest.Client, "https://firn.example/console/", n.base)
	return strings.NewReplacer(values...).Replace(found[1])
}

// withKey replaces a key of an entry. An empty value removes it.
func withKey(entry, key, value string) string {
	entry = regexp.MustCompile(`(?m)^  `+key+`:.*\n(    .*\n)*`).ReplaceAllString(entry, "")
	if value == "" {
		return entry
	}
	return entry + "  " + key + ": " + value + "\n"
}

// load makes the node forget all keys, and trust only this entry.
func (n guideNode) load(entry string) {
	n.Helper()
	for _, text := range []string{"[]", entry} {
		n.writeFile(filepath.Base(n.file), text)
		n.must(nil, n.cluster.Node(0).ReloadIssuers())
	}
}

// warnings returns those of firn serve --check, and those of the status that concern issuers.
func (n guideNode) warnings() (check, status string) {
	n.Helper()
	all, err := issuers.Check(n.file)
	n.must(nil, err)
	s, err := n.db.Status(n.Context(), n.cluster.Address(0))
	n.must(nil, err)
	aboutIssuers := regexp.MustCompile(`.*(issuer|://).*`).FindAllString(strings.Join(s.Warnings, "\n"), -1)
	return strings.Join(all, "\n"), strings.Join(aboutIssuers, "\n")
}

func (n guideNode) hasNoWarning() {
	n.Helper()
	if check, status := n.warnings(); check != "" || status != "" {
		n.Errorf("the check warns %q, and the status %q", check, status)
	}
}

func (n guideNode) warnsOf(entry, part string) {
	n.Helper()
	n.load(entry)
	if check, status := n.warnings(); !strings.Contains(check, part) || !strings.Contains(status, part) {
		n.Errorf("the check warns %q, and the status %q; want %s for\n%s", check, status, part, entry)
	}
}

func (n guideNode) refusesEntry(entry, part string) {
	n.Helper()
	n.writeFile(filepath.Base(n.file), entry)
	if err := n.cluster.Node(0).ReloadIssuers(); err == nil || !strings.Contains(err.Error(), part) {
		n.Errorf("got %v, want a refusal with %s for\n%s", err, part, entry)
	}
}

// askHTTP returns the status of whoami, and the actor or the cause of the refusal.
func (n guideNode) askHTTP(token string) (status int, text string) {
	n.Helper()
	n.base = "http://" + n.cluster.HTTP(0)
	r := n.send("GET", "/v1/whoami", nil, map[string]string{"Authorization": "Bearer " + token})
	var body struct{ Name, Detail string }
	n.must(nil, json.Unmarshal([]byte(r.html), &body))
	return r.StatusCode, body.Name + body.Detail
}

// awaitVerdict repeats askHTTP while the node is fetching keys.
func (n guideNode) awaitVerdict(token string) (status int, text string) {
	n.Helper()
	testenv.AwaitSuccess(n.T, "the issuer's keys", func() error {
		if status, text = n.askHTTP(token); status == http.StatusServiceUnavailable {
			return errors.New(text)
		}
		return nil
	})
	return status, text
}

func (n guideNode) admits(token, actor string) {
	n.Helper()
	if status, got := n.awaitVerdict(token); status != http.StatusOK || got != actor {
		n.Errorf("HTTP: got %d %s, want %s", status, got, actor)
		return
	}
	db := servertest.Dial(n.T, n.cluster.Addresses, client.Options{Token: token})
	if who, err := db.WhoAmI(n.Context()); err != nil || who.Name != actor {
		n.Errorf("TCP: got %s, %v, want %s", who.Name, err, actor)
	}
}

func (n guideNode) refuses(token, cause string) {
	n.Helper()
	if status, got := n.awaitVerdict(token); status != http.StatusUnauthorized || !strings.Contains(got, cause) {
		n.Errorf("got %d %s, want a refusal with %q", status, got, cause)
	}
}

func signInAs(b browser, login *issuerstest.Login, person claims) reply {
	b.Helper()
	login.Set(issuerstest.Outcome{ID: person, Access: person})
	return b.settle(b.visit(b.open("sign-in?next=streams").link("Sign in with ")))
}

// consoleAdmits signs in twice, because the console sends a prompt after a sign-out.
func (n guideNode) consoleAdmits(login *issuerstest.Login, person claims, actor string) {
	n.Helper()
	b := newBrowser(n.user)
	for range 2 {
		page := signInAs(b, login, person).isAt(n.base + "streams").has("Sign out")
		page.check(strings.Contains(page.html, actor), actor) // a long one is complete only in a tooltip
		for _, c := range b.jar.Cookies(b.baseURL()) {
			if size := len(c.Name) + len(c.Value); size > 4096 {
				n.Errorf("a browser would drop the cookie %s of %d bytes", c.Name, size)
			}
		}
		b.post("sign-out", nil)
		b.open("streams").lacks("Sign out")
	}
}

func (n guideNode) consoleRefuses(login *issuerstest.Login, person claims, cause string) {
	n.Helper()
	b := newBrowser(n.user)
	signInAs(b, login, person).is(http.StatusForbidden).has(cause)
	b.open("streams").lacks("Sign out")
}
