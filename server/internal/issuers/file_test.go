//go:build integration

package issuers

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func TestFaultsOfTheFile(t *testing.T) {
	t.Parallel()
	const head = "- issuer: https://login.example\n  audience: firn\n"
	users := func(list string) string { return head + "  users: " + list + "\n" }
	for text, want := range map[string]string{
		"\uFEFF" + strings.ReplaceAll(users(anybody), "\n", "\r\n"): "<nil>",

		"":                              "must be a list",
		"issuer: https://login.example": "must be a list",
		head:                            "line 1: an issuer needs the key users",
		users("[]"):                     "line 3: users is an empty list",
		users(anybody) + users(anybody): "line 4: the issuer https://login.example is listed twice",

		"- {issuer: 'https://a', users: [{user: u}]}":                         "needs the key audience",
		"- {issuer: 'https://a', audience: '', users: [{user: u}]}":           `audience is ""`,
		"- {issuer: 'https://a', audience: [], users: [{user: u}]}":           "audience is an empty list",
		"- {issuer: 'http://login.example', audience: a, users: [{user: u}]}": "only on loopback",
		"- {issuer: login.example, audience: a, users: [{user: u}]}":          "is not a valid URL",

		users(anybody) + "  keys: http://login.example/keys\n": "only on loopback",
		users(anybody) + "  keys: missing.json\n":              "line 4: the keys cannot be read",
		users(anybody) + "  keys: issuers.yaml\n":              "is not a JSON Web Key Set",
		users(anybody) + "  ca: issuers.yaml\n":                "contains no PEM certificate",

		users(anybody) + "  discovery: http://login.example/d\n": "only on loopback",
		users(anybody) + "  token-file: missing\n":               "token-file cannot be read",
		users(anybody) + "  audience-claim: client_id\n":         "write /client_id",
		users(anybody) + "  required-claims: ['']\n":             `a claim is ""`,
		users(anybody) + "  bound-tokens: deny\n":                "it must be refuse or accept",

		users(anybody) + "  console: {client: c, url: 'https://a/console/', token: id}": `add "c" to audience`,
		"- {issuer: [], audience: a, users: [{user: u}]}":                               "issuer is an empty list",
		"- {issuer: ['https://a', 'https://a'], audience: a, users: [{user: u}]}":       "listed twice",

		users("[{user: u, whne: {/a: b}}]"):       `unknown key "whne" in an entry of users`,
		users("[{user: u, when: }]"):              "when must be a mapping",
		users("[{user: u, when: {}}]"):            "when is empty",
		users("[{user: u, when: {groups: dba}}]"): "write /groups",
		users("[{user: u, when: {/a: [[b]]}}]"):   "must be a string, not a list",
		users("[{user: u, when: {/a: []}}]"):      "the value of /a is an empty list",
		users("[{user: u, allow-anyone: yes}]"):   `allow-anyone is "yes"; it must be true or false`,
		users("[{user: u, tenant: }]"):            "must be a string, not nothing",
		users("[{user: u, tenant: ''}]"):          `a claim is ""`,
		users("[{user: 'a:b'}]"):                  `"a:b" is not a valid user name`,
		users("[{user: a}, {user: b}]"):           "this entry is unreachable",

		users("[{user: u, when: {/a: b}, tenant: /org}, {user: u}]"):          "both with and without a tenant",
		users(anybody) + strings.Replace(users(anybody), "login", "other", 1): "names the user u too",
	} {
		if got := fmt.Sprint(Check(issuerstest.File(t, text))); !strings.Contains(got, want) {
			t.Errorf("%s\ngot %s, want %s", text, got, want)
		}
	}
}

// During an upgrade, another digest for the same file would be reported as different issuers.
func TestDigestIsThatOfTheRelease(t *testing.T) {
	t.Parallel()
	const text = `- {issuer: "http://127.0.0.1:29520/x", audience: [b, a], users: [{when: {/groups: dba, /ok: true}, user: u, tenant: /org}, {user: v, subject: none}]}`
	if got := must(parseFile([]byte(text), "")).digest; got != "bd14e6c14c17" {
		t.Errorf("the digest is %s", got)
	}
}
