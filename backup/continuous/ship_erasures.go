package continuous

import (
	"context"

	"github.com/firndb/firn/internal/sleep"
)

func (s *shipper) shipErasures(ctx context.Context) error {
	index := s.Engine.Mark().Index
	if index == s.erasuresIndex {
		return nil
	}
	more, err := s.Erasures(ctx, s.erasures)
	if err != nil {
		return err
	}
	if s.erasures == 0 {
		err = s.lead.store.AddErasures(ctx, more)
	} else {
		err = s.lead.store.putErasures(ctx, s.lead.store.ID, more)
	}
	if err != nil {
		return err
	}
	s.erasures, s.erasuresIndex = s.erasures+len(more), index
	if len(more) > 0 {
		s.lead.publish(func(r *report) { r.Erasures = s.erasures })
	}
	return nil
}

// AwaitErasures has a leader upload its erasures at once, and waits a few seconds for that, unless the
// bucket has trouble. [Backer.Status] tells of those that are left.
func (b *Backer) AwaitErasures(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, uploadWait)
	defer cancel()
	before := b.newestReport().Erasures
	missing, err := b.Erasures(ctx, before)
	wake(b.hurried)
	for err == nil && b.newestReport().Erasures < before+len(missing) {
		if l := b.leading(); l != nil && l.failure(shipping) != nil {
			return
		}
		err = sleep.For(ctx, hurriedPause/10)
	}
}
