package firn

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// Role is a built-in set of [Rights]. Each role includes the ones before it.
type Role uint8

// The built-in roles. If no streams limit them, they include [RightMetrics].
const (
	RoleRead  Role = 1 // [RightRead]
	RoleWrite Role = 2 // [StreamRights]
	RoleAdmin Role = 3 // everything, on every stream
)

var roleNames = []string{RoleRead: "read", RoleWrite: "write", RoleAdmin: "admin"}

// String returns the role's name, or "" for an unknown role.
func (r Role) String() string {
	if int(r) < len(roleNames) {
		return roleNames[r]
	}
	return ""
}

// ParseRole parses a role's name.
func ParseRole(name string) (Role, error) {
	if i := slices.Index(roleNames, name); i > 0 {
		return Role(i), nil
	}
	return 0, Errorf(ErrInvalid, "unknown role %.40q; the roles are %s", name, strings.Join(roleNames[RoleRead:], ", "))
}

// User is a user of a cluster. [ParseUser] reads it from its [Definition].
type User struct {
	Name    string
	Role    Role        // 0: none
	Streams []string    // limits Role to streams whose names begin with one of these; none: every stream
	Tokens  []UserToken // the newest first; none: the user needs a certificate or an identity provider

	Roles     []string  // names of definitions of class [RoleDefinition]
	Rules     Rules     // its own, in addition to those of its roles
	Until     time.Time // when it expires; zero: never
	Suspended bool
}

// UserToken describes a token. Neither the token nor its hash is ever shown.
type UserToken struct {
	Made  time.Time
	Until time.Time // when it expires; zero: not by itself
}

// UserStreamsMax is the highest number of prefixes in User.Streams.
const UserStreamsMax = 64

// UserRolesMax is the highest number of names in User.Roles.
const UserRolesMax = 16

// NewToken returns a new token with 256 random bits.
func NewToken() string {
	var random [32]byte
	rand.Read(random[:]) // never fails, see crypto/rand
	return "firn_" + base64.RawURLEncoding.EncodeToString(random[:])
}

// TokenHash returns what a cluster stores of a token: its SHA-256. A fast hash
// is enough, since 256 random bits cannot be guessed.
func TokenHash(token string) [32]byte { return sha256.Sum256([]byte(token)) }

// userSource is the source of a user's definition, as stores show it.
type userSource struct {
	Role    string            `json:"role,omitempty"`
	Streams []string          `json:"streams,omitempty"`
	Tokens  []userTokenSource `json:"tokens,omitempty"`
	Roles   []string          `json:"roles,omitempty"`
	Rules
	Until     time.Time `json:"until,omitzero"`
	Suspended bool      `json:"suspended,omitempty"`
}

type userTokenSource struct {
	Made  time.Time `json:"made"`
	Until time.Time `json:"until,omitzero"`
}

// UserSource returns the source of a user's definition, as stores show it.
func UserSource(u *User) []byte {
	s := userSource{Role: u.Role.String(), Streams: u.Streams, Roles: u.Roles, Rules: u.Rules, Until: u.Until, Suspended: u.Suspended}
	for _, t := range u.Tokens {
		s.Tokens = append(s.Tokens, userTokenSource(t))
	}
	return marshalSource(&s)
}

// ParseUser reads a user from its definition, as stores return it.
func ParseUser(d *Definition) (User, error) {
	var s userSource
	if err := json.Unmarshal(d.Source, &s); err != nil {
		return User{Name: d.Name}, fmt.Errorf("the user %s: %w", d.Name, err)
	}
	u := User{Name: d.Name, Streams: s.Streams, Roles: s.Roles, Rules: s.Rules, Until: s.Until, Suspended: s.Suspended}
	u.Role, _ = ParseRole(s.Role)
	for _, t := range s.Tokens {
		u.Tokens = append(u.Tokens, UserToken(t))
	}
	return u, nil
}

// UserChange creates or changes a user. Its [UserChange.Source] is the source
// of a definition of class [UserDefinition]. A new user needs a role or a rule; of
// an existing one, only what is set changes.
type UserChange struct {
	Role    Role          // 0: unchanged, or none if Roles is set
	Streams *[]string     // nil: unchanged
	Token   *[32]byte     // the hash of a new token (see [TokenHash]); nil: no new token
	Overlap time.Duration // how long older tokens stay valid beside a new one, to the microsecond; at most [UserOverlapMax]

	Roles       *[]string  // named roles; nil: unchanged, or none if Role is set
	Allow, Deny *[]Rule    // nil: unchanged
	Until       *time.Time // when the user expires; nil: unchanged; zero: never
	Suspended   *bool      // nil: unchanged
	TokenUntil  time.Time  // when the new token expires; zero: never
}

// UserOverlapMax is the longest time for which older tokens can stay valid.
const UserOverlapMax = 90 * 24 * time.Hour

type userChangeSource struct {
	Role       string    `json:"role,omitempty"`
	Streams    *[]string `json:"streams,omitempty"`
	Token      string    `json:"token_sha256,omitempty"`
	Overlap    int64     `json:"overlap_us,omitempty"`
	Roles      *[]string `json:"roles,omitempty"`
	Allow      *[]Rule   `json:"allow,omitempty"`
	Deny       *[]Rule   `json:"deny,omitempty"`
	Until      string    `json:"until,omitempty"`
	Suspended  *bool     `json:"suspended,omitempty"`
	TokenUntil string    `json:"token_until,omitempty"`
}

