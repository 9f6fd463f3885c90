package query

import (
	"strings"

	"github.com/firndb/firn/server/internal/views/definition"
)

// tenantKeys returns the keys of the tenants of which some rules allow reading every stream. A tenant of
// which they allow only a part is left out, as its rows may have events of the other part.
func tenantKeys(t *definition.TenantPattern, allowed, denied []string) keyRanges {
	keys := keyRanges{allKeys}
	for _, head := range t.Heads {
		var whole, touched []string
		for _, prefix := range allowed {
			if tenants, covers, ok := tenantsOf(t, head, prefix); ok && covers {
				whole = append(whole, tenants)
			}
		}
		for _, prefix := range denied {
			if tenants, _, ok := tenantsOf(t, head, prefix); ok {
				touched = append(touched, tenants)
			}
		}
		keys = keys.within(rangesOf(whole).without(rangesOf(touched))...)
	}
	return keys
}

// tenantsOf returns how the keys begin of the tenants that have streams with a prefix after one head,
// and whether the prefix covers all their streams there. Without ok there is no such tenant.
func tenantsOf(t *definition.TenantPattern, head, prefix string) (keyPrefix string, covers, ok bool) {
	rest, ok := strings.CutPrefix(prefix, head)
	if !ok {
		return "", true, strings.HasPrefix(head, prefix)
	}
	if tenant, after, found := strings.Cut(rest, t.End); found {
		return tenant + t.End, after == "", true
	}
	return rest, true, true
}

// tenantStreams returns the streams of the tenants with some keys.
func tenantStreams(t *definition.TenantPattern, keys keyRanges) (streams keyRanges) {
	for _, head := range t.Heads {
		for _, r := range keys {
			streams = append(streams, keyRange{head + r.from, head + r.to})
		}
	}
	return streams
}
