package issuers

import (
	"crypto/rsa"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/go-jose/go-jose/v4"

	"github.com/firndb/firn/internal/encoding/textfile"
)

// algorithms are all asymmetric. With HMAC, whoever can verify a token can also make one.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

const rsaBitsMin = 2048 // RFC 7518, section 3.3

func readKeys(path string) ([]jose.JSONWebKey, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, fmt.Errorf("the keys cannot be read: %w", err)
	}
	return parseKeys(path, text)
}

// parseKeys returns the public signing keys of a key set, and skips all others (RFC 7517,
// section 5). If there are none, the list is empty but not nil: the provider has withdrawn them.
func parseKeys(from string, text []byte) ([]jose.JSONWebKey, error) {
	var set struct{ Keys []json.RawMessage }
	if json.Unmarshal(text, &set) != nil || set.Keys == nil {
		return nil, fmt.Errorf(`%s is no JSON Web Key Set, which begins with {"keys": […`, from)
	}
	keys := []jose.JSONWebKey{}
	for _, one := range set.Keys {
		if key, ok := signingKey(one); ok {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return keys, fmt.Errorf("%s has no public key for signatures: RSA with at least %d bits, ECDSA or Ed25519", from, rsaBitsMin)
	}
	return keys, nil
}

func signingKey(text []byte) (key jose.JSONWebKey, ok bool) {
	var limits struct {
		Operations []string `json:"key_ops"` // which the library ignores
	}
	if key.UnmarshalJSON(text) != nil || json.Unmarshal(text, &limits) != nil || !key.IsPublic() {
		return key, false
	}
	if public, isRSA := key.Key.(*rsa.PublicKey); isRSA && public.N.BitLen() < rsaBitsMin {
		return key, false
	}
	mayVerify := limits.Operations == nil || slices.Contains(limits.Operations, "verify")
	return key, mayVerify && (key.Use == "" || key.Use == "sig")
}

// sameKeys ignores the order, which some providers change with each answer.
func sameKeys(a, b []jose.JSONWebKey) bool {
	sorted := func(keys []jose.JSONWebKey) (all []string) {
		for _, key := range keys {
			text, _ := key.MarshalJSON() // it was parsed from JSON
			all = append(all, string(text))
		}
		slices.Sort(all)
		return all
	}
	return slices.Equal(sorted(a), sorted(b))
}
