package security

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestChangedTableEqualsNewOne(t *testing.T) {
	r := rand.New(rand.NewPCG(testenv.Seed(t), 0))
	users, roles := map[string]*User{}, map[string]firn.Rules{}
	got, want := NewTable(0, nil, nil, Rules{}), NewTable(0, nil, nil, Rules{})
	for at := range firn.Position(500) {
		user := byte(r.IntN(4))
		name, role := fmt.Sprint("user", user), fmt.Sprint("role", r.IntN(3))
		var c Changes
		switch r.IntN(6) {
		case 0:
			delete(users, name)
			c.RemovedUsers = []string{name}
		case 1:
			delete(roles, role)
			c.RemovedRoles = []string{role}
		case 2:
			roles[role] = firn.Rules{Allow: []firn.Rule{{Rights: firn.RightRead, Prefix: fmt.Sprint(at)}}}
			c.Roles = map[string]firn.Rules{role: roles[role]}
		case 3:
			users[name], c.Users = nil, map[string]*User{name: nil}
		default:
			users[name] = &User{Name: name, Roles: []string{role}, Tokens: []Token{{Hash: Hash{user, byte(r.IntN(2))}}}}
			if r.IntN(2) == 0 {
				users[name].Until = time.Unix(int64(at), 0)
			}
			c.Users = map[string]*User{name: users[name]}
		}
		next := got.With(at, c)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("change %d has altered the table before it", at)
		}
		got, want = next, NewTable(at, users, roles, Rules{})
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("after change %d: %+v, want %+v", at, got, want)
		}
	}
}
