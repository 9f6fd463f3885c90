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

// trialOf returns nil unless the candidate is a firing on trial.
func (r *request) trialOf(a *candidate) *Trial {
	if !r.isFire {
		return nil
	}
	trial, _ := r.ctx.Value(trialKey{}).(*Trial)
	if trial == nil || !trial.Keys[a.key] {
		return nil
	}
	return trial
}

// check is given the last step of each stream with conserved or unique. A firing that passes it gains
// no unique value, so it needs no look at the index.
func (t *Trial) check(ctx context.Context, a *candidate, streams []*step) error {
	for _, s := range streams {
		before, errBefore := s.declared.Claims(ctx, s.before.json)
		after, errAfter := s.declared.Claims(ctx, s.after.json)
		if errBefore != nil || errAfter != nil || !slices.Equal(before, after) {
			t.failed.Store(&a.key)
			return ErrPickAgain
		}
	}
	return nil
}
