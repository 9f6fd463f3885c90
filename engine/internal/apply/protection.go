package apply

import (
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// checkProtected returns why the folds of a stream's category refuse changes of its life, or nil.
func (a *Applier) checkProtected(s *streamState, steps ...command.Step) error {
	for _, step := range steps {
		protectors := a.definitions.Protections()[command.CategoryChanged(s.name, step.Life)]
		if err := protectors.CheckChange(s.name, step.Life); err != nil {
			return err
		}
		if t, _ := step.Life.(firn.Truncate); uint64(t.Before) > s.next && protectors.Constrained != "" {
			return firn.Errorf(firn.ErrInvalid, "cannot truncate the stream %q before revision %d: that would hide its next events from the constraints of the fold %s; use at most %d",
				s.name, t.Before, protectors.Constrained, s.next)
		}
	}
	return nil
}

// checkProtectedPart is checkProtected for a part of a copy.
func (a *Applier) checkProtectedPart(s *streamState, p *command.Part) error {
	if len(p.Steps) > 0 {
		return a.checkProtected(s, p.Steps...)
	}
	return a.definitions.Protections()[firn.Category(s.name)].CheckPart(p, firn.Revision(s.next))
}

// checkErasable returns why a stream must not be erased as a whole, or nil. One that was tombstoned
// before its category became permanent has nothing to lose.
func (a *Applier) checkErasable(stream []byte) error {
	category := firn.Category(string(stream))
	protectors := a.definitions.Protections()[category]
	if protectors.Permanent == "" {
		return nil
	}
	s, err := a.state(stream)
	if err != nil || s.tombstoned() {
		return err
	}
	return protectors.CheckErasure(fmt.Sprintf("stream %q", stream), category)
}

// checkRetention returns an error if a fold begins to protect a category that has retention.
func (a *Applier) checkRetention(fold *keys.Definition) error {
	p := lookup.ProtectionIn(fold.Body)
	if !lookup.AddsTo(a.definitions.Protections(), p) {
		return nil
	}
	lives, err := pebbledb.PrefixIter(a.store.ApplyDB(), keys.PrefixLife)
	if err != nil {
		return err
	}
	defer lives.Close()
	search := lookup.RetentionSearch{Lives: lives, Next: a.nextRevisionOf, Category: a.categoryLimits[p.Category], Streams: a.recentLives(p.Category)}
	return search.Check(fold.Name, p)
}

func (a *Applier) nextRevisionOf(stream string) (uint64, error) {
	s, err := a.peek(stream)
	if err != nil {
		return 0, err
	}
	return s.next, nil
}

// recentLives includes all that the current batch has changed in a category. The others are equal to
// the stored ones, so no result depends on what is cached.
func (a *Applier) recentLives(category string) map[string]*keys.Life {
	lives := map[string]*keys.Life{}
	for name, s := range a.states.recent {
		if s.life != nil && firn.Category(name) == category {
			lives[name] = s.life
		}
	}
	return lives
}
