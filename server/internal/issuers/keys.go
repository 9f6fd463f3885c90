package issuers

import (
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"

	"github.com/firndb/firn/internal/encoding/textfile"
)

// algorithms are all asymmetric. With HMAC, whoever can verify a token can also make one.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

const rsaBitsMin = 2048 // RFC 7518, section 3.3

// signingKey is a public key that a provider has published.
type signingKey struct {
	jose.JSONWebKey
	tenantID string // the only Entra tenant for which it may sign; "": any
}

// keySet is a JSON Web Key Set.
type keySet struct {
	keys    []signingKey      // empty but not nil if the provider has withdrawn all
	skipped map[string]string // why each other key is not used, by its id
}

func readKeys(path string) (keySet, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return keySet{}, fmt.Errorf("the keys cannot be read: %w", err)
	}
	return parseKeys(path, text)
}

// parseKeys skips all but the public signing keys (RFC 7517, section 5).
func parseKeys(from string, text []byte) (keySet, error) {
	var published struct{ Keys []json.RawMessage }
	if json.Unmarshal(text, &published) != nil || published.Keys == nil {
		return keySet{}, fmt.Errorf(`%s is not a JSON Web Key Set, which begins with {"keys": […`, from)
	}
	set := keySet{keys: []signingKey{}, skipped: map[string]string{}}
	var reasons strings.Builder
	for _, one := range published.Keys {
		var fields map[string]any
		_ = json.Unmarshal(one, &fields) // what is not an object fails below
		key, err := parseKey(fields)
		if err == nil {
			set.keys = append(set.keys, key)
			continue
		}
		id, _ := fields["kid"].(string)
		set.skipped[id] = err.Error()
		fmt.Fprintf(&reasons, "; the key %.80q is skipped because %v", id, err)
	}
	if len(set.keys) == 0 {
		return set, fmt.Errorf("%s has no public key for signatures%.500s", from, reasons.String())
	}
	return set, nil
}

func parseKey(fields map[string]any) (key signingKey, _ error) {
	// A signature needs no certificate, and the library refuses a key for any flaw in one, such as a
	// negative serial number.
	maps.DeleteFunc(fields, func(name string, _ any) bool { return strings.HasPrefix(name, "x5") })
	text, _ := json.Marshal(fields) // it was parsed from JSON
	if err := key.UnmarshalJSON(text); err != nil {
		return key, fmt.Errorf("it is not a valid RSA, ECDSA or Ed25519 key (%.120s)", strings.TrimPrefix(err.Error(), "go-jose/go-jose: "))
	}
	public, isRSA := key.Key.(*rsa.PublicKey)
	operations, _ := fields["key_ops"].([]any) // which the library ignores
	switch {
	case !key.IsPublic():
		return key, errors.New("it is a private or a symmetric key")
	case isRSA && public.N.BitLen() < rsaBitsMin:
		return key, fmt.Errorf("it has %d bits, and RSA needs at least %d", public.N.BitLen(), rsaBitsMin)
	case key.Use != "" && key.Use != "sig":
		return key, fmt.Errorf(`its use is %.20q, not "sig"`, key.Use)
	case fields["key_ops"] != nil && !slices.Contains(operations, "verify"):
		return key, errors.New(`its key_ops lack "verify"`)
	}
	issuer, _ := fields["issuer"].(string)
	key.tenantID = tenantIDOf(issuer)
	return key, nil
}

// maySignFor keeps the key of Microsoft's personal accounts, which is in every Entra key set, from
// signing for a company.
func (k *signingKey) maySignFor(iss string) bool {
	if k.tenantID == "" {
		return true
	}
	id := tenantIDOf(iss)
	return id == "" || id == k.tenantID
}

// sameKeys ignores the order, which some providers change with each answer.
func sameKeys(a, b []signingKey) bool {
	sorted := func(keys []signingKey) (all []string) {
		for _, key := range keys {
			text, _ := key.MarshalJSON() // it was parsed from JSON
			all = append(all, string(text)+key.tenantID)
		}
		slices.Sort(all)
		return all
	}
	return slices.Equal(sorted(a), sorted(b))
}
