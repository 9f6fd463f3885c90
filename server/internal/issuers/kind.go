package issuers

import (
	"strings"

	"github.com/go-jose/go-jose/v4"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// The values of bound-tokens.
const (
	acceptBound = "accept"
	refuseBound = "refuse"
)

var (
	confirmation = pointer("/cnf") // RFC 7800: the key of a DPoP proof, or a client certificate
	logoutEvent  = pointer("/events/" + rawjson.EscapeToken("http://schemas.openid.net/event/backchannel-logout"))
)

// checkKind refuses tokens that are not bearer credentials. It cannot demand the type at+jwt of
// RFC 9068, which most providers do not send.
func (p *policy) checkKind(header *jose.Header, claims *rawjson.Value) error {
	kind, _ := header.ExtraHeaders[jose.HeaderType].(string)
	kind = strings.TrimPrefix(strings.ToLower(kind), "application/") // RFC 7515, section 4.1.9
	switch {
	case kind == "logout+jwt" || claims.Get(logoutEvent) != nil:
		return refusal("the token is a logout token, which ends a session; send an access token")
	case kind == "secevent+jwt":
		return refusal("the token is a security event token, which reports a change to an account; send an access token")
	case p.boundTokens != acceptBound && has(claims, confirmation):
		return refusal("the token is bound to a key (it has the claim cnf), which Firn cannot check; request one without DPoP or a certificate binding, or set bound-tokens: accept in the issuers file")
	}
	return nil
}
