package service

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/server/internal/security"
)

// changeAccess completes the change of a user or a role, and makes sure that it will protect what it is meant to.
func changeAccess(ctx context.Context, s *Service, r *Replica, item *command.Define, text []byte, force bool) (shown []byte, err error) {
	if item.Class == command.ClassUser {
		shown, err = s.Callers.changeUser(r.Engine, item, text)
	} else {
		shown, err = s.Callers.changeRole(r.Engine, item, text)
	}
	if err != nil || len(item.Body) == 0 {
		return shown, err
	}
	stored, _ := r.Engine.Definition(item.Class, string(item.Name))
	if !force {
		if err := access.CheckPrefixes(ctx, s, ownRules(item.Class, stored.Body), ownRules(item.Class, item.Body), "add --force"); err != nil {
			return nil, err
		}
	}
	if isFirstUser(r.Engine, item) {
		err = r.Log.CloseMembers(ctx)
	}
	return shown, err
}

// ownRules returns the rules in the body of a user or a role, with a user's streams. An unreadable body has none.
func ownRules(class command.Class, body []byte) (rules firn.Rules) {
	if class == command.ClassRole {
		rules, _ = firn.ParseRules(body)
	} else if u, err := security.ParseUser("", body); err == nil {
		rules = u.Rules
		for _, prefix := range u.Streams {
			rules.Allow = append(rules.Allow, firn.Rule{Prefix: prefix})
		}
	}
	return rules
}

// isFirstUser is false for a first user that is no admin, which the engine refuses.
func isFirstUser(e *engine.Engine, item *command.Define) bool {
	if users, _ := e.Definitions(command.ClassUser); item.Class != command.ClassUser || len(users) > 0 {
		return false
	}
	u, err := security.ParseUser("", item.Body)
	return err == nil && u.Role == firn.RoleAdmin
}

// changeUser completes the change of a user. The body becomes the new state of
// the user, on the condition that the user has not changed since it was read.
// It returns the user in the form that may be shown.
func (c *Callers) changeUser(e *engine.Engine, item *command.Define, text []byte) (shown []byte, err error) {
	name := string(item.Name)
	if len(text) == 0 {
		return nil, c.table(e).CheckUser(name, nil, c.now())
	}
	change, err := firn.ParseUserChange(text)
	if err != nil {
		return nil, err
	}
	if err := engine.CheckDefinition(command.ClassUser, name, nil); err != nil {
		return nil, err
	}
	d, found := e.Definition(command.ClassUser, name)
	if !found && item.Expect != firn.Any && item.Expect != firn.None {
		return nil, firn.Errorf(firn.ErrNotFound, "there is no user %s", name)
	}
	var before *security.User
	if found {
		before, _ = security.ParseUser(name, d.Body) // a user that cannot be read is created again
	}
	after, err := security.Changed(before, name, &change, c.now())
	if err != nil {
		return nil, err
	}
	if after == nil {
		after, item.Body = before, d.Body // a retry is recognised by its bytes
	} else {
		t := c.table(e)
		if change.Token != nil {
			if err := t.CheckToken(after.Name, *change.Token); err != nil {
				return nil, err
			}
		}
		if err := t.CheckUser(after.Name, after, c.now()); err != nil {
			return nil, err
		}
		if !found {
			if after.NameFreed, err = removedAt(e, name); err != nil {
				return nil, err
			}
		}
		item.Body = after.Encode()
	}
	if item.Expect == firn.Any || item.Expect == firn.Exists {
		if found {
			item.Expect = firn.At(firn.Revision(d.Version))
		} else if item.Expect == firn.Any {
			item.Expect = firn.None
		}
	}
	return firn.UserSource(after.Shown()), nil
}

// removedAt returns when a user that does not exist was removed; zero if it never
// existed.
func removedAt(e *engine.Engine, name string) (time.Time, error) {
	versions, err := e.DefinitionVersions(command.ClassUser, name)
	if len(versions) > 0 {
		return versions[len(versions)-1].Time, err
	}
	if errors.Is(err, firn.ErrNotFound) {
		err = nil
	}
	return time.Time{}, err
}

// changeRole is like changeUser, for a role.
func (c *Callers) changeRole(e *engine.Engine, item *command.Define, text []byte) (shown []byte, err error) {
	name := string(item.Name)
	if slices.Contains([]string{"read", "write", "admin", "none"}, name) {
		return nil, firn.Errorf(firn.ErrInvalid, "the role %q is built in and cannot be changed; choose another name", name)
	}
	if len(text) == 0 {
		return nil, c.table(e).CheckRoleUnused(name)
	}
	rules, err := firn.ParseRules(text)
	if err == nil {
		err = security.CheckPlaceholders(rules)
	}
	item.Body = rules.Source()
	return item.Body, err
}
