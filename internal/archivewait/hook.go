// Package archivewait keeps a read that waits for the bucket from delaying other work.
//
// The engine announces each such wait with [Begin], to the hooks in the read's context. All else
// is built on that:
//
//   - A computation releases its core in a [Hook].
//   - A loop that serves many callers reads under [WhenSlow], and tries again by a [Retry]. It only
//     has to undo its own unfinished work.
package archivewait

import "context"

// Hook is called before a read waits for the bucket. An error fails the read. Otherwise end, unless
// it is nil, is called after the wait. Waits may nest, and overlap on several goroutines.
//
// end must not wait for other readers, because they may be waiting for this read's result.
type Hook func() (end func(), err error)

type hookKey struct{}

// WithHook returns a context whose reads call a hook, after the hooks that ctx has.
func WithHook(ctx context.Context, hook Hook) context.Context {
	return context.WithValue(ctx, hookKey{}, Hook(func() (func(), error) {
		endOuter, err := Begin(ctx)
		if err != nil {
			return nil, err
		}
		end, err := hook()
		if err != nil {
			endOuter()
			return nil, err
		}
		return func() {
			if end != nil {
				end()
			}
			endOuter()
		}, nil
	}))
}

// Before is [WithHook] for a hook that has nothing to do after the wait.
func Before(ctx context.Context, allow func() error) context.Context {
	return WithHook(ctx, func() (func(), error) { return nil, allow() })
}

// Begin announces a wait for the bucket. After an error the caller must not wait. Otherwise it
// must call end after the wait.
func Begin(ctx context.Context) (end func(), err error) {
	if hook, ok := ctx.Value(hookKey{}).(Hook); ok {
		return hook()
	}
	return func() {}, nil
}