// Source returns the change as the source of a definition.
func (c *UserChange) Source() []byte {
	s := userChangeSource{
		Role: c.Role.String(), Streams: notNull(c.Streams), Overlap: c.Overlap.Microseconds(),
		Roles: notNull(c.Roles), Allow: notNull(c.Allow), Deny: notNull(c.Deny), Suspended: c.Suspended,
	}
	if c.Token != nil {
		s.Token = hex.EncodeToString(c.Token[:])
	}
	if c.Until != nil {
		s.Until = formatEnd(*c.Until)
	}
	if !c.TokenUntil.IsZero() {
		s.TokenUntil = formatEnd(c.TokenUntil)
	}
	return marshalSource(&s)
}

// notNull keeps an empty list from being written as null, which means unchanged.
func notNull[T any](list *[]T) *[]T {
	if list != nil && *list == nil {
		return &[]T{}
	}
	return list
}

// ParseUserChange parses and checks what [UserChange.Source] returns.
func ParseUserChange(source []byte) (c UserChange, err error) {
	var s userChangeSource
	if err := unmarshalSource(source, &s, "a user is defined by a JSON object with role, streams, roles, allow, deny, until, suspended, token_sha256, token_until or overlap_us"); err != nil {
		return c, err
	}
	c = UserChange{Streams: s.Streams, Roles: s.Roles, Allow: s.Allow, Deny: s.Deny, Suspended: s.Suspended}
	if s.Role != "" {
		if c.Role, err = ParseRole(s.Role); err != nil {
			return c, err
		}
	}
	if s.Until != "" {
		c.Until = new(time.Time)
		if *c.Until, err = parseEnd(s.Until); err != nil {
			return c, err
		}
	}
	if err := c.parseToken(&s); err != nil {
		return c, err
	}
	if c.Roles != nil && len(*c.Roles) > UserRolesMax {
		return c, Errorf(ErrInvalid, "the user has %d roles; the limit is %d", len(*c.Roles), UserRolesMax)
	}
	if err := checkRules(c.Allow, c.Deny); err != nil || c.Streams == nil {
		return c, err
	}
	return c, checkUserStreams(*c.Streams)
}

func (c *UserChange) parseToken(s *userChangeSource) (err error) {
	if s.Token != "" {
		hash, err := hex.DecodeString(s.Token)
		if err != nil || len(hash) != len(c.Token) {
			return Errorf(ErrInvalid, "a token's SHA-256 must be 64 hexadecimal digits")
		}
		c.Token = (*[32]byte)(hash)
	}
	if c.Overlap = time.Duration(s.Overlap) * time.Microsecond; s.Overlap < 0 || s.Overlap > UserOverlapMax.Microseconds() || c.Overlap > 0 && c.Token == nil {
		return Errorf(ErrInvalid, "the token overlap is %v; it must be 0 to %v, and requires a new token", c.Overlap, UserOverlapMax)
	}
	if s.TokenUntil == "" {
		return nil
	}
	if c.Token == nil {
		return Errorf(ErrInvalid, "the token end date %.40q requires a new token", s.TokenUntil)
	}
	c.TokenUntil, err = parseEnd(s.TokenUntil)
	return err
}

func formatEnd(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return t.UTC().Format(time.RFC3339Nano)
}

func parseEnd(text string) (time.Time, error) {
	if text == "never" {
		return time.Time{}, nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if t = t.UTC(); err != nil || t.Unix() <= 0 || t.Year() > 9999 {
		return time.Time{}, Errorf(ErrInvalid, "%.40q is not a valid end date; use a time such as 2030-03-01T14:32:07Z, or never", text)
	}
	return t.Truncate(time.Microsecond), nil
}

func checkUserStreams(prefixes []string) error {
	if len(prefixes) > UserStreamsMax {
		return Errorf(ErrInvalid, "there are %d stream prefixes, and the limit is %d; use a common prefix for related streams", len(prefixes), UserStreamsMax)
	}
	for _, p := range prefixes {
		switch {
		case p == "":
			return Errorf(ErrInvalid, "an empty stream prefix selects every stream; omit it")
		case len(p) > StreamNameBytesMax || !utf8.ValidString(p):
			return Errorf(ErrInvalid, "%.64q is not a valid stream prefix; use 1 to %d bytes of UTF-8", p, StreamNameBytesMax)
		case IsSystem(p) && !strings.HasPrefix(p, ImportStreamPrefix):
			return Errorf(ErrInvalid, "the stream prefix %.64q selects system streams, of which only %s can be granted; a stream's lifecycle events are visible to anyone who can read the stream", p, ImportStreamPrefix)
		}
	}
	return nil
}

// Caller describes who makes a call, as a node sees it.
type Caller struct {
	Name   string    // "": the store is open; with an identity provider's token: USER:TENANT:SUBJECT
	Proof  string    // "token", "certificate", "oidc", or "" if the store is open
	Admin  bool      // it may do everything
	Roles  []string  // built-in and named ones
	Rights Rights    // those that it has on at least some streams
	Rules  Rules     `wire:"inline"` // its own and those of its roles; none for an admin
	Until  time.Time // when the user or its proof expires; zero: never
}

// ImportStream returns the stream in which the caller's import of this name can keep
// its progress. Every user who may append can use its own.
func (c Caller) ImportStream(name string) string { return ImportStreamPrefix + c.Name + "/" + name }

// AuditStream is the system stream in which nodes record sign-ins, refusals and
// reads by admins, if they were started to do so.
const AuditStream = "$audit"
