package dependents

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/shell"
)

// ofUser is what depends on a change of one user.
type ofUser struct {
	before, after account

	failing Schedules
	failed  uint64 // of its schedules, so far
}

// UserNotes says which schedules and groups are affected when users change from one state to
// another. breaks reports that a pending schedule will fail, or a consumer be refused.
func UserNotes(ctx context.Context, store Store, before, after Users) (notes []string, breaks bool, err error) {
	changed := map[string]*ofUser{}
	for name, was := range before {
		if is := after[name]; was.active != is.active || !was.until.Equal(is.until) || !was.rules.Equal(is.rules) {
			changed[name] = &ofUser{before: was, after: is}
		}
	}
	if len(changed) == 0 || len(after) == 0 { // without users, everything is allowed
		return nil, false, nil
	}
	for _, state := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleFailed} {
		for info, err := range store.Schedules(ctx, firn.ScheduleQuery{State: state}) {
			if u := changed[access.ParseActor(info.Actor).User]; err == nil && u != nil {
				err = u.add(ctx, store, &info)
			}
			if err != nil {
				return nil, false, err
			}
		}
	}
	groups, err := store.Groups(ctx)
	for _, name := range slices.Sorted(maps.Keys(changed)) {
		u := changed[name]
		lost := u.lostGroups(groups)
		notes, breaks = append(notes, u.notes(name, lost)...), breaks || u.failing.Count > 0 || lost != nil
	}
	return notes, breaks, err
}

func (u *ofUser) add(ctx context.Context, store Store, s *firn.ScheduleInfo) error {
	after := u.after.of(s.Actor)
	switch {
	case s.State == firn.ScheduleFailed:
		u.failed++
	case !after.mayAppend(s):
		u.failing.add(s.Key)
	case !u.before.rules.Equal(u.after.rules):
		return u.failing.addIf(ctx, store, s, func(w *firn.Write) bool { return !after.mayCheck(w) })
	}
	return nil
}

func (u *ofUser) lostGroups(groups []firn.Group) (lost []string) {
	for i := range groups {
		if g := &groups[i]; u.before.mayConsume(g) && !u.after.mayConsume(g) {
			lost = append(lost, g.Name)
		}
	}
	return lost
}

func (u *ofUser) notes(name string, lost []string) []string {
	notes := u.failing.notes(fmt.Sprintf("of %s that will fail when they are due", name))
	if u.failed > 0 {
		notes = append(notes, fmt.Sprintf("failed schedules of %s, which are not retried automatically: %d", name, u.failed))
	}
	if u.failing.Count+u.failed > 0 {
		notes = append(notes, "to take them over, run this as their new owner: "+shell.Command([]string{"schedule", "take-over", "--user", name}))
	}
	if lost != nil {
		notes = append(notes, fmt.Sprintf("groups that %s can no longer consume: %d (%s)", name, len(lost), some(lost)))
	}
	return notes
}
