package continuous

import (
	"context"

	"github.com/firndb/firn/internal/sleep"
)

// erasureShipper uploads a leader's erasures.
type erasureShipper struct {
	*lead
	count int    // of the oldest erasures, which the bucket has; 0: it is asked
	index uint64 // that was applied when they were counted
}

func (s *erasureShipper) ship(ctx context.Context) error {
	s.mu.Lock()
	if s.recheck {
		s.count, s.index, s.recheck = 0, 0, false
	}
	s.mu.Unlock()
	index := s.Engine.Mark().Index
	if index == s.index {
		return nil
	}
	more, err := s.Erasures(ctx, s.count)
	if err != nil {
		return err
	}
	if s.count == 0 {
		err = s.store.AddErasures(ctx, more)
	} else {
		err = s.store.putErasures(ctx, s.store.ID, more)
	}
	if err != nil {
		return err
	}
	s.count, s.index = s.count+len(more), index
	if len(more) > 0 {
		s.change(func() { s.report.Erasures = s.count })
	}
	return nil
}

// AwaitErasures has a leader upload its erasures at once, and waits a few seconds for that, unless the
// bucket has trouble. [Backer.Status] tells of those that are left.
func (b *Backer) AwaitErasures(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, uploadWait)
	defer cancel()
	b.mu.Lock()
	before := b.report.Erasures
	b.mu.Unlock()
	missing, err := b.Erasures(ctx, before)
	for wake(b.hurried); err == nil; err = sleep.For(ctx, hurriedPause/10) {
		b.mu.Lock()
		done, hopeless := b.report.Erasures >= before+len(missing), b.lead != nil && b.lead.troubles[shipping] != ""
		b.mu.Unlock()
		if done || hopeless {
			return
		}
	}
}
