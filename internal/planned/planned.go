// Package planned ties a change to the dry run that somebody has seen.
//
// A plan is a hash of what was asked for, of its object's version, and of the kinds of effect. It has no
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

	"github.com/firndb/firn"
)

// Request holds the plans of one request.
type Request struct {
	asked []any
	given string
	found atomic.Value // a change may outlive its request
}

type requestKey struct{}

// With returns the context of a request that has a plan, or "". asked is what both the dry run and
// the change ask for.
func With(ctx context.Context, plan string, asked ...any) (context.Context, *Request) {
	r := &Request{asked: asked, given: plan}
	return context.WithValue(ctx, requestKey{}, r), r
}

// Found returns the plan that [Check] has last found, or "".
func (r *Request) Found() string {
	plan, _ := r.found.Load().(string)
	return plan
}

// FoundWith is like Found, and adds a number that the change gets from [Limit].
func (r *Request) FoundWith(limit uint64) string { return fmt.Sprint(r.Found(), "-", limit) }

func requestOf(ctx context.Context) *Request {
	if r, ok := ctx.Value(requestKey{}).(*Request); ok {
		return r
	}
	return new(Request)
}

// IsGiven reports whether the request has a plan.
func IsGiven(ctx context.Context) bool { return requestOf(ctx).given != "" }

// Limit returns the number in the request's plan, if it has one. A malformed one is 0.
func Limit(ctx context.Context) (limit uint64, ok bool) {
	_, text, ok := strings.Cut(requestOf(ctx).given, "-")
	limit, _ = strconv.ParseUint(text, 10, 64)
	return limit, ok
}

// Check returns a conflict if the request has a plan with other facts. changed says what may have changed.
// The facts must not contain pointers.
func Check(ctx context.Context, changed string, facts ...any) error {
	r := requestOf(ctx)
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v %#v", r.asked, facts))
	plan := fmt.Sprintf("%x", sum[:8])
	r.found.Store(plan)
	if hash, _, _ := strings.Cut(r.given, "-"); r.given != "" && hash != plan {
		return Outdated(changed)
	}
	return nil
}

// Outdated returns the error for a plan that no longer holds.
func Outdated(changed string) error {
	return firn.Errorf(firn.ErrConflict, "nothing was done, because %s since the preview; check the new one", changed)
}
