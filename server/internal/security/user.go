package security

import (
	"encoding/hex"
	"encoding/json"
	"time"

	"github.com/firndb/firn"
)

// User is a user as defined in the log. It does not change. [firn.User] explains
// the fields.
type User struct {
	Name      string
	Role      firn.Role
	Streams   []string
	Tokens    []Token
	Roles     []string
	Rules     firn.Rules
	Until     time.Time
	Suspended bool

	// NameFreed is when an earlier user of this name was removed; zero: there was
	// none. Certificates that were issued before belong to that user.
	NameFreed time.Time
}

// Token is one token of a user.
type Token struct {
	Hash  Hash
	Made  time.Time
	Until time.Time // zero: it does not expire
}

func expired(until, now time.Time) bool { return !until.IsZero() && !now.Before(until) }

// Extended reports whether the user has anything that nodes before cluster version 3
// do not know.
func (u *User) Extended() bool {
	return u.Role == 0 || u.hasRules() || !u.Until.IsZero() || u.Suspended
}

func (u *User) hasRules() bool { return len(u.Roles)+len(u.Rules.Allow)+len(u.Rules.Deny) > 0 }

// extendedRole is the role in the body of an extended user. It keeps the engine
// from counting an admin who expires or is suspended as the last admin.
const extendedRole = "extended"

// body is the body of a user's definition; see docs/internals/formats/user.md.
type body struct {
	Role    string      `json:"role"`
	Streams []string    `json:"streams,omitempty"`
	Tokens  []tokenBody `json:"tokens,omitempty"`
	BuiltIn string      `json:"built_in,omitempty"`
	Roles   []string    `json:"roles,omitempty"`
	firn.Rules
	Until     int64 `json:"until_us,omitempty"`
	Suspended bool  `json:"suspended,omitempty"`
	NameFreed int64 `json:"name_freed_us,omitempty"`
}

type tokenBody struct {
	Hash  string `json:"sha256"`
	Made  int64  `json:"made_us"`
	Until int64  `json:"until_us,omitempty"`
}

// Encode returns the body of the user's definition.
func (u *User) Encode() []byte {
	b := body{
		Role: u.Role.String(), Streams: u.Streams, Roles: u.Roles, Rules: u.Rules,
		Until: toMicros(u.Until), Suspended: u.Suspended, NameFreed: toMicros(u.NameFreed),
	}
	if u.Extended() {
		b.Role, b.BuiltIn = extendedRole, b.Role
	}
	for _, t := range u.Tokens {
		b.Tokens = append(b.Tokens, tokenBody{hex.EncodeToString(t.Hash[:]), toMicros(t.Made), toMicros(t.Until)})
	}
	text, err := json.Marshal(&b)
	if err != nil {
		panic(err) // cannot happen: strings and numbers
	}
	return text
}

// ParseUser reads the body of a user's definition.
func ParseUser(name string, text []byte) (*User, error) {
	var b body
	err := json.Unmarshal(text, &b)
	u := &User{
		Name: name, Streams: b.Streams, Roles: b.Roles, Rules: b.Rules,
		Until: fromMicros(b.Until), Suspended: b.Suspended, NameFreed: fromMicros(b.NameFreed),
	}
	switch {
	case err != nil:
	case b.Role != extendedRole:
		u.Role, err = firn.ParseRole(b.Role)
	case b.BuiltIn != "":
		u.Role, err = firn.ParseRole(b.BuiltIn)
	}
	for _, t := range b.Tokens {
		hash, bad := hex.DecodeString(t.Hash)
		if bad != nil || len(hash) != len(Hash{}) {
			err = firn.Errorf(firn.ErrDamaged, "a token has no hash")
			break
		}
		u.Tokens = append(u.Tokens, Token{Hash(hash), fromMicros(t.Made), fromMicros(t.Until)})
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrDamaged, "the definition of the user %s cannot be read by this node: %v; define it again", name, err)
	}
	return u, nil
}

// Shown returns the user without the hashes of its tokens.
func (u *User) Shown() *firn.User {
	shown := &firn.User{Name: u.Name, Role: u.Role, Streams: u.Streams, Roles: u.Roles, Rules: u.Rules, Until: u.Until, Suspended: u.Suspended}
	for _, t := range u.Tokens {
		shown.Tokens = append(shown.Tokens, firn.UserToken{Made: t.Made, Until: t.Until})
	}
	return shown
}

func toMicros(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMicro()
}

func fromMicros(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(micros).UTC()
}
