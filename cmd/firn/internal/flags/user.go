package flags

import (
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// User has the flags of the commands that change a user.
type User struct {
	AllStreams, NoToken bool
	Overlap             time.Duration

	roles             roleList
	streams           []string
	rules             Rules
	until, tokenUntil string
	hash              string
}

// AddRights adds the flags that say what a user may do, and for how long.
func (o *User) AddRights(f *pflag.FlagSet) {
	f.Var(&o.roles, "role", "role to assign: read, write, admin, a role from firn role list, or none; may be repeated")
	f.StringArrayVar(&o.streams, "streams", nil, "restrict the read or write role to streams whose name starts with this prefix; may be repeated (default: all streams)")
	o.rules.Add(f)
	f.StringVar(&o.until, "until", "", "when the user expires: a date (2030-03-01, at 00:00 UTC), a timestamp (2030-03-01T14:00:00Z), a duration from now (90d), or never")
}

// AddToken adds the flags for a new token.
func (o *User) AddToken(f *pflag.FlagSet) {
	f.StringVar(&o.hash, "token-sha256", "", "SHA-256 hash, in hexadecimal, of a token that was generated elsewhere (default: generate a token and print it)")
	f.StringVar(&o.tokenUntil, "token-until", "", "when the token expires: a date (2030-03-01, at 00:00 UTC), a timestamp (2030-03-01T14:00:00Z), or a duration from now (90d) (default: never)")
}

// Change returns the change that the flags describe.
func (o *User) Change(now func() time.Time) (c firn.UserChange, err error) {
	switch {
	case o.AllStreams && len(o.streams) > 0:
		return c, firn.Errorf(firn.ErrInvalid, "--streams cannot be combined with --all-streams")
	case o.NoToken && o.hash != "":
		return c, firn.Errorf(firn.ErrInvalid, "--no-token cannot be combined with --token-sha256")
	case o.AllStreams || len(o.streams) > 0:
		c.Streams = &o.streams
	}
	c.Overlap = o.Overlap
	if c.Role, c.Roles, err = o.roles.split(); err != nil {
		return c, err
	}
	if c.Allow, c.Deny, err = o.rules.Parse(); err != nil {
		return c, err
	}
	if o.hash != "" {
		hash, err := hex.DecodeString(o.hash)
		if err != nil || len(hash) != len(c.Token) {
			return c, firn.Errorf(firn.ErrInvalid, "--token-sha256 %.80q is not valid; use 64 hexadecimal digits", o.hash)
		}
		c.Token = (*[32]byte)(hash)
	}
	if o.until != "" {
		c.Until = new(time.Time)
		*c.Until, err = parseEnd("--until", o.until, now())
	}
	if o.tokenUntil != "" && err == nil {
		c.TokenUntil, err = parseEnd("--token-until", o.tokenUntil, now())
	}
	return c, err
}

// Words returns the flags that make the same change again, also at a later time.
func (o *User) Words(c *firn.UserChange) []string {
	words := slices.Concat(repeat("--role", o.roles), repeat("--streams", o.streams), o.rules.Words())
	if o.AllStreams {
		words = append(words, "--all-streams")
	}
	if o.NoToken {
		words = append(words, "--no-token")
	}
	if c.Until != nil {
		words = append(words, "--until", formatEnd(*c.Until))
	}
	if c.Overlap > 0 {
		words = append(words, "--overlap", c.Overlap.String())
	}
	if c.Token != nil {
		words = append(words, "--token-sha256", hex.EncodeToString(c.Token[:]))
	}
	if !c.TokenUntil.IsZero() {
		words = append(words, "--token-until", formatEnd(c.TokenUntil))
	}
	return words
}

func parseEnd(flag, text string, now time.Time) (time.Time, error) {
	if text == "never" {
		return time.Time{}, nil
	}
	if times.HasDate(text) {
		if t, err := times.Parse(flag, text); err != nil || !t.IsZero() {
			return t, err
		}
	}
	if d, err := times.ParseSpan(text); err == nil {
		return now.Add(d), nil
	}
	return time.Time{}, firn.Errorf(firn.ErrInvalid, "%s %.80q is not a valid end date; use a date (2030-03-01), a timestamp (2030-03-01T14:00:00Z), a duration from now (90d), or never", flag, text)
}

func formatEnd(t time.Time) string {
	if t.IsZero() {
		return "never"
	}
	return t.UTC().Format(time.RFC3339Nano)
}

// roleList is the value of --role.
type roleList []string

func (*roleList) Type() string     { return "string" }
func (l *roleList) String() string { return strings.Join(*l, ",") }

func (l *roleList) Set(text string) error {
	*l = append(*l, strings.Split(text, ",")...)
	return nil
}

// split separates the built-in role from the named ones.
func (l *roleList) split() (builtIn firn.Role, named *[]string, err error) {
	var names []string
	if l.String() == "none" {
		return 0, &names, nil
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(*l))) {
		switch role, err := firn.ParseRole(name); {
		case err != nil:
			names, named = append(names, name), &names
		case builtIn != 0:
			return 0, nil, firn.Errorf(firn.ErrInvalid, "--role %.80s has more than one built-in role; use only one of read, write and admin", l)
		default:
			builtIn = role
		}
	}
	return builtIn, named, nil
}
