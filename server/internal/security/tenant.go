package security

import (
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// CheckPlaceholders checks new rules, and the prefixes of a built-in role. Parsing does not,
// because stored ones must stay readable.
func CheckPlaceholders(rules firn.Rules, streams ...string) error {
	prefixes := slices.Clone(streams)
	for _, r := range slices.Concat(rules.Allow, rules.Deny) {
		prefixes = append(prefixes, r.Prefix)
	}
	for _, prefix := range prefixes {
		if err := access.CheckPlaceholders(prefix); err != nil {
			return err
		}
	}
	return nil
}

// needsTenant reports whether a user may call only with a provider's token. Otherwise its denying
// rules would match nothing. These count even on a node that was started without issuers.
func (t *Table) needsTenant(a *Account) bool {
	if a.FromProvider() || a.Admin() {
		return false
	}
	return a.deniesByTenant || t.rules.Issuers != nil && t.rules.Issuers.Users()[a.Name]
}

// IssuersWarnings names the users that do not fit the issuers file.
func (t *Table) IssuersWarnings() (all []string) {
	if t.rules.Issuers == nil {
		return nil
	}
	getsTenant := t.rules.Issuers.Users()
	for _, name := range slices.Sorted(maps.Keys(getsTenant)) {
		switch a := t.accounts[name]; {
		case a == nil:
			all = append(all, fmt.Sprintf("the issuers file names the user %s, who does not exist; its tokens are refused", name))
		case getsTenant[name] && !a.deniesByTenant && !access.HasPlaceholder(a.rules.Allow...):
			all = append(all, fmt.Sprintf("the issuers file gives the user %s a tenant, but none of its rules has {tenant}; all its tenants have the same permissions", name))
		}
	}
	return all
}
