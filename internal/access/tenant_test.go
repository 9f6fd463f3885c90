package access_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

func rules(t *testing.T, texts string) (all []firn.Rule) {
	t.Helper()
	for text := range strings.FieldsSeq(texts) {
		r, err := firn.ParseRule(text)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, r)
	}
	return all
}

func TestForTenant(t *testing.T) {
	for _, c := range []struct{ allow, deny, tenant, want string }{
		{"read:order-{tenant}/ read:news-", "read:order-{tenant}/secret", "acme-eu", "{[read:order-acme-eu/ read:news-] [read:order-acme-eu/secret]}"},
		{"read:a-{tenant}/{tenant}:", "", "acme", "{[read:a-acme/acme:] []}"},
		{"read:order-{tenant}-", "", "acme", "{[read:order-acme-] []}"},
		{"read:order-{tenant}-", "", "acme-eu", `contains '-'`},
		{"read", "read:order-{tenant}.", "acme.eu", `contains '.'`},
		{"read:order-{tenant}", "", "acme", "fixed text before and after"},
		{"read:{tenant}-", "", "acme", "fixed text before and after"},
		{"read:a-{tenant}{tenant}/", "", "acme", "fixed text before and after"},
		{"read", "read:order-{tenant}/", "", "requires a tenant"},
		{"read:order-{tenant}/ read:order-old-{tenant}/", "", "acme", "{[read:order-acme/ read:order-old-acme/] []}"},
		{"read:order-{tenant}/ read:order-old-{tenant}/", "", "old-acme", "other tenants' streams"},
		{"read:order-{tenant}- read:order-old-{tenant}-", "", "old", "other tenants' streams"},
	} {
		template := access.Rules{Allow: rules(t, c.allow), Deny: rules(t, c.deny)}
		before := fmt.Sprint(template)
		filled, err := template.ForTenant(c.tenant)
		got := fmt.Sprint(filled)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) || fmt.Sprint(template) != before {
			t.Errorf("%s for %q: %s, want %s; the template is now %v", before, c.tenant, got, c.want, template)
		}
	}
}

// TestTenantsShareNoStream tries every pair of short tenants that two overlapping rules accept.
func TestTenantsShareNoStream(t *testing.T) {
	tenants := []string{""}
	for i := 0; len(tenants[i]) < 4; i++ {
		tenants = append(tenants, tenants[i]+"a", tenants[i]+"-", tenants[i]+".")
	}
	for _, allow := range []string{"read:o-{tenant}/", "read:o-{tenant}- read:o-a-{tenant}.", "read:o-{tenant}/ read:o-a{tenant}/", "read:o{tenant}.a read:o{tenant}-"} {
		template, owners := access.Rules{Allow: rules(t, allow)}, map[string]string{}
		for _, tenant := range tenants {
			filled, _ := template.ForTenant(tenant) // a refused tenant has no rules
			for _, r := range filled.Allow {
				for prefix, owner := range owners {
					if _, shared := access.Intersect(prefix, r.Prefix); shared && owner != tenant {
						t.Fatalf("%s: %s of %q overlaps %s of %q", allow, r.Prefix, tenant, prefix, owner)
					}
				}
				owners[r.Prefix] = tenant
			}
		}
		if len(owners) == 0 {
			t.Errorf("%s accepts no tenant", allow)
		}
	}
}

func TestActor(t *testing.T) {
	for _, c := range []struct{ tenant, subject, want string }{
		{"acme", "auth0|42", "customer:acme:auth0|42"},
		{"", "system:serviceaccount:shop:api", "customer::system:serviceaccount:shop:api"},
		{"acme", "", "customer:acme:"},
		{"", "a/b%2F\n\u0085\u202eé", "customer::a%2Fb%252F%0A%C2%85%E2%80%AEé"},
		{"a:b", "x", "1 to 64 letters"},
		{"a/b", "x", "1 to 64 letters"},
		{"äcme", "x", "1 to 64 letters"},
		{"acme\n", "x", "1 to 64 letters"},
		{"", strings.Repeat("/", 82), "256 bytes"},
	} {
		actor, err := access.NewActor("customer", c.tenant, c.subject)
		switch {
		case err != nil && !strings.Contains(err.Error(), c.want), err == nil && actor.String() != c.want:
			t.Errorf("%q, %q: %v (%v), want %s", c.tenant, c.subject, actor, err, c.want)
		case err == nil && (access.ParseActor(actor.String()) != actor || !actor.FromProvider()):
			t.Errorf("%v is read as %+v", actor, access.ParseActor(actor.String()))
		}
	}
	if plain := access.ParseActor("boss"); plain.FromProvider() || plain.User != "boss" {
		t.Errorf("a user is read as %+v", plain)
	}
}
