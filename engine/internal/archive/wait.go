package archive

import (
	"context"

	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/archivewait"
)

// For returns the same store for one caller, who waits for the bucket only as long as ctx lasts.
func (s *Store) For(ctx context.Context) *Store {
	if Dropped(s) == 0 {
		return s
	}
	own := *s
	own.caller = ctx
	return &own
}

// BeginWait is for a reader of db that may wait while another one reads a layer. It announces the
// wait if the layer is in the bucket, and returns the context that cancels it.
func BeginWait(db pebbledb.Reader, layer uint32) (_ context.Context, end func(), err error) {
	ctx := context.Background()
	if s, ok := db.(*Store); ok && layer < Dropped(s) {
		ctx = s.caller
	}
	end, err = archivewait.Begin(ctx)
	return ctx, end, err
}
