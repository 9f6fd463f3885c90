package erasure

import (
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// Tenancy says whose a stream is, as far as views and permissions name tenants. A permission for a
// whole category is usually a service's, and one person is in the streams of several services.
type Tenancy struct {
	patterns []tenantPrefix          // without an id, for any tenant
	named    map[string]tenantPrefix // by their text
	sole     map[string]bool         // prefixes to which some user or role is limited
}

// tenantPrefix is a prefix such as order-acme-, split around the tenant's id.
type tenantPrefix struct{ head, id, end string }

// NewTenancy returns one that knows no tenant.
func NewTenancy() Tenancy {
	return Tenancy{named: map[string]tenantPrefix{}, sole: map[string]bool{}}
}

// AddPattern adds the prefixes that have any id between a head and a separator.
func (t *Tenancy) AddPattern(head, end string) {
	if p := (tenantPrefix{head: head, end: end}); !slices.Contains(t.patterns, p) {
		t.patterns = append(t.patterns, p)
	}
}

// AddRules adds what one user or role is allowed. If it may erase in a single category, that is a tenant's.
func (t *Tenancy) AddRules(rules []firn.Rule) {
	if len(rules) > 0 && !slices.ContainsFunc(rules, func(r firn.Rule) bool { return r.Prefix != rules[0].Prefix }) {
		t.sole[rules[0].Prefix] = true
	}
	erasable := map[string]bool{}
	for _, r := range rules {
		if r.Rights&firn.RightErase != 0 {
			erasable[r.Prefix] = true
		}
	}
	for _, r := range rules {
		name := strings.TrimRightFunc(r.Prefix, access.IsSeparator)
		category, id, withinCategory := strings.Cut(name, "-")
		end := r.Prefix[len(name):]
		switch head, after, found := strings.Cut(r.Prefix, access.Placeholder); {
		case found && after != "":
			t.AddPattern(head, string([]rune(after)[0]))
		case end == "" || firn.IsSystem(name):
		case withinCategory:
			t.named[r.Prefix] = tenantPrefix{category + "-", id, end}
		case end != "-" || len(erasable) == 1 && erasable[r.Prefix]:
			t.named[r.Prefix] = tenantPrefix{"", name, end}
		}
	}
}

// tenantOf returns the prefix of a stream's tenant. isPattern says that any id would be one there.
func (t Tenancy) tenantOf(stream string) (p tenantPrefix, isPattern, found bool) {
	for _, p := range t.patterns {
		rest, ok := strings.CutPrefix(stream, p.head)
		if p.id, _, found = strings.Cut(rest, p.end); ok && found {
			return p, true, true
		}
	}
	for n := len(stream); n > 0; n-- {
		if p, found = t.named[stream[:n]]; found {
			return p, false, true
		}
	}
	return p, false, false
}

// spanned returns the prefixes of two tenants that have some of the streams.
func (t Tenancy) spanned(streams []string) (one, other string, spans bool) {
	isPattern := map[tenantPrefix]bool{}
	var seen []tenantPrefix
	var unnamed []string
	for _, stream := range streams {
		p, byPattern, found := t.tenantOf(stream)
		if !found {
			unnamed = append(unnamed, stream)
		}
		if _, known := isPattern[p]; known || !found {
			continue
		}
		isPattern[p] = byPattern
		for _, q := range seen {
			// With order-eu- and invoice-draft-, nothing says that eu and draft are alternatives.
			alternatives := p.head == q.head || byPattern && isPattern[q] || t.namesBeside(p, q.id) || t.namesBeside(q, p.id)
			if p.id != q.id && alternatives {
				return q.String(), p.String(), true
			}
		}
		seen = append(seen, p)
	}
	// A tenant need not have a user, if its streams are named like those of one that has.
	for _, stream := range unnamed {
		for _, p := range seen {
			rest, ok := strings.CutPrefix(stream, p.head)
			if id, _, found := strings.Cut(rest, p.end); ok && found && p.head != "" {
				return p.String(), p.head + id + p.end, true
			}
		}
	}
	return "", "", false
}

// spannedCategories returns the prefixes of two categories that are tenants: each has a user or role of
// its own, and both have events of one type. Services have types of their own.
func (t Tenancy) spannedCategories(categoriesByType map[string][]string) (one, other string, spans bool) {
	for _, typ := range slices.Sorted(maps.Keys(categoriesByType)) {
		owned := slices.DeleteFunc(slices.Clone(categoriesByType[typ]), func(category string) bool { return !t.sole[category+"-"] })
		if len(owned) > 1 {
			return owned[0] + "-", owned[1] + "-", true
		}
	}
	return "", "", false
}

func (t Tenancy) namesBeside(p tenantPrefix, id string) bool {
	p.id = id
	return t.named[p.String()] == p
}

func (p tenantPrefix) String() string { return p.head + p.id + p.end }
