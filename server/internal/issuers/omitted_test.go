//go:build integration

package issuers

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

var overage = claims{"groups": "src1"}

func TestOmittedClaims(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	const leftOut = "which the provider has left out"
	for _, c := range []struct {
		when, setting string
		claims        claims
		want          string // an actor, or a refusal
	}{
		{"/groups: outside", "", claims{"groups": []string{"outside"}}, "contractor::ann"},
		{"/groups: [agency, outside]", "", claims{"groups": []string{"outside"}}, "contractor::ann"},
		{"/groups: outside", "", nil, "employee::ann"},
		{"/groups: outside", "", claims{"_claim_names": overage}, leftOut},
		{"/groups: outside", "", claims{"hasgroups": true}, leftOut},
		{"/groups/0: outside", "", claims{"_claim_names": overage}, leftOut},
		{"/a~1b: c", "", claims{"_claim_names": claims{"a/b": "src1"}}, leftOut},
		{"/groups: outside", "", claims{"_claim_names": overage, "groups": []string{"some"}}, leftOut},
		{"/groups: outside", "", claims{"_claim_names": overage, "groups": []string{"outside"}}, "contractor::ann"},
		{"/groups: outside", "", claims{"_claim_names": overage, "sub": "boss"}, "dba::boss"},
		{"/groups: outside, /azp: a", "", claims{"_claim_names": overage, "azp": "a"}, leftOut},
		{"/groups: outside, /azp: a", "", claims{"_claim_names": overage, "azp": "b"}, "employee::ann"},
		{"/roles: outside", "", claims{"_claim_names": overage, "roles": []string{"outside"}}, "contractor::ann"},
		{"/groups: outside", "", claims{"_claim_names": overage, "kind": "agency"}, "contractor::ann"},
		{"/roles: outside", "groups-as-roles: true", claims{"_claim_names": overage}, leftOut},
		{"/roles: outside", "groups-as-roles: true", nil, "employee::ann"},
		{"/roles: " + acme, "groups-as-roles: false", claims{"_claim_names": overage}, "employee::ann"},
		{"/roles: outside", "", claims{"_claim_names": overage}, leftOut},
		{"/roles: outside", "required-claims: /roles", claims{"_claim_names": overage}, "no claim /roles"},
		{"/groups: outside", "required-claims: [/sub, /groups]", nil, "no claim /groups"},
		{"/groups: outside", "required-claims: /groups", claims{"_claim_names": overage}, leftOut},
		{"/groups: outside", "required-claims: /groups", claims{"groups": []string{}}, "employee::ann"},
	} {
		t.Run(c.when, func(t *testing.T) {
			file := p.Entry("[{when: {/sub: boss}, user: dba}, {when: {" + c.when + "}, user: contractor}, {when: {/kind: agency}, user: contractor}, {user: employee}]")
			kind := firn.ErrUnauthenticated
			if strings.Contains(c.want, "::") {
				kind = 0
			}
			s := trust(t, file+"  "+c.setting)
			s.want(s.present(p.Token(time.Hour, c.claims)), kind, c.want)
		})
	}
}
