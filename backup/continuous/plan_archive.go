package continuous

import (
	"context"
	"slices"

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

// CheckArchive returns an ErrDamaged if the bucket lacks an object that the restored store needs.
func (p *Plan) CheckArchive(ctx context.Context, objects []command.Object) error {
	copies := p.Base.Copies()
	return p.store.CheckLayers(ctx, slices.DeleteFunc(namesOf(objects), func(name string) bool {
		_, isCopied := copies[name]
		return isCopied
	}))
}
