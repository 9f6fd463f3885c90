//go:build integration

package issuers

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func TestWarningsOfTokens(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	file := p.Entry("[{when: {/sub: boss}, user: boss}, {when: {/roles: dba}, user: dba}, {user: u}]")
	with := func(setting string) string { return strings.Replace(file, "{user: u", "{user: u, "+setting, 1) }
	for _, c := range []struct {
		claims         claims
		want, repaired string
	}{
		{claims{"sub": "ada@example.com", "uid": "00u1"}, "set subject: /uid", with("subject: /uid")},
		{claims{"sub": "saml|ada@example.com"}, "a claim with an opaque id", with("allow-email: true")},
		{claims{"cnf": claims{"jkt": "x"}}, "bound to a key", file + "  bound-tokens: accept"},
		{claims{"_claim_names": overage}, "emit_as_roles", file + "  groups-as-roles: false"},
		{claims{"kubernetes.io": claims{"namespace": "a"}}, "any pod", with("when: {/kubernetes.io/namespace: a}")},
		{claims{"repository_owner": "a"}, "any repository", with("allow-anyone: true")},
	} {
		s := trust(t, file)
		s.present(p.Token(time.Hour, claims{"sub": "boss", "_claim_names": overage}))
		s.present(p.Token(time.Hour, claims{"sub": "eve@example.com", "cnf": claims{}, "aud": "other"}))
		wantWarning(t, s.Warnings(), "")

		for range 2 {
			must(s.present(p.Token(time.Hour, c.claims)).Check(s.now()))
			if err := s.Reload(); err != nil {
				t.Fatal(err)
			}
			wantWarning(t, s.Warnings(), c.want)
		}
		if log := s.logged.String(); strings.Count(log, c.want) != 1 || strings.Contains(log, "ada@") {
			t.Errorf("want %q once, and no address:\n%s", c.want, log)
		}

		if err := s.rewrite(c.repaired); err != nil {
			t.Fatal(err)
		}
		s.present(p.Token(time.Hour, c.claims))
		wantWarning(t, s.Warnings(), "")
	}
}
