package access

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/firndb/firn"
)

// Actor is who calls with a token of an identity provider. Its text is USER:TENANT:SUBJECT, and is
// stored with events and schedules. The name of a user has no colon, so that text alone says whose
// permissions apply.
type Actor struct {
	User   string
	Tenant string // "": none
	text   string
}

var validTenant = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)

// NewActor returns the actor of a user's caller. Tenant and subject may be empty.
func NewActor(user, tenant, subject string) (Actor, error) {
	if tenant != "" && !validTenant.MatchString(tenant) {
		return Actor{}, fmt.Errorf("the tenant is %.80q; it must have 1 to 64 letters, digits, '.', '_' or '-'", tenant)
	}
	a := Actor{User: user, Tenant: tenant, text: user + ":" + tenant + ":" + escapeSubject(subject)}
	if len(a.text) > firn.ActorBytesMax {
		return Actor{}, fmt.Errorf("user, tenant and subject total %d bytes; the limit is %d, so choose a shorter claim as the subject", len(a.text), firn.ActorBytesMax)
	}
	return a, nil
}

// escapeSubject percent-encodes slashes, because an actor owns all streams that begin with
// $import-ACTOR/, and control and format characters, because actors are printed.
func escapeSubject(subject string) string {
	var escaped strings.Builder
	for _, r := range subject {
		if r != '/' && r != '%' && !unicode.In(r, unicode.Cc, unicode.Cf) {
			escaped.WriteRune(r)
			continue
		}
		for _, b := range []byte(string(r)) {
			fmt.Fprintf(&escaped, "%%%02X", b)
		}
	}
	return escaped.String()
}

// Unescape decodes percent-encoding. Unlike net/url, which the engine may not import, it keeps a stray %.
func Unescape(text string) string {
	if !strings.Contains(text, "%") {
		return text
	}
	var plain strings.Builder
	for i := 0; i < len(text); i++ {
		b := text[i]
		if b == '%' && i+3 <= len(text) {
			if n, err := strconv.ParseUint(text[i+1:i+3], 16, 8); err == nil {
				b, i = byte(n), i+2
			}
		}
		plain.WriteByte(b)
	}
	return plain.String()
}

// ParseActor reads any stored actor. That of a caller with Firn's own token or a certificate is
// just a user.
func ParseActor(text string) Actor {
	user, rest, _ := strings.Cut(text, ":")
	tenant, _, _ := strings.Cut(rest, ":")
	return Actor{User: user, Tenant: tenant, text: text}
}

// Subject returns the claim that names the caller, as the provider has sent it, or "".
func (a Actor) Subject() string {
	_, rest, _ := strings.Cut(a.text, ":")
	_, escaped, _ := strings.Cut(rest, ":")
	return Unescape(escaped)
}

// String returns the text that is stored.
func (a Actor) String() string { return a.text }

// FromProvider reports whether an identity provider has named the actor.
func (a Actor) FromProvider() bool { return a.text != a.User }

// Tenancy returns an actor without its subject: USER, or USER:TENANT.
func Tenancy(actor string) string {
	a := ParseActor(actor)
	if a.Tenant == "" {
		return a.User
	}
	return actor[:len(a.User)+1+len(a.Tenant)]
}
