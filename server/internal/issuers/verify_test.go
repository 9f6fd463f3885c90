//go:build integration

package issuers

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	p, stranger := issuerstest.Start(t), issuerstest.Start(t)
	s := trust(t, p.Entry(anybody))
	with := func(c claims) string { return p.Token(time.Hour, c) }
	good, now := strings.Split(with(nil), "."), time.Now().Unix()
	encoded := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte(text)) }
	valid := claims{"iss": p.URL, "aud": "firn", "sub": "ann", "exp": now + 3600}
	for token, cause := range map[string]string{
		with(claims{"aud": "account"}):                  `audience is ["account"]; this node accepts ["firn"]`,
		with(claims{"aud": nil}):                        `audience is []`,
		with(claims{"iss": p.URL + "/"}):                fmt.Sprintf(`issuer is "%s/", which is not in`, p.URL),
		with(claims{"iss": "a@example.com"}):            `issuer is "…@example.com"`,
		with(claims{"iss": nil}):                        `issuer is ""`,
		stranger.Token(time.Hour, nil):                  "issuer is",
		stranger.Token(time.Hour, claims{"iss": p.URL}): "signature is invalid",
		with(claims{"exp": now}):                        "expired at",
		with(claims{"exp": 0}):                          "expired at 1970",
		with(claims{"exp": -62135596800}):               "seconds since 1970", // Go's zero time
		with(claims{"exp": now * 1000}):                 "not milliseconds",
		with(claims{"exp": nil}):                        "no claim exp",
		with(claims{"exp": "tomorrow"}):                 "malformed",
		with(claims{"nbf": now + 3000}):                 "not valid before",
		with(claims{"iat": now + 3000}):                 "issued at",
		with(claims{"sub": nil}):                        "/sub must name one subject, but is missing",
		with(claims{"sub": strings.Repeat("s", 300)}):   "the limit is 255",
		with(claims{"x": strings.Repeat("x", 15<<10)}):  "the limit is 15360",

		good[0] + "." + strings.Split(with(claims{"sub": "boss"}), ".")[1] + "." + good[2]: "signature is invalid",
		good[0] + "." + good[1] + ".":                                      "signature is invalid",
		good[0] + "." + encoded(`{"iss":"a","iss":"b"}`) + "." + good[2]:   "malformed",
		encoded(`{"alg":"none"}`) + "." + good[1] + ".":                    `algorithm is "none"`,
		encoded(`{"alg":"RS256","kid":"key-1"}`) + "." + good[1] + ".AAAA": "with the algorithm RS256",
		issuerstest.Sign(jose.HS256, must(json.Marshal(p.Keys())), valid):  `algorithm is "HS256"`,

		with(claims{"aud": nil, "client_id": "firn"}):                                         "set audience-claim: /client_id",
		with(claims{"iss": withTenant(entraV1, acme)}):                                        "requestedAccessTokenVersion",
		stranger.Token(time.Hour, claims{"iss": p.URL, "aud": "https://graph.microsoft.com"}): "for Microsoft Graph",
		with(claims{"iss": "https://acme.okta.com", "aud": "https://acme.okta.com"}):          "a custom authorization server",

		"one.two.three": "malformed",
		"a.b.c.d.e":     "malformed",
	} {
		s.want(s.present(token), firn.ErrUnauthenticated, cause)
	}
	s.want(s.present(with(claims{"aud": []string{"account", "firn"}, "nbf": now + 30})), 0, "u::ann")
	if _, err := s.present(with(claims{"iss": "other"})).Check(s.now()); strings.Contains(err.Error(), p.URL) {
		t.Errorf("a caller learns the issuers: %v", err)
	}
	if stranger.Fetches.Load() > 0 {
		t.Error("keys were fetched from an address that only a token names")
	}
}

func TestTheEndHasNoLeeway(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	token := trust(t, p.Entry(anybody)).present(p.Token(time.Hour, nil))
	if _, err := token.Check(token.End().Add(-time.Nanosecond)); err != nil {
		t.Error(err)
	}
	if _, err := token.Check(token.End()); err == nil {
		t.Error("it is valid at its end")
	}
}

