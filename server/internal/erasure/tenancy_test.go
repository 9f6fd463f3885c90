//go:build integration

package erasure

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestTenancy(t *testing.T) {
	for _, c := range []struct {
		users, streams string // each user's rules end with a semicolon
		spans          bool
	}{
		{"read:order-{tenant}.", "order-a-b.1 order-a-c.1", true},
		{"read:order-{tenant}- read:bill-{tenant}-", "order-acme-1 bill-bolt-1", true},
		{"read:order-{tenant}- read:bill-{tenant}-", "order-acme-1 bill-acme-1 order-7 person-7", false},
		{"read:order-acme-; read:order-bolt-", "order-acme-1 order-bolt-1", true},
		{"read:order-acme-", "order-acme-1 order-bolt-1", true},
		{"read:order-acme- read:bill-acme-; read:bill-bolt-", "order-acme-1 bill-bolt-1", true},
		{"read:order-acme- read:bill-acme-; read:bill-bolt-", "order-acme-1 bill-acme-1", false},
		{"read:order-eu-; read:bill-draft-", "order-eu-1 bill-draft-1 order-7", false},
		{"read:order-eu-", "order-0b1f-6c1e order-77aa-91b2", false},
		{"all:order-; all:bill-; erase:order- erase:bill-", "order-1 bill-1", false},
		{"erase:north-; erase:south-", "north-1 south-1", true},
		{"all:acme/; all:bolt/", "acme/order-1 bolt/order-1", true},
	} {
		tenancy := NewTenancy()
		for user := range strings.SplitSeq(c.users, ";") {
			var rules []firn.Rule
			for text := range strings.FieldsSeq(user) {
				rule, err := firn.ParseRule(text)
				if err != nil {
					t.Fatal(err)
				}
				rules = append(rules, rule)
			}
			tenancy.AddRules(rules)
		}
		if one, other, spans := tenancy.spanned(strings.Fields(c.streams)); spans != c.spans {
			t.Errorf("with %s, the streams %s span the tenants %q and %q", c.users, c.streams, one, other)
		}
	}
}
