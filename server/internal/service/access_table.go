package service

import (
	"bytes"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/security"
)

// tableSource has the definitions of the latest table of users.
type tableSource struct {
	mu           sync.Mutex // held while the next table is made
	users, roles []engine.Definition
}

// table returns the users that the engine's definitions define.
func (c *Callers) table(e *engine.Engine) *security.Table {
	for {
		t := c.latest.Load()
		if _, at := e.Definitions(command.ClassUser); t != nil && t.At == at {
			return t
		}
		if t := c.updateTable(e); t != nil {
			return t
		}
	}
}

// updateTable returns nil if a definition has changed between its looks at the users and at the roles.
func (c *Callers) updateTable(e *engine.Engine) *security.Table {
	source := &c.source
	source.mu.Lock()
	defer source.mu.Unlock()
	t := c.latest.Load()
	users, at := e.Definitions(command.ClassUser)
	roles, rolesAt := e.Definitions(command.ClassRole)
	switch {
	case rolesAt != at:
		return nil
	case t == nil:
		t = security.NewTable(0, nil, nil, c.rules)
	case t.At == at:
		return t
	}
	changes := security.Changes{Users: map[string]*security.User{}, Roles: map[string]firn.Rules{}}
	var changed []*engine.Definition
	changed, changes.RemovedRoles = diffDefinitions(source.roles, roles)
	for _, d := range changed {
		rules, err := firn.ParseRules(d.Body)
		if err != nil {
			c.log.Error("cannot read a role; its users have no access on this node", "role", d.Name, "error", err)
			changes.RemovedRoles = append(changes.RemovedRoles, d.Name)
			continue
		}
		changes.Roles[d.Name] = rules
	}
	changed, changes.RemovedUsers = diffDefinitions(source.users, users)
	for _, d := range changed {
		u, err := security.ParseUser(d.Name, d.Body)
		if err != nil {
			c.log.Error("cannot load a user; it has no access on this node", "user", d.Name, "error", err)
		}
		changes.Users[d.Name] = u
	}
	t = t.With(at, changes)
	source.users, source.roles = users, roles
	c.latest.Store(t)
	return t
}

// diffDefinitions compares two lists that are sorted by name. New definitions count as changed.
func diffDefinitions(before, after []engine.Definition) (changed []*engine.Definition, removed []string) {
	for len(before)+len(after) > 0 {
		switch {
		case len(before) > 0 && len(after) > 0 && before[0].Name == after[0].Name:
			if !bytes.Equal(before[0].Body, after[0].Body) {
				changed = append(changed, &after[0])
			}
			before, after = before[1:], after[1:]
		case len(after) == 0, len(before) > 0 && before[0].Name < after[0].Name:
			removed, before = append(removed, before[0].Name), before[1:]
		default:
			changed, after = append(changed, &after[0]), after[1:]
		}
	}
	return changed, removed
}
