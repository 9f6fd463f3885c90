package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
)

// scavengeSearchMax is the most positions that a scavenge searches for the condition of a schedule.
// It leaves a longer search to the next step of the review, which the leader prepares.
const scavengeSearchMax = 1 << 14

// useCleared lets the current item skip what its proposer has searched, unless an event there may
// have become a match since.
func (a *Applier) useCleared(c *command.Cleared, micros int64) error {
	epoch := command.MatchEpoch{Loosenings: a.loosenings, RulesAt: a.definitions.RulesAt}
	if a.version < command.VersionCleared || c.Epoch != epoch || c.Micros > micros {
		if c.Costly {
			return command.Stale()
		}
		return nil
	}
	for _, r := range c.Ranges {
		a.cleared[r.Question] = min(r.Through, a.progress.Head)
	}
	return nil
}

// clearedThrough returns the position up to which a condition is known to have no match, or 0.
func (a *Applier) clearedThrough(cond *lookup.Condition) firn.Position {
	if len(a.cleared) == 0 {
		return 0
	}
	return a.cleared[cond.Question()]
}

// countLoosening outdates all searches, if looser limits may make hidden events visible again.
func (a *Applier) countLoosening(s *streamState, next firn.Limits) error {
	if err := a.outdateFindings(false); err != nil || a.version < command.VersionCleared {
		return err
	}
	if next.Category == "" {
		if reveals, err := a.mayReveal(s, next); !reveals || err != nil {
			return err
		}
	}
	a.loosenings++
	return a.set(keys.Meta(keys.MetaLoosenings), keys.AppendNumber(nil, a.loosenings))
}

// mayReveal is a closer look than loosens at the new limits of a stream. A longer max age counts even if
// nothing has expired yet, because a search may have evaluated the old one at a later time than this item's.
func (a *Applier) mayReveal(s *streamState, next firn.Limits) (bool, error) {
	age, count, err := a.limits(s)
	if err != nil {
		return false, err
	}
	nextAge, nextCount, err := a.orCategoryLimits(firn.Category(s.name), uint64(next.MaxAge.Microseconds()), next.MaxCount)
	byCount := s.next > count && isLooser(count, nextCount)
	return byCount || isLooser(age, nextAge), err
}
