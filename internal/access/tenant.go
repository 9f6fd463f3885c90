package access

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/firndb/firn"
)

// Placeholder stands for the caller's tenant in the prefix of a rule.
const Placeholder = "{tenant}"

// HasPlaceholder reports whether one of the rules depends on the tenant.
func HasPlaceholder(rules ...firn.Rule) bool {
	return slices.ContainsFunc(rules, func(r firn.Rule) bool { return strings.Contains(r.Prefix, Placeholder) })
}

// CheckPlaceholders returns an error unless fixed text surrounds each placeholder in a prefix.
// Without it, order-{tenant} would give the tenant acme the orders of acme2.
func CheckPlaceholders(prefix string) error {
	if fixed := strings.Split(prefix, Placeholder); len(fixed) > 1 && slices.Contains(fixed, "") {
		return firn.Errorf(firn.ErrInvalid, "the prefix %.80q needs fixed text before and after %s, as in order-%[2]s/; otherwise one tenant could reach another's streams", prefix, Placeholder)
	}
	return nil
}

// ForTenant returns the rules with a tenant in place of each placeholder, in allowing and
// denying rules alike. It refuses a tenant whose streams could be mistaken for another's.
func (all *Rules) ForTenant(tenant string) (Rules, error) {
	filled := Rules{Allow: slices.Clone(all.Allow), Deny: slices.Clone(all.Deny)}
	for _, rules := range [][]firn.Rule{filled.Allow, filled.Deny} {
		for i, r := range rules {
			if !HasPlaceholder(r) {
				continue
			}
			if err := all.checkTenant(tenant, r); err != nil {
				return Rules{}, err
			}
			rules[i].Prefix = strings.ReplaceAll(r.Prefix, Placeholder, tenant)
		}
	}
	return filled, nil
}

func (all *Rules) checkTenant(tenant string, r firn.Rule) error {
	if tenant == "" {
		return fmt.Errorf("the rule %s requires a tenant, but the caller has none; set tenant to its claim in the issuers file", r)
	}
	if err := CheckPlaceholders(r.Prefix); err != nil {
		return err
	}
	fixed := strings.Split(r.Prefix, Placeholder)
	for _, after := range fixed[1:] {
		if separator, _ := utf8.DecodeRuneInString(after); strings.ContainsRune(tenant, separator) {
			return fmt.Errorf("the tenant %q contains %q, which is the separator after the tenant in the rule %s; use a separator that no tenant contains, such as '/'", tenant, separator, r)
		}
	}
	// With order-{tenant}/ and order-old-{tenant}/, the tenant old-acme would get acme's old orders.
	own := strings.Join(fixed, tenant)
	for _, other := range slices.Concat(all.Allow, all.Deny) {
		before, _, found := strings.Cut(other.Prefix, Placeholder)
		if _, overlaps := Intersect(own, before); found && overlaps && len(before) > len(fixed[0]) {
			return fmt.Errorf("with the tenant %q, the rule %s would reach other tenants' streams of the rule %s", tenant, r, other)
		}
	}
	return nil
}
