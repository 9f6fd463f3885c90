package security

import (
	"bytes"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// tokensMax is how many tokens of one user are valid at once.
const tokensMax = 8

// Changed returns the user after a change that is made now. It returns nil if
// nothing changes, because the change was made before. before is nil for a new
// user.
func Changed(before *User, name string, c *firn.UserChange, now time.Time) (*User, error) {
	after := &User{Name: name}
	if before != nil {
		*after = *before
	} else if c.Role == 0 && c.Roles == nil && c.Allow == nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the new user %s requires a role or a rule", name)
	}
	if err := after.changeRights(c); err != nil {
		return nil, err
	}
	now = now.UTC().Truncate(time.Microsecond)
	after.Tokens = slices.Clone(after.Tokens)
	if c.Token != nil {
		after.addToken(Token{Hash: *c.Token, Made: now, Until: c.TokenUntil}, now.Add(c.Overlap))
	}
	if before != nil && bytes.Equal(before.Encode(), after.Encode()) {
		return nil, nil
	}
	for _, end := range []*time.Time{c.Until, &c.TokenUntil} {
		if end != nil && expired(*end, now) {
			return nil, firn.Errorf(firn.ErrInvalid, "the end date %s is in the past (the current time is %s); to lock a user out immediately, suspend it", end.Format(time.RFC3339), now.Format(time.RFC3339))
		}
	}
	after.Tokens = slices.DeleteFunc(after.Tokens, func(t Token) bool { return expired(t.Until, now) })
	if len(after.Tokens) > tokensMax {
		return nil, firn.Errorf(firn.ErrInvalid, "the user %s would have %d valid tokens; the limit is %d, so rotate without an overlap", name, len(after.Tokens), tokensMax)
	}
	return after, nil
}

func (u *User) changeRights(c *firn.UserChange) error {
	var changed firn.Rules
	var streams []string
	set(&changed.Allow, c.Allow)
	set(&changed.Deny, c.Deny)
	set(&streams, c.Streams)
	if err := CheckPlaceholders(changed, streams...); err != nil {
		return err
	}
	if c.Role != 0 || c.Roles != nil {
		u.Role, u.Roles = c.Role, nil
	}
	if u.Role == 0 {
		u.Streams = nil
	}
	set(&u.Streams, c.Streams)
	set(&u.Roles, c.Roles)
	set(&u.Rules.Allow, c.Allow)
	set(&u.Rules.Deny, c.Deny)
	set(&u.Until, c.Until)
	set(&u.Suspended, c.Suspended)
	switch {
	case u.Role == firn.RoleAdmin && len(u.Streams) > 0:
		return firn.Errorf(firn.ErrInvalid, "the user %s cannot be an admin for only some streams; admins have all permissions on every stream", u.Name)
	case u.Role == firn.RoleAdmin && u.hasRules():
		return firn.Errorf(firn.ErrInvalid, "the user %s cannot be an admin and also have rules or other roles; admins have all permissions, so remove them (--allow none --deny none)", u.Name)
	case u.Role == 0 && len(u.Streams) > 0:
		return firn.Errorf(firn.ErrInvalid, "a list of streams applies only to the read and write roles, and the user %s has neither; use a rule like read:%s", u.Name, u.Streams[0])
	}
	return nil
}

func set[T any](field, value *T) {
	if value != nil {
		*field = *value
	}
}

// addToken makes t the newest token. The others expire at othersEnd, at the latest.
func (u *User) addToken(t Token, othersEnd time.Time) {
	if len(u.Tokens) > 0 && u.Tokens[0].Hash.Equal(&t.Hash) {
		if !t.Until.IsZero() {
			u.Tokens[0].Until = t.Until
		}
		return
	}
	u.Tokens = slices.DeleteFunc(u.Tokens, func(old Token) bool { return old.Hash.Equal(&t.Hash) })
	for i := range u.Tokens {
		u.Tokens[i].Until = earlier(u.Tokens[i].Until, othersEnd)
	}
	u.Tokens = slices.Insert(u.Tokens, 0, t)
}

// earlier returns the earlier of two end dates, where zero means never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// LimitOwnChange returns an error unless a change is one that every user may make to
// itself: a new token. That must gain it nothing. So the new token ends no later than
// the current one, and neither a token that was replaced nor a certificate, which can
// be revoked, can be exchanged for it.
func (a *Account) LimitOwnChange(caller Caller, c *firn.UserChange) error {
	if c.Token == nil || *c != (firn.UserChange{Token: c.Token, Overlap: c.Overlap, TokenUntil: c.TokenUntil}) {
		return a.RequireAdmin("change its own settings, other than its token")
	}
	if len(a.Tokens) > 0 && caller.hasToken {
		switch newest := &a.Tokens[0]; {
		case newest.Hash.Equal(&caller.token):
			c.TokenUntil = earlier(c.TokenUntil, newest.Until)
			return nil
		case newest.Hash.Equal((*Hash)(c.Token)): // a retry
			c.TokenUntil = newest.Until
			return nil
		}
	}
	return a.forbidden("change its token", "", "that needs its newest token; an admin can issue a new one")
}
