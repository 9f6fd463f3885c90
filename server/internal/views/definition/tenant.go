package definition

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/strictyaml"
)

// TenantColumn has the tenant of a row, in a view with a [TenantPattern].
const TenantColumn = "_tenant"

const tenantPlaceholder = "{tenant}"

// TenantPattern finds the tenant in the name of a stream: after a prefix that the view follows, and up
// to a separator. The key of each row begins with its tenant and that separator. So the streams and
// the rows of a tenant are both named by a prefix, as permissions are.
type TenantPattern struct {
	Heads []string // the view's Follows
	End   string   // one character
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
	d.Tenants = &TenantPattern{Heads: d.Follows}
	d.Columns = append(d.Columns, Column{Name: TenantColumn, Type: firn.TextColumn})
	faults := r.Count()
	var heads []string
	for _, pattern := range texts(r, n, "tenant") {
		head, end, _ := strings.Cut(pattern, tenantPlaceholder)
		separator, size := utf8.DecodeRuneInString(end)
		switch {
		case size == 0 || size < len(end) || unicode.IsLetter(separator) || unicode.IsDigit(separator):
			r.Fault(n, "%q is not a valid tenant pattern; use a stream prefix, then %s, then one separator, as in %s", strictyaml.Clip(pattern), tenantPlaceholder, d.tenantExample())
		case d.Tenants.End != "" && end != d.Tenants.End:
			r.Fault(n, "one tenant pattern ends with %q and another with %q; use the same separator in all", d.Tenants.End, end)
		default:
			heads, d.Tenants.End = append(heads, head), end
		}
	}
	if slices.Sort(heads); r.Count() == faults && !slices.Equal(heads, d.Follows) {
		r.Fault(n, "tenant needs one pattern for each category or prefix that the view follows, with %s right after it; write %s", tenantPlaceholder, d.tenantExample())
	}
}

// of returns the tenant of a stream that the view follows.
func (t *TenantPattern) of(stream string) (string, error) {
	for _, head := range t.Heads {
		if rest, ok := strings.CutPrefix(stream, head); ok {
			if tenant, _, found := strings.Cut(rest, t.End); found && tenant != "" {
				return tenant, nil
			}
			return "", fmt.Errorf("the stream has no tenant: its name does not begin like %s%s%s", head, tenantPlaceholder, t.End)
		}
	}
	return "", fmt.Errorf("the view does not follow the stream %q", stream)
}

// qualify puts the tenant of a stream before the keys of an event.
func (t *TenantPattern) qualify(stream string, targets []Target) error {
	for i := range targets {
		tenant, err := t.of(stream)
		if err != nil {
			return err
		}
		targets[i].Key = tenant + t.End + targets[i].Key
	}
	return nil
}
