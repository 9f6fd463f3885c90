package revocation

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/security"
)

var prefixes = []string{"", "a-", "a-b-", "c-"}

func randomRules(r *rand.Rand) (rules firn.Rules) {
	for range r.IntN(4) {
		list := &rules.Allow
		if r.IntN(4) == 0 {
			list = &rules.Deny
		}
		*list = append(*list, firn.Rule{Rights: firn.Rights(1 + r.IntN(int(firn.StreamRights))), Prefix: prefixes[r.IntN(len(prefixes))]})
	}
	if r.IntN(8) == 0 {
		rules.Allow = append(rules.Allow, firn.Rule{Rights: firn.RightRead, Prefix: firn.AuditStream})
	}
	return rules
}

// randomAccess returns an admin, two roles, and the user ann.
func randomAccess(r *rand.Rand, at time.Time) (all []engine.Definition) {
	ann := &security.User{Role: firn.Role(r.IntN(4))}
	if ann.Role != firn.RoleAdmin {
		ann.Rules = randomRules(r)
	}
	if ann.Role != 0 && ann.Role != firn.RoleAdmin && r.IntN(2) == 0 {
		ann.Streams = []string{prefixes[1+r.IntN(3)]}
	}
	for _, name := range []string{"x", "y"} {
		if r.IntN(4) == 0 {
			all = append(all, engine.Definition{Class: command.ClassRole, Name: name, Time: at})
			continue
		}
		all = append(all, engine.Definition{Class: command.ClassRole, Name: name, Time: at, Body: randomRules(r).Source()})
		if ann.Role != firn.RoleAdmin && r.IntN(2) == 0 {
			ann.Roles = append(ann.Roles, name)
		}
	}
	return append(all, engine.Definition{Class: command.ClassUser, Name: "ann", Time: at, Body: ann.Encode()},
		engine.Definition{Class: command.ClassUser, Name: "boss", Body: (&security.User{Role: firn.RoleAdmin}).Encode()})
}

func TestAUserKeepsWhatBothStatesAllow(t *testing.T) {
	point := time.Unix(1000, 0)
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 0))
		old, now := randomAccess(r, point), randomAccess(r, point.Add(time.Hour))
		plan := func(versions []engine.Definition) []Change {
			changes, err := Plan(old, []Later{{Versions: versions, Grants: seed%2 == 0}}, nil, false, point)
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			return changes
		}
		if changes := plan(old); len(changes) > 0 {
			t.Fatalf("seed %d: equal states give %+v", seed, changes)
		}
		restored := slices.Clone(old)
		for _, c := range plan(now) {
			restored = append(restored, engine.Definition{Class: c.Class, Name: c.Name, Body: c.Body})
		}
		ann := func(versions []engine.Definition) *security.Account {
			s := stateOf(versions)
			return security.NewAccount(s.users["ann"], s.roles)
		}
		before, after, got := ann(old), ann(now), ann(restored)
		for right := firn.RightRead; right <= firn.RightDefine; right <<= 1 {
			for _, stream := range []string{"a-1", "a-b-1", "c-1", "d-1", firn.AuditStream} {
				if want := before.Covers(right, stream) && after.Covers(right, stream); got.Covers(right, stream) != want {
					t.Fatalf("seed %d: %v on %s should be %t\nbefore %+v\nafter %+v\ngot %+v", seed, right, stream, want, before.User, after.User, got.User)
				}
			}
		}
	}
}
