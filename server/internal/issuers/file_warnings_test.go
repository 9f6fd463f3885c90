//go:build integration

package issuers

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func wantWarning(t *testing.T, got []string, want string) {
	t.Helper()
	if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
}

func TestWarningsOfTheFile(t *testing.T) {
	t.Parallel()
	const (
		other   = "https://login.example"
		console = "console: {client: firn, url: 'https://firn.example/console/'}"
	)
	for _, c := range []struct{ issuer, more, entry, want string }{
		{other, console, "", ""},
		{google, console, "when: {/hd: example.com}", "set token: id"},
		{withTenant(entraV2, "common"), "", "", "{tenantid}/ for many"},
		{withTenant(entraV2, acme), console, "when: {/roles: dba}", "accepts ID tokens"},
		{withTenant(entraV2, acme), console, "when: {/scp: access}", ""},
	} {
		t.Run(c.issuer+" "+c.entry, func(t *testing.T) {
			file := fmt.Sprintf("- {issuer: %q, audience: firn, users: [{user: u, %s}], %s}", c.issuer, c.entry, c.more)
			wantWarning(t, must(Check(issuerstest.File(t, file))), c.want)
		})
	}
}
