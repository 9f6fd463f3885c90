// Package planned ties a change to the dry run that somebody has seen.
//
// A plan is a hash of the change's object, the object's version and the kinds of effect. It has no
// counts, so that a busy store does not outdate it. The code that makes a change calls [Check] at the
// moment at which nothing else can change the object. The plan comes in the context, because it is no
// part of the change: a request without one has the same effect.
package planned

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

// Of returns the plan that consists of some facts.
func Of(facts ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", facts))
	return fmt.Sprintf("%x", sum[:8])
}

// Request holds the plans of one request.
type Request struct {
	given string
	found atomic.Value // a change may outlive its request
}

// Found returns the plan that [Check] was last called with, or "".
func (r *Request) Found() string {
	plan, _ := r.found.Load().(string)
	return plan
}

type requestKey struct{}

// With returns the context of a request that has a plan, or "".
func With(ctx context.Context, plan string) (context.Context, *Request) {
	r := &Request{given: plan}
	return context.WithValue(ctx, requestKey{}, r), r
}

// IsGiven reports whether the request has a plan.
func IsGiven(ctx context.Context) bool { return given(ctx) != "" }

func given(ctx context.Context) string {
	if r, ok := ctx.Value(requestKey{}).(*Request); ok {
		return r.given
	}
	return ""
}

// Check returns a conflict if the request has another plan. changed says what may have changed.
func Check(ctx context.Context, plan, changed string) error {
	if r, ok := ctx.Value(requestKey{}).(*Request); ok {
		r.found.Store(plan)
	}
	if hash, _, _ := strings.Cut(given(ctx), "-"); IsGiven(ctx) && hash != plan {
		return Outdated(changed)
	}
	return nil
}

// Outdated returns the error for a plan that no longer holds.
func Outdated(changed string) error {
	return firn.Errorf(firn.ErrConflict, "nothing was done, because %s since the preview; check the new one", changed)
}

// Until returns a plan that leaves out what happens after a time.
func Until(plan string, t time.Time) string { return fmt.Sprint(plan, "-", max(0, t.UnixMicro())) }

// Covers reports whether a time is not after that of the request's plan; see [Until].
func Covers(ctx context.Context, t time.Time) bool {
	_, text, isLimited := strings.Cut(given(ctx), "-")
	micros, err := strconv.ParseInt(text, 10, 64)
	return !isLimited || err == nil && t.UnixMicro() <= micros
}
