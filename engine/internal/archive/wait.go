package archive

import (
	"context"

	"github.com/cockroachdb/pebble/v2"
)

type beforeWaitKey struct{}

// BeforeWait returns a context whose reads call a function before they wait for the bucket. They
// end with its error. It may be called often, and by several goroutines of one read.
func BeforeWait(ctx context.Context, allow func() error) context.Context {
	return context.WithValue(ctx, beforeWaitKey{}, allow)
}

func allowWait(ctx context.Context) error {
	if allow, ok := ctx.Value(beforeWaitKey{}).(func() error); ok {
		return allow()
	}
	return nil
}

// For returns the same store for one caller, who waits for the bucket only as long as ctx lasts.
func (s *Store) For(ctx context.Context) *Store {
	if Dropped(s) == 0 {
		return s
	}
	own := *s
	own.caller = ctx
	return &own
}

// AllowWait is for a reader of db that may wait while another one reads a layer. It returns the
// context that ends this wait.
func AllowWait(db pebble.Reader, layer uint32) (context.Context, error) {
	s, ok := db.(*Store)
	if !ok || layer >= Dropped(s) {
		return context.Background(), nil
	}
	return s.caller, allowWait(s.caller)
}
