package verify

import (
	"context"

	"github.com/firndb/firn/engine/internal/snapshots"
)

// snapshots checks the snapshots (14).
func (v *verifier) snapshots(ctx context.Context) (err error) {
	l := v.reader()
	defer l.Close()
	v.counted.Snapshots, err = snapshots.Verify(pass{v, ctx, 14}, l)
	return err
}