func TestMapping(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	s := trust(t, p.Entry(`[{when: {/realm_access/roles: dba, /email_verified: True}, user: dba, subject: /oid},`+
		`{when: {/scope: firn.read}, user: reader, subject: none}, {when: {"/https:~1~1shop~1app": 7}, user: customer, tenant: /org}]`))
	dba := claims{"roles": []string{"staff", "dba"}}
	for _, c := range []struct {
		claims claims
		kind   firn.Kind
		want   string
	}{
		{claims{"realm_access": dba, "email_verified": true, "oid": "a/b", "scope": "firn.read"}, 0, "dba::a%2Fb"},
		{claims{"realm_access": dba, "email_verified": false, "scope": "openid firn.read"}, 0, "reader::"},
		{claims{"scope": "firn.reader"}, firn.ErrUnauthenticated, `/realm_access/roles is missing, /scope is "firn.reader"`},
		{claims{"realm_access": claims{"roles": "not dba"}, "email_verified": true}, firn.ErrUnauthenticated, "no entry"},
		{claims{"https://shop/app": 7, "org": "acme"}, 0, "customer:acme:ann"},
		{claims{"https://shop/app": "7", "org": []string{"acme"}}, 0, "customer:acme:ann"},
		{claims{"https://shop/app": 7, "org": 12345678901234567}, 0, "customer:12345678901234567:ann"},
		{claims{"https://shop/app": 7, "org": []string{"acme", "globex"}}, firn.ErrUnauthenticated, "/org must name one tenant"},
		{claims{"https://shop/app": 7, "org": ""}, firn.ErrUnauthenticated, "/org must name one tenant"},
		{claims{"https://shop/app": 7, "org": true}, firn.ErrUnauthenticated, "/org must name one tenant"},
		{claims{"https://shop/app": 7, "_claim_names": claims{"org": "src1"}}, firn.ErrUnauthenticated, "has left out"},
		{claims{"https://shop/app": 7}, firn.ErrUnauthenticated, "is missing"},
		{claims{"https://shop/app": 7, "org": "acme/x"}, firn.ErrUnauthenticated, `the tenant is "acme/x"`},
	} {
		s.want(s.present(p.Token(time.Hour, c.claims)), c.kind, c.want)
	}
}

func TestKindsOfKeys(t *testing.T) {
	t.Parallel()
	strong, weak := must(rsa.GenerateKey(rand.Reader, 2048)), must(rsa.GenerateKey(rand.Reader, 1024))
	curve := must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader))
	edwards := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	cases := []struct {
		key       jose.JSONWebKey
		more      string // fields of the published key
		algorithm jose.SignatureAlgorithm
		refusal   string
	}{
		{jose.JSONWebKey{Key: strong, KeyID: "rsa"}, `"use":"sig",`, jose.RS256, ""},
		{jose.JSONWebKey{Key: strong, KeyID: "pss"}, `"key_ops":["verify"],`, jose.PS384, ""},
		{jose.JSONWebKey{Key: strong, KeyID: "odd"}, `"x5c":["AAAA"],"x5t":"?","x5t#S256":"?",`, jose.RS256, ""},
		{jose.JSONWebKey{Key: curve}, "", jose.ES384, ""},
		{jose.JSONWebKey{Key: edwards, KeyID: "ed"}, "", jose.EdDSA, ""},
		{jose.JSONWebKey{Key: strong, KeyID: "enc"}, `"use":"enc",`, jose.RS256, `its use is "enc"`},
		{jose.JSONWebKey{Key: strong, KeyID: "wrap"}, `"key_ops":["wrapKey"],`, jose.RS256, "its key_ops lack"},
		{jose.JSONWebKey{Key: strong, KeyID: "other"}, `"alg":"RS512",`, jose.RS256, "signature is invalid"},
		{jose.JSONWebKey{Key: weak, KeyID: "weak"}, "", jose.RS256, "it has 1024 bits"},
	}
	set := `{"keys":[7,{"kty":"future"},{"kty":"oct","k":"c2VjcmV0"}`
	for _, c := range cases {
		set += ",{" + c.more + string(must(json.Marshal(c.key.Public()))[1:])
	}
	s := trust(t, fmt.Sprintf("- {issuer: kubernetes, audience: firn, keys: '%s', users: %s}", issuerstest.File(t, "\uFEFF"+set+"]}"), anybody))
	for _, c := range cases {
		token := s.present(issuerstest.Sign(c.algorithm, c.key, claims{"iss": "kubernetes", "aud": "firn", "sub": "ann", "iat": 1, "exp": time.Now().Unix() + 3600}))
		if c.refusal == "" {
			s.want(token, 0, "u::ann")
		} else {
			s.want(token, firn.ErrUnauthenticated, c.refusal)
		}
	}
}
