package sim

import (
	"errors"
	"slices"

	"github.com/firndb/firn"
)

// decide books or frees a room. Its read may be stale, and it may take its time.
func (u *user) decide() {
	room := u.decider.Room()
	if shown, ok := u.read(room); ok {
		if u.random.IntN(2) == 0 {
			u.think()
		}
		u.append(u.decider.Decide(room, shown)...)
	}
}

func (c *cluster) countConditions(writes []firn.Write, err error) {
	switch {
	case errors.As(err, new(*firn.ConditionError)):
		c.count(func(r *Report) { r.ConditionsFailed++ })
	case err == nil && slices.ContainsFunc(writes, func(w firn.Write) bool { return w.Condition != nil }):
		c.count(func(r *Report) { r.ConditionsMet++ })
	}
}
