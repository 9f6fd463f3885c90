package continuous

import (
	"context"

	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Archive returns the objects of the archived layers, for the engine that is restored.
func (p *Plan) Archive() engine.Objects {
	return backup.Archive(p.store, p.Base, p.store.bucket)
}

// MustUnarchive reports whether the base has copies of archived objects among its files. No cluster
// would find those, so the restore must bring the layers back.
func (p *Plan) MustUnarchive() bool { return len(p.Base.Copies()) > 0 }

// CheckArchive opens the objects that the restored store needs. The error is an ErrDamaged if one is
// missing, has a wrong size, or is not for the bucket's keys.
func (p *Plan) CheckArchive(ctx context.Context, objects []command.Object) error {
	copies := p.Base.Copies()
	var inBucket []backup.Object
	for _, o := range objects {
		if _, isCopied := copies[o.Name]; !isCopied {
			inBucket = append(inBucket, backup.NewObject(o.Name, o.ID, o.Bytes))
		}
	}
	return p.store.CheckLayers(ctx, inBucket)
}
