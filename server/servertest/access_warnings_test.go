//go:build integration

package servertest_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestIssuersInTheStatus(t *testing.T) {
	t.Parallel()
	s := startSignOn(t, 3)
	reader := defineUser(t, s.admin, "reader", firn.RoleRead)
	get := func(node int, path, token string) (text string) {
		testenv.Await(t, "an answer to "+path, func() bool {
			var answer *http.Response
			answer, text = ask(t, "GET", "http://"+s.HTTP(node)+path, "Authorization: Bearer "+token+"\nCookie: firn_token="+token, "")
			return answer.StatusCode == http.StatusOK
		})
		return text
	}
	want := func(text string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("no %q in %s", part, text)
			}
		}
	}

	// Each issuer causes a warning, and has no keys.
	var risky strings.Builder
	for i := range 12 {
		fmt.Fprintf(&risky, "- {issuer: 'https://sts.windows.net/initech%[2]d/', keys: '%[1]s/none', audience: firn, users: [{user: staff%[2]d}]}\n", s.provider.URL, i)
	}
	s.reload(1, risky.String())
	s.reload(2, risky.String())
	if err := os.WriteFile(s.files[1], []byte("- initech: 1"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantRefusal(t, s.Node(1).ReloadIssuers(), firn.ErrInvalid, "initech")
	const failed = "n2: the last reload of the issuers failed"
	s.awaitWarning("node " + failed)
	s.awaitWarning(`unknown key "initech"`)
	s.awaitWarning("nodes n2, n3: more warnings about the issuers are left out (2)")
	s.awaitWarning("initech0")
	testenv.Await(t, "the failure in the console", func() bool {
		page := get(0, "/console/", operatorToken)
		return strings.Contains(page, "Node "+failed) && strings.Contains(page, "Task issuers is failing on node n2")
	})
	want(get(1, "/metrics", operatorToken), "firn_issuers_refused 1")
	want(get(1, "/v1/cluster", reader), failed)
	want(get(1, "/console/", reader), failed)
	for node := range 2 {
		seen := fmt.Sprint(succeeds(as(t, s.Address(node), reader).Status(t.Context(), s.Address(node)))(t))
		seen += get(node, "/metrics", operatorToken)
		for _, path := range []string{"/v1/cluster", "/health/ready", "/console/"} {
			seen += get(node, path, reader)
		}
		if strings.Contains(seen, "initech") || strings.Contains(seen, "warnings about the issuers") {
			t.Errorf("a reader learns of an issuer or its warnings: %s", seen)
		}
	}

	s.reload(1, "[]")
	want(get(1, "/metrics", operatorToken), "firn_issuers_refused 0")
	testenv.Await(t, "the end of the warning", func() bool { return !strings.Contains(get(0, "/v1/cluster", reader), failed) })
}
