package constraints

import (
	"context"
	"slices"
	"sync/atomic"
)

// Trial names the firings of a Fire that pass earlier schedules of a category with unique values. That
// is right only if they neither claim nor free a value. The Fire ends before the first that does.
type Trial struct {
	Keys   map[string]bool
	failed atomic.Pointer[string]
}

type trialKey struct{}

// WithTrial returns the context for proposing a Fire.
func WithTrial(ctx context.Context, t *Trial) context.Context {
	return context.WithValue(ctx, trialKey{}, t)
}

// Failed returns the key of the firing that has ended the Fire, or "".
func (t *Trial) Failed() string {
	if key := t.failed.Load(); key != nil {
		return *key
	}
	return ""
}

// failsTrial is given the last step of each stream with conserved or unique.
func (r *request) failsTrial(ctx context.Context, a *candidate, streams []*step) bool {
	if !r.isFire {
		return false
	}
	trial, _ := r.ctx.Value(trialKey{}).(*Trial)
	if trial == nil || !trial.Keys[a.key] {
		return false
	}
	fails := slices.ContainsFunc(streams, func(s *step) bool {
		before, errBefore := s.declared.Claims(ctx, s.before.json)
		after, errAfter := s.declared.Claims(ctx, s.after.json)
		return errBefore != nil || errAfter != nil || !slices.Equal(before, after)
	})
	if fails {
		trial.failed.Store(&a.key)
	}
	return fails
}
