package apply

import (
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

// adminRole is the role of users who may define users.
const adminRole = "admin"

// userRole returns the role in a user's definition. Apply does not use the
// meaning of other roles, or the rest of the definition.
func userRole(body []byte) (string, error) {
	var fields struct {
		Role string `json:"role"`
	}
	if err := json.Unmarshal(body, &fields); err != nil || fields.Role == "" {
		return "", firn.Errorf(firn.ErrInvalid, "a user's definition must be a JSON object, and its field \"role\" must be a string")
	}
	return fields.Role, nil
}

// evaluateUser returns why a change of a user is refused, or nil. Once there are
// users, only users have access. So the first user must be an admin, and the
// last admin must stay one.
func (a *Applier) evaluateUser(v *keys.Definition) error {
	if len(v.Body) > 0 {
		role, err := userRole(v.Body)
		if err != nil || role == adminRole {
			return err
		}
	}
	users := a.definitions.Of(command.ClassUser)
	if len(users) > 0 && !a.isAdmin(v.Name) { // so another user is
		return nil
	}
	for i := range users {
		if users[i].Name == v.Name {
			continue
		}
		if role, err := userRole(users[i].Body); err == nil && role == adminRole {
			return nil
		}
	}
	if len(users) == 0 {
		return firn.Errorf(firn.ErrInvalid, "the first user must be an admin: once a user exists, every request needs authentication, and an admin has to add the other users")
	}
	return firn.Errorf(firn.ErrInvalid, "the user %s is the only admin, and an admin is required to manage users; make another user an admin first", v.Name)
}

func (a *Applier) isAdmin(name string) bool {
	i, found := a.definitions.Find(command.ClassUser, name)
	if !found {
		return false
	}
	role, err := userRole(a.definitions.List[i].Body)
	return err == nil && role == adminRole
}

// AccessIndex returns the last entry since Open with a change of a user or role, even a refused or
// repeated one. It may be called during Apply.
func (a *Applier) AccessIndex() uint64 { return a.accessIndex.Load() }
