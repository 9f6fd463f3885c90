//go:build integration

package issuers

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func TestKindsOfTokens(t *testing.T) {
	t.Parallel()
	key := jose.JSONWebKey{Key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}
	keys := issuerstest.File(t, fmt.Sprintf(`{"keys":[%s]}`, must(json.Marshal(key.Public()))))
	s := trust(t, fmt.Sprintf("- {issuer: i, audience: firn, keys: %q, users: %s}", keys, anybody))
	token := func(kind jose.ContentType, more claims) *Token {
		all := claims{"iss": "i", "aud": "firn", "sub": "ann", "exp": time.Now().Unix() + 3600}
		maps.Copy(all, more)
		signer := must(jose.NewSigner(jose.SigningKey{Algorithm: jose.EdDSA, Key: key}, new(jose.SignerOptions).WithType(kind)))
		return s.present(must(must(signer.Sign(must(json.Marshal(all)))).CompactSerialize()))
	}
	s.want(token("at+jwt", nil), 0, "u::ann")
	s.want(token("JWT", claims{"events": []string{"read"}, "cnf": nil}), 0, "u::ann")
	s.want(token("application/Logout+JWT", nil), firn.ErrUnauthenticated, "a logout token")
	s.want(token("JWT", claims{"events": claims{"http://schemas.openid.net/event/backchannel-logout": claims{}}}), firn.ErrUnauthenticated, "a logout token")
	s.want(token("secevent+jwt", nil), firn.ErrUnauthenticated, "a security event token")
	s.want(token("JWT", claims{"cnf": claims{"x5t#S256": "x"}}), firn.ErrUnauthenticated, "bound to a key")
}
