package service

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/security"
)

// changeUser completes the change of a user. The body becomes the new state of
// the user, on the condition that the user has not changed since it was read.
// It returns the user in the form that may be shown.
func (s *Service) changeUser(ctx context.Context, e *engine.Engine, item *command.Define, text []byte) (shown []byte, err error) {
	name := string(item.Name)
	if len(text) == 0 {
		return nil, s.table(e).CheckUser(name, nil, s.machineNow())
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
	after, err := security.Changed(before, name, &change, s.machineNow())
	if err != nil {
		return nil, err
	}
	if after == nil {
		after, item.Body = before, d.Body // a retry is recognised by its bytes
	} else {
		if err := s.checkUser(ctx, e, after, change.Token); err != nil {
			return nil, err
		}
		if !found && s.Upgraded() {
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

// checkUser returns an error if a changed user does not fit the cluster.
func (s *Service) checkUser(ctx context.Context, e *engine.Engine, u *security.User, newToken *[32]byte) error {
	t := s.table(e)
	if newToken != nil {
		if err := t.CheckToken(u.Name, *newToken); err != nil {
			return err
		}
	}
	if err := t.CheckUser(u.Name, u, s.machineNow()); err != nil || !u.Extended() {
		return err
	}
	if err := s.requireUpgraded(ctx, "a user with rules, named roles, an end date or a suspension"); err != nil {
		return err
	}
	return s.requireKnownRights(ctx, u.Rules)
}

// requireKnownRights returns an error while a member may run a release that cannot parse the
// rules. It would give their user no rights at all.
func (s *Service) requireKnownRights(ctx context.Context, rules firn.Rules) error {
	all := slices.Concat(rules.Allow, rules.Deny)
	defines := slices.ContainsFunc(all, func(r firn.Rule) bool { return r.Rights&firn.RightDefine != 0 })
	erasing := slices.DeleteFunc(all, func(r firn.Rule) bool { return r.Rights&firn.RightErase == 0 })
	switch {
	case defines:
		return s.requireVersion(ctx, command.VersionDeployments, "the define permission")
	case slices.ContainsFunc(erasing, func(r firn.Rule) bool { return r.Prefix != "" }):
		return s.requireVersion(ctx, command.Version5, "the erase permission with a prefix")
	case len(erasing) > 0:
		return s.requireVersion(ctx, command.VersionErasure, "the erase permission")
	}
	return nil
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
func (s *Service) changeRole(ctx context.Context, e *engine.Engine, item *command.Define, text []byte) (shown []byte, err error) {
	name := string(item.Name)
	if slices.Contains([]string{"read", "write", "admin", "none"}, name) {
		return nil, firn.Errorf(firn.ErrInvalid, "the role %q is built in and cannot be changed; choose another name", name)
	}
	if err := s.requireUpgraded(ctx, "a named role"); err != nil {
		return nil, err
	}
	if len(text) == 0 {
		return nil, s.table(e).CheckRoleUnused(name)
	}
	rules, err := firn.ParseRules(text)
	if err == nil {
		err = security.CheckPlaceholders(rules)
	}
	if err == nil {
		err = s.requireKnownRights(ctx, rules)
	}
	item.Body = rules.Source()
	return item.Body, err
}

// upgradeWait is how long a call waits for cluster version 3. A new cluster reaches it
// once its leader has heard from every member.
const upgradeWait = 3 * time.Second

// requireUpgraded returns an error while a member may run a release that does not know
// what is to be written.
func (s *Service) requireUpgraded(ctx context.Context, what string) error {
	return s.requireVersion(ctx, command.Version3, what)
}

func errNotUpgraded(what string) error { return errNeedsVersion(what, command.Version3) }
