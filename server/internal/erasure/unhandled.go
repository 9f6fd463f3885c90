package erasure

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
)

// Group is a consumer group, with the types under which its events are stored.
type Group struct {
	firn.Group
	WithDeleted bool // see [group.Options]
}

// unhandled counts the events of a plan that groups have yet to handle, and those that
// groups without erasures have delivered.
type unhandled struct {
	delivered map[string]uint64 // by group; it has only those without erasures

	target *target
	groups []groupCount
}

type groupCount struct {
	firn.ErasureGroup
	backlog *group.Backlog
}

func newUnhandled(t *target, groups []Group, now time.Time) *unhandled {
	u := &unhandled{target: t, delivered: map[string]uint64{}}
	for i := range groups {
		if !groups[i].Erasures {
			u.delivered[groups[i].Name] = 0
		}
	}
	for _, g := range groups {
		u.groups = append(u.groups, groupCount{firn.ErasureGroup{Group: g.Name}, group.NewBacklog(t.engine, g.Group, g.WithDeleted, now)})
	}
	return u
}

func (u *unhandled) count(stored *firn.Event) error {
	if len(u.groups) == 0 {
		return nil
	}
	e := *stored
	e.Tags = u.target.tagsOf(stored)
	for i, tag := range e.Tags {
		e.Tags[i] = plainTag(tag)
	}
	for i := range u.groups {
		g := &u.groups[i]
		waits, parked, err := g.backlog.Has(&e)
		if err != nil {
			return err
		}
		if waits {
			g.Events++
		}
		if parked {
			g.Parked++
		}
		if _, counts := u.delivered[g.Group]; counts && g.backlog.MayHaveDelivered(&e) {
			u.delivered[g.Group]++
		}
	}
	return nil
}

func (u *unhandled) result() (all []firn.ErasureGroup) {
	for _, g := range u.groups {
		if g.Events > 0 {
			all = append(all, g.ErasureGroup)
		}
	}
	return all
}

// findings names the groups whose consumers keep their copies.
func (u *unhandled) findings() (all []firn.ErasureFinding) {
	for _, g := range u.groups {
		if n := u.delivered[g.Group]; n > 0 && len(all) < namedStreamsMax {
			all = append(all, firn.ErasureFinding{Kind: firn.FindingDelivered, Detail: g.Group, Events: n})
		}
	}
	return all
}
