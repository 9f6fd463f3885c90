package issuers

import (
	"errors"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	josejson "github.com/go-jose/go-jose/v4/json"
	"github.com/go-jose/go-jose/v4/jwt"

	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

const (
	// TokenBytesMax leaves room for the rest of the TCP protocol's first frame.
	TokenBytesMax = 15 << 10

	// clockSkewMax is how far the provider's clock may be ahead. A token's end has no leeway.
	clockSkewMax = time.Minute
)

// IsJWT reports whether a token has the form of a JWT.
func IsJWT(token string) bool {
	return !strings.HasPrefix(token, "firn_") && strings.Count(token, ".") >= 2
}

// parsed is a token that is not verified yet.
type parsed struct {
	signed *jose.JSONWebSignature
	header *jose.Header
	claims jwt.Claims
	issued time.Time // without the claim iat: when it was presented
}

func parse(token string, presented time.Time) (*parsed, error) {
	if len(token) > TokenBytesMax {
		return nil, refusal("the token is %d bytes; the limit is %d, so configure the provider to include fewer claims", len(token), TokenBytesMax)
	}
	signed, err := jose.ParseSignedCompact(token, algorithms)
	if wrong, ok := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); ok {
		return nil, refusal("the token's algorithm is %.20q; the accepted ones are %v", wrong.Got, algorithms)
	}
	if err != nil { // the library's text may quote the token
		return nil, refusal("the token is malformed: it is not a signed JWT (three base64url parts separated by dots)")
	}
	p := &parsed{signed: signed, header: &signed.Signatures[0].Header, issued: presented}
	if josejson.Unmarshal(signed.UnsafePayloadWithoutVerification(), &p.claims) != nil {
		return nil, refusal("the token is malformed: its claims are not a JSON object, a claim is duplicated, or one of iss, sub, aud, exp, nbf, iat and jti has the wrong type")
	}
	if p.claims.Expiry == nil {
		return nil, refusal("the token has no claim exp, so it would never expire")
	}
	if year := p.claims.Expiry.Time().UTC().Year(); year < 1970 || year > 9999 {
		return nil, refusal("the token's claim exp is %d; it must count seconds since 1970, not milliseconds", *p.claims.Expiry)
	}
	if p.claims.IssuedAt != nil {
		p.issued = p.claims.IssuedAt.Time()
	}
	return p, nil
}

// verify returns who a token is, as far as the known keys tell. A refusal names no issuer but the
// token's, because the others' names can be those of customers.
func (s *Issuers) verify(token *parsed, now time.Time) (access.Actor, error) {
	is := s.file.Load().match(token.claims.Issuer)
	if is == nil {
		return access.Actor{}, refusal("the token's issuer is %.200q, which is not in this node's issuers file; %s", token.claims.Issuer, unknownIssuerRemedy(&token.claims))
	}
	claims, err := is.validClaims(token, now)
	if err != nil {
		return access.Actor{}, err
	}
	m, err := is.mappingFor(claims)
	if err != nil {
		return access.Actor{}, err
	}
	if err := is.checkMatch(m, claims); err != nil {
		return access.Actor{}, err
	}
	return m.actorOf(claims)
}

// validClaims returns the claims of a token that the issuer has made for calls to Firn.
func (is *issuer) validClaims(token *parsed, now time.Time) (*rawjson.Value, error) {
	payload, err := is.provider.verify(token)
	if err != nil {
		if remedy := providersOwnTokenRemedy(&token.claims); remedy != "" {
			return nil, refusal("the token's signature cannot be verified: %s", remedy)
		}
		return nil, err
	}
	claims, err := rawjson.Parse(payload, TokenBytesMax)
	if err != nil {
		return nil, refusal("the token is malformed: its claims are nested too deeply, or are not UTF-8")
	}
	if err := is.checkTenantID(token.claims.Issuer, &claims); err != nil {
		return nil, err
	}
	if err := is.checkKind(token.header, &claims); err != nil {
		return nil, err
	}
	if err := is.checkAudience(&claims); err != nil {
		return nil, err
	}
	return &claims, checkTimes(&token.claims, now)
}

func (p *policy) checkAudience(claims *rawjson.Value) error {
	got := valuesOf(claims, p.audienceClaim)
	switch {
	case overlap(got, p.audiences):
		return nil
	case p.audienceClaim.String() != defaultAudience.String():
		return refusal("the token's audience claim %s is %s; this node accepts %q, so send an access token with that audience", p.audienceClaim, shown(claims.Get(p.audienceClaim)), p.audiences)
	case got == nil && claims.Get(clientID) != nil:
		return refusal("the token's audience is []; this node accepts %q. If the provider names only the client, as Cognito does, set audience-claim: /client_id in the issuers file", p.audiences)
	}
	return refusal("the token's audience is %.100q; this node accepts %q, so have the provider add that", got, p.audiences)
}

func checkTimes(c *jwt.Claims, now time.Time) error {
	switch err := c.ValidateWithLeeway(jwt.Expected{Time: now}, clockSkewMax); {
	case errors.Is(err, jwt.ErrNotValidYet):
		return refusal("the token is not valid before %s, and this node's time is %s; check both clocks", timeText(c.NotBefore.Time()), timeText(now))
	case errors.Is(err, jwt.ErrIssuedInTheFuture):
		return refusal("the token was issued at %s, and this node's time is %s; check both clocks", timeText(c.IssuedAt.Time()), timeText(now))
	case err != nil:
		return refusal("the token is not valid: %v", err)
	}
	return nil
}
