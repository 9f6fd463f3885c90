package views

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

const (
	tenantColumn      = "_tenant"
	tenantPlaceholder = "{tenant}"
)

// tenantPattern finds the tenant in the name of a stream: after a prefix that the view follows, and up
// to a separator. The key of each row begins with its tenant and that separator. So the streams and
// the rows of a tenant are both named by a prefix, as permissions are.
type tenantPattern struct {
	heads []string // the view's Follows
	end   string   // one character
}

func (d *Definition) tenantExample() string {
	examples := make([]string, len(d.Follows))
	for i, prefix := range d.Follows {
		examples[i] = prefix + tenantPlaceholder + "-"
	}
	if len(examples) == 1 {
		return examples[0]
	}
	return `["` + strings.Join(examples, `", "`) + `"]`
}

func (d *Definition) parseTenant(r *strictyaml.Reader, n *strictyaml.Node) {
	d.tenants = &tenantPattern{heads: d.Follows}
	d.columns = append(d.columns, column{name: tenantColumn, typ: firn.TextColumn})
	faults := r.Count()
	var heads []string
	for _, pattern := range texts(r, n, "tenant") {
		head, end, _ := strings.Cut(pattern, tenantPlaceholder)
		separator, size := utf8.DecodeRuneInString(end)
		switch {
		case size == 0 || size < len(end) || unicode.IsLetter(separator) || unicode.IsDigit(separator):
			r.Fault(n, "the tenant %q is no prefix of streams, then %s, then one separator; write it like %s", strictyaml.Clip(pattern), tenantPlaceholder, d.tenantExample())
		case d.tenants.end != "" && end != d.tenants.end:
			r.Fault(n, "one tenant ends with %q and another with %q; give all the same separator", d.tenants.end, end)
		default:
			heads, d.tenants.end = append(heads, head), end
		}
	}
	if slices.Sort(heads); r.Count() == faults && !slices.Equal(heads, d.Follows) {
		r.Fault(n, "tenant needs one pattern for each category or prefix that the view follows, with %s right after it; write %s", tenantPlaceholder, d.tenantExample())
	}
}

// of returns the tenant of a stream that the view follows.
func (t *tenantPattern) of(stream string) (string, error) {
	for _, head := range t.heads {
		if rest, ok := strings.CutPrefix(stream, head); ok {
			if tenant, _, found := strings.Cut(rest, t.end); found && tenant != "" {
				return tenant, nil
			}
			return "", fmt.Errorf("the stream has no tenant: its name does not begin like %s%s%s", head, tenantPlaceholder, t.end)
		}
	}
	return "", fmt.Errorf("the view does not follow the stream %q", stream)
}

// qualify puts the tenant of a stream before the keys of an event.
func (t *tenantPattern) qualify(stream string, targets []target) error {
	for i := range targets {
		tenant, err := t.of(stream)
		if err != nil {
			return err
		}
		targets[i].key = tenant + t.end + targets[i].key
	}
	return nil
}

// keysFor returns the keys of the tenants of which some rules allow reading every stream. A tenant of
// which they allow only a part is left out, as its rows may have events of the other part.
func (t *tenantPattern) keysFor(allowed, denied []string) keyRanges {
	keys := keyRanges{allKeys}
	for _, head := range t.heads {
		var whole, touched []string
		for _, prefix := range allowed {
			if tenants, covers, ok := t.tenantsOf(head, prefix); ok && covers {
				whole = append(whole, tenants)
			}
		}
		for _, prefix := range denied {
			if tenants, _, ok := t.tenantsOf(head, prefix); ok {
				touched = append(touched, tenants)
			}
		}
		keys = keys.within(rangesOf(whole).without(rangesOf(touched))...)
	}
	return keys
}

// tenantsOf returns how the keys begin of the tenants that have streams with a prefix after one head,
// and whether the prefix covers all their streams there. Without ok there is no such tenant.
func (t *tenantPattern) tenantsOf(head, prefix string) (keyPrefix string, covers, ok bool) {
	rest, ok := strings.CutPrefix(prefix, head)
	if !ok {
		return "", true, strings.HasPrefix(head, prefix)
	}
	if tenant, after, found := strings.Cut(rest, t.end); found {
		return tenant + t.end, after == "", true
	}
	return rest, true, true
}

// streamsFor returns the streams of the tenants with some keys.
func (t *tenantPattern) streamsFor(keys keyRanges) (streams keyRanges) {
	for _, head := range t.heads {
		for _, r := range keys {
			streams = append(streams, keyRange{head + r.from, head + r.to})
		}
	}
	return streams
}
